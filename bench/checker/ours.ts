/** Checks a history in a process of its own: `ours.ts OBJECT FILE` prints the verdict, times and memory as JSON. */
import { open } from 'node:fs/promises';
import { checkOperations, type Operation } from 'porcupine-ts';
import { operationOf } from './history-file.ts';
import { type ObjectName, objects } from './objects.ts';

const [name = '', file = ''] = process.argv.slice(2);
if (!Object.hasOwn(objects, name)) {
  throw new RangeError(`OBJECT is one of ${Object.keys(objects).join(', ')}, not ${JSON.stringify(name)}.`);
}
const { model } = objects[name as ObjectName];
const history: Operation[] = [];
// Line by line: the whole text at once would count as the checker's memory.
for await (const line of (await open(file)).readLines()) history.push(operationOf(line, history.length));
/**
 * The check is warm when the compiler has done its work, which takes processor time and not rounds: when it got no
 * faster, by a tenth, for this long.
 */
const enoughMs = 400;
const clearlyFaster = 0.9;
const leastRounds = 3;
/** Of processor time as well: on a busy machine the compiler needs longer by the clock. */
const mostMs = 3_000;
const microsecondsInMillisecond = 1_000;
const kilobytesInMegabyte = 1024;

let verdict = '';
let [rounds, rssMb, msCold, msWarm] = [0, 0, 0, Infinity];
const processorMs = () => process.cpuUsage().user / microsecondsInMillisecond;
const warmFrom = processorMs();
let coldUntil = warmFrom;
while (
  verdict !== 'undecided' &&
  (rounds < leastRounds || (processorMs() - warmFrom < mostMs && processorMs() - coldUntil < enoughMs))
) {
  const begun = performance.now();
  // Stop at the first illegal key, as Porcupine does: checking the others would be extra work.
  ({ verdict } = checkOperations(model, history, { stopAtIllegal: true }));
  const tookMs = performance.now() - begun;
  if (rounds++ === 0) {
    msCold = tookMs;
    // The memory of one check, without the garbage of the repetitions.
    rssMb = process.resourceUsage().maxRSS / kilobytesInMegabyte;
  }
  if (tookMs < clearlyFaster * msWarm) coldUntil = processorMs();
  msWarm = Math.min(msWarm, tookMs);
}
console.log(JSON.stringify({ verdict, msCold, msWarm, rssMb }));
