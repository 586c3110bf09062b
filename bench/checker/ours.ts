/**
 * Runs our checker in a separate process: `ours.ts OBJECT FILE` prints the verdict, times and memory as JSON.
 */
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
// Read line by line, since holding the whole file would count towards the checker's memory.
for await (const line of (await open(file)).readLines()) history.push(operationOf(line, history.length));
/**
 * The check is repeated to warm up the JIT compiler. The warm-up ends after this many milliseconds of CPU
 * time without a 10% speedup. A fixed number of rounds would not do, because warm-up depends on CPU time.
 */
const enoughMs = 400;
const clearlyFaster = 0.9;
const leastRounds = 3;
/**
 * The maximum duration of the warm-up, in CPU time. A wall-clock limit would cut the warm-up short on a busy
 * machine.
 */
const mostMs = 3_000;
const microsecondsInMillisecond = 1_000;
const kilobytesInMegabyte = 1024;

let verdict = '';
let [rounds, rssMb, msCold, msWarm] = [0, 0, 0, Infinity];
const cpuMs = () => process.cpuUsage().user / microsecondsInMillisecond;
const warmFrom = cpuMs();
let coldUntil = warmFrom;
while (
  verdict !== 'undecided' &&
  (rounds < leastRounds || (cpuMs() - warmFrom < mostMs && cpuMs() - coldUntil < enoughMs))
) {
  const begun = performance.now();
  // Stop at the first illegal key, as Porcupine does: checking the others would be extra work.
  ({ verdict } = checkOperations(model, history, { stopAtIllegal: true }));
  const tookMs = performance.now() - begun;
  if (rounds++ === 0) {
    msCold = tookMs;
    // Measure memory after the first check, so that garbage from the repetitions is excluded.
    rssMb = process.resourceUsage().maxRSS / kilobytesInMegabyte;
  }
  if (tookMs < clearlyFaster * msWarm) coldUntil = cpuMs();
  msWarm = Math.min(msWarm, tookMs);
}
console.log(JSON.stringify({ verdict, msCold, msWarm, rssMb }));
