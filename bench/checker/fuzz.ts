/**
 * Compares the checker's engines with each other, with brute force and with Porcupine on random histories.
 *
 *     node --conditions=raft-lab:source bench/checker/fuzz.ts [--small N] [--model NAME] [--long N] [--seed N] [--porcupine COMMAND] [--jobs N]
 *
 * Each processor gets a process, and a share of the seeds. The first disagreement is printed with the seed
 * that shows it again, and the exit code is 1.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { casRegister, checkOperations, verifyOrder } from 'porcupine-ts';
import { chance, type Draw, seededDraw } from '../../checker/testing/draw.ts';
import { simulate } from '../../checker/testing/simulated-history.ts';
import { initialNumber, type RegisterOperation } from '../../checker/testing/small-history.ts';
import { smallObjects } from '../../checker/testing/small-objects.ts';
import { watchHistory } from '../../checker/monitor/watch-history.ts';
import { run, temporaryDirectory } from '../session.ts';
import { forBothSides } from './objects.ts';

const { values } = parseArgs({
  options: {
    small: { type: 'string', default: '1000000' },
    /** Small histories only of the models whose names begin so. */
    model: { type: 'string', default: '' },
    long: { type: 'string', default: '2000' },
    seed: { type: 'string', default: '1' },
    porcupine: { type: 'string' },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
});
const model = casRegister<number>({ initial: initialNumber });
const firstSeed = Number(values.seed);
/** The peer may need hours: histories that it cannot decide in this time are not compared. */
const peerSeconds = 3;
const peerMegabytes = 6_000;
/**
 * Histories of more clients than this are given to the linear engine only: the search is exponential there.
 */
const mostSearched = 8;
const searchBudget = { steps: 3_000_000, bytes: 500_000_000 };

function fail(seed: number, what: string, history: readonly unknown[]): never {
  console.error(`seed ${seed}: ${what}`);
  console.error(history.length > 20 ? `${history.length} operations` : JSON.stringify(history, null, 1));
  process.exit(1);
}

/** A long history, mostly of a real register, sometimes with one answer changed. */
function longHistory(draw: Draw): RegisterOperation[] {
  const sizes = [100, 1_000, 5_000, 50_000];
  const size = sizes[draw(100) < 95 ? draw(3) : 3] ?? 100;
  const history = simulate(draw, {
    operations: 1 + draw(size),
    clients: 1 + draw(12),
    infoPercent: chance(draw, 50) ? 0 : draw(10),
    failPercent: draw(5),
    readPercent: 20 + draw(60),
    casPercent: draw(100),
    ...(chance(draw, 30) && { values: 2 + draw(8) }),
    hidesSeen: chance(draw, 20),
  });
  if (chance(draw, 50)) return history;
  const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
  const wrong = reads[draw(reads.length + 1)];
  const other = reads[draw(reads.length + 1)];
  return history.map((each) =>
    each === wrong && other !== undefined ? { ...each, output: other.output } : each,
  );
}

/** Every model in turn. */
function fuzzSmall(count: number): void {
  const objects = Object.entries(smallObjects).filter(([name]) => name.startsWith(values.model));
  if (objects.length === 0)
    throw new Error(`No model is called "${values.model}": ${Object.keys(smallObjects).join(', ')}.`);
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const [name, object] = objects[seed % objects.length] ?? [];
    const { history = [], disagreement } = object?.(seededDraw(seed), 8) ?? {};
    if (disagreement !== undefined) fail(seed, `${name}: ${disagreement}`, history);
    if (seed % 100_000 === 0) console.log(`${seed - firstSeed + 1} small histories`);
  }
}

function fuzzLong(count: number, file: string): void {
  const counts = { linearizable: 0, illegal: 0, undecided: 0 };
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const history = longHistory(seededDraw(seed));
    const [best] = checkOperations(model, history, { budget: searchBudget }).partitions;
    if (best === undefined) continue;
    counts[best.verdict]++;
    if (best.order !== undefined) {
      const wrong = verifyOrder(model, history, best.order);
      if (wrong !== undefined) fail(seed, wrong, history);
    }
    const decided: { readonly name: string; readonly verdict: string }[] = [];
    if (best.engine === 'blocks') {
      let verdict = 'linearizable';
      for (const report of watchHistory(model, history)) ({ verdict } = report);
      decided.push({ name: 'monitor', verdict });
      if (new Set(history.map(({ process }) => process)).size <= mostSearched || history.length < 500) {
        const { verdict } = checkOperations(model, history, { engine: 'search', budget: searchBudget });
        decided.push({ name: 'search', verdict });
      }
    }
    if (values.porcupine !== undefined && best.verdict !== 'undecided') {
      const verdict = askPeer(values.porcupine, history, file);
      if (verdict === 'undecided') console.log(`seed ${seed}: Porcupine undecided after ${peerSeconds} s`);
      decided.push({ name: 'Porcupine', verdict });
    }
    for (const { name, verdict } of decided) {
      if (verdict !== best.verdict && verdict !== 'undecided' && best.verdict !== 'undecided') {
        fail(seed, `${best.engine} says ${best.verdict}, ${name} says ${verdict}`, history);
      }
    }
    const done = seed - firstSeed + 1;
    if (done % 100 === 0) console.log(`${done} long histories: ${JSON.stringify(counts)}`);
  }
}

function askPeer(program: string, history: readonly RegisterOperation[], file: string): string {
  writeFileSync(
    file,
    forBothSides('register', history)
      .map(({ line }) => `${line}\n`)
      .join(''),
  );
  const answer = run(program, ['register', String(peerSeconds), String(peerMegabytes), file]);
  return (JSON.parse(answer) as { verdict: string }).verdict;
}

/** The same program for each share of the seeds; true if all found nothing. */
async function inProcesses(jobs: number): Promise<boolean> {
  const [small, long] = [Number(values.small), Number(values.long)];
  const children = Array.from({ length: jobs }, (_, job) => {
    const share = (count: number) =>
      Math.floor(((job + 1) * count) / jobs) - Math.floor((job * count) / jobs);
    // Seeds of small and of long histories are drawn from apart, so one first seed for both leaves none out
    // and repeats none.
    const first = firstSeed + Math.ceil(Math.max(small, long) / jobs) * job;
    const argv = ['--small', share(small), '--long', share(long), '--seed', first, '--jobs', 1].map(String);
    argv.push('--model', values.model);
    if (values.porcupine !== undefined) argv.push('--porcupine', values.porcupine);
    return spawn(process.execPath, [...process.execArgv, import.meta.filename, ...argv], {
      stdio: 'inherit',
    });
  });
  const ends = await Promise.all(children.map((child) => once(child, 'exit')));
  return ends.every(([code]) => code === 0);
}

if (Number(values.jobs) === 1) {
  fuzzSmall(Number(values.small));
  fuzzLong(Number(values.long), join(temporaryDirectory('fuzz-checker'), 'history.txt'));
  console.log('no disagreement');
} else if (!(await inProcesses(Number(values.jobs)))) process.exitCode = 1;
