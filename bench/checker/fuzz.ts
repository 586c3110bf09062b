/**
 * Compares the checker's engines with each other, with brute force and with Porcupine on random histories.
 *
 *     node --conditions=raft-lab:source bench/checker/fuzz.ts [--small N] [--model NAME] [--long N] [--seed N] [--porcupine COMMAND] [--jobs N]
 *
 * The seeds are divided among one process per CPU. The first disagreement is printed with the seed
 * that reproduces it, and the exit code is 1.
 */
import cluster from 'node:cluster';
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { casRegister, checkOperations, verifyOrder } from 'porcupine-ts';
import { chance, type Draw, seededDraw } from '../../checker/testing/draw.ts';
import { simulate, withFalseMismatch } from '../../checker/testing/simulated-history.ts';
import { initialNumber, type RegisterOperation } from '../../checker/testing/small-history.ts';
import { smallObjects } from '../../checker/testing/small-objects.ts';
import { watchHistory } from '../../checker/monitor/watch-history.ts';
import { run, temporaryDirectory } from '../support/session.ts';
import { forBothSides } from './objects.ts';

const { values } = parseArgs({
  options: {
    small: { type: 'string', default: '1000000' },
    /** Restricts the small histories to models whose names start with this prefix. */
    model: { type: 'string', default: '' },
    long: { type: 'string', default: '2000' },
    seed: { type: 'string', default: '1' },
    porcupine: { type: 'string' },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
});
const model = casRegister<number>({ initial: initialNumber });
const jobs = Number(values.jobs);
/** Porcupine may need hours. Histories that it cannot decide within this limit are not compared. */
const peerSeconds = 3;
const peerMegabytes = 6_000;
/**
 * Long histories with more clients than this are not cross-checked with the general search, whose time grows
 * exponentially with the number of clients.
 */
const mostSearched = 8;
const searchBudget = { steps: 3_000_000, bytes: 500_000_000 };

/** Yields this process's share of the `count` seeds. `nth` is the seed's position among all seeds, from 1. */
function* seeds(count: number): Generator<readonly [seed: number, nth: number]> {
  for (let nth = cluster.worker?.id ?? 1; nth <= count; nth += jobs)
    yield [Number(values.seed) + nth - 1, nth];
}

function fail(seed: number, what: string, history: readonly unknown[]): never {
  console.error(`seed ${seed}: ${what}`);
  console.error(history.length > 20 ? `${history.length} operations` : JSON.stringify(history, null, 1));
  process.exit(1);
}

/** Generates a long history of a correct register, and in half of the cases changes one response. */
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
    hidesSeen: chance(draw, 40),
  });
  if (chance(draw, 50)) return history;
  if (chance(draw, 40)) return withFalseMismatch(draw, history);
  const reads = history.filter(({ input, outcome }) => input.f === 'read' && outcome === 'ok');
  const wrong = reads[draw(reads.length + 1)];
  const other = reads[draw(reads.length + 1)];
  return history.map((each) =>
    each === wrong && other !== undefined ? { ...each, output: other.output } : each,
  );
}

/** Compares the checking algorithms with brute force on small histories, cycling through the models. */
function fuzzSmall(count: number): void {
  const objects = Object.entries(smallObjects).filter(([name]) => name.startsWith(values.model));
  if (objects.length === 0)
    throw new Error(`No model is called "${values.model}": ${Object.keys(smallObjects).join(', ')}.`);
  for (const [seed, nth] of seeds(count)) {
    const [name, object] = objects[seed % objects.length] ?? [];
    const { history = [], disagreement } = object?.(seededDraw(seed), 8) ?? {};
    if (disagreement !== undefined) fail(seed, `${name}: ${disagreement}`, history);
    if (nth % 100_000 === 0) console.log(`${nth} small histories`);
  }
}

function fuzzLong(count: number, file: string): void {
  const counts = { linearizable: 0, illegal: 0, undecided: 0 };
  for (const [seed] of seeds(count)) {
    const history = longHistory(seededDraw(seed));
    const [best] = checkOperations(model, history, { budget: searchBudget }).partitions;
    if (best === undefined) continue;
    counts[best.verdict]++;
    if (best.order !== undefined) {
      const wrong = verifyOrder(model, history, best.order);
      if (wrong !== undefined) fail(seed, wrong, history);
    }
    if (best.verdict !== 'undecided') {
      const compare = (name: string, verdict: string) => {
        if (verdict === best.verdict || verdict === 'undecided') return;
        fail(seed, `${best.engine}: ${best.verdict}, ${name}: ${verdict}`, history);
      };
      if (best.engine === 'blocks') {
        compare('monitor', [...watchHistory(model, history)].at(-1)?.verdict ?? 'linearizable');
        if (new Set(history.map(({ process }) => process)).size <= mostSearched || history.length < 500) {
          compare(
            'search',
            checkOperations(model, history, { engine: 'search', budget: searchBudget }).verdict,
          );
        }
      }
      if (values.porcupine !== undefined) {
        const verdict = runPeer(values.porcupine, history, file);
        if (verdict === 'undecided') console.log(`seed ${seed}: Porcupine undecided after ${peerSeconds} s`);
        compare('Porcupine', verdict);
      }
    }
    const done = counts.linearizable + counts.illegal + counts.undecided;
    if (done % 100 === 0) console.log(`${done} long histories: ${JSON.stringify(counts)}`);
  }
}

function runPeer(program: string, history: readonly RegisterOperation[], file: string): string {
  const lines = forBothSides('register', history).map(({ line }) => `${line}\n`);
  writeFileSync(file, lines.join(''));
  const measurement = run(program, ['register', String(peerSeconds), String(peerMegabytes), file]);
  return (JSON.parse(measurement) as { verdict: string }).verdict;
}

if (cluster.isPrimary && jobs > 1) {
  for (let job = 0; job < jobs; job++) cluster.fork();
  cluster.on('exit', (_, code) => {
    if (code !== 0) process.exitCode = 1;
  });
} else {
  fuzzSmall(Number(values.small));
  fuzzLong(Number(values.long), join(temporaryDirectory('fuzz-checker'), 'history.txt'));
  console.log('no disagreement');
  cluster.worker?.disconnect();
}
