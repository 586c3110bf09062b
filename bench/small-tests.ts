/**
 * How many failed runs become small tests: runs wrong nodes as processes, shrinks what fails, and plays each test ten
 * times to the wrong node and to right ones, half of these beside a busy loop. Goes on where it was broken off, since
 * each wrong node has a folder.
 *
 *     node --conditions=raft-lab:source bench/small-tests.ts [--out DIR] [--only NAMES]
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { NodeChoice } from '../lab/cluster/choose-cluster.ts';
import { chooseNode } from '../lab/course/choose-node.ts';
import { LabError } from '../lab/lab-error.ts';
import { LoneNodes } from '../lab/rules/lone-nodes.ts';
import { askAgain } from '../lab/small-test/ask-again.ts';
import { readSmallTest, type SmallTest } from '../lab/small-test/small-test.ts';
import { Stage, type Play } from '../lab/small-test/stage.ts';
import { supplyFor } from '../lab/small-test/lesson.ts';
import { home } from './session.ts';
import { median } from './statistics.ts';

/** A default run may catch them (docs/power.md), and the search was not made with them, but for the last five. */
const wrongNodes = [
  ...['empty-is-null', 'outlives-its-lease', 'tells-read-index-as-follower'],
  ...['commits-with-those-who-answer', 'appends-as-follower', 'forgets-sessions'],
  ...['answers-repetitions-anew', 'snapshots-without-sessions', 'reads-before-applying'],
  ...['forgets-names', 'never-flushes', 'acknowledges-all-it-has'],
  ...['breaks-ties-by-name', 'knows-latest-request-only'],
  ...['compares-last-terms-only', 'commits-with-half', 'counts-its-vote-early', 'promotes-laggards'],
  ...['snapshot-with-wrong-term', 'takes-next-for-matched', 'begins-with-all-committed'],
  ...['counts-old-votes', 'forgets-no-ops', 'sends-entries-as-its-own', 'sends-late-in-new-term'],
  ...['votes-before-disk', 'begins-with-first-configuration', 'installs-without-configuration'],
  ...['keeps-matches-of-earlier-terms', 'keeps-votes-of-lost-elections', 'votes-twice'],
  ...['commits-what-union-holds', 'votes-as-candidate', 'demotes-at-once', 'stays-joint'],
  ...['snapshots-without-configuration', 'applies-before-restoring', 'counts-answers-not-voters'],
  ...['snapshot-cut-short', 'swaps-voters-at-once'],
  ...['answers-before-applying', 'says-done-early', 'ignores-refused-writes'],
];
const times = 10;
const atATime = 5;
const stepsMax = 6;

const { values } = parseArgs({
  options: {
    out: { type: 'string', default: 'store/small-tests' },
    only: { type: 'string', default: wrongNodes.join() },
  },
});
const program = join(home, 'raft-lab');

interface Measured {
  readonly name: string;
  readonly run: 'failed' | 'passed';
  readonly steps?: number;
  readonly isQuestion?: boolean;
  readonly mistake?: string;
  readonly shrinkSeconds?: number;
  /** The median of one play. */
  readonly playMs?: number;
  /** How often the test failed, by node; the wrong one is called `wrong`. */
  readonly failed?: Readonly<Record<string, number>>;
  readonly undecided?: Readonly<Record<string, number>>;
  /** Fewer than ten for a node that lacks the feature for a step. */
  readonly played?: Readonly<Record<string, number>>;
}

function lab(...args: readonly string[]): number {
  const began = performance.now();
  spawnSync(program, args, { stdio: 'ignore' });
  return Math.round((performance.now() - began) / 100) / 10;
}

type Choice = Omit<NodeChoice, 'cluster'>;

async function playTimes(test: SmallTest, of: Choice): Promise<readonly Play[]> {
  const isRight = of.mutant === undefined;
  const chosen = await chooseNode({ cluster: 'process', ...of }, () => undefined);
  const node = { ...chosen, env: {} };
  await using nodes = await LoneNodes.prepare(node);
  await using stage = new Stage(nodes, supplyFor(test.steps));
  const [first] = test.steps;
  const play = (): Promise<Play> =>
    first?.do === 'question' ? askAgain(first.name, node) : stage.play(test);
  const plays: Play[] = [];
  while (plays.length < times) {
    const busy = isRight && plays.length > 0 ? new Worker('for (;;);', { eval: true }) : undefined;
    const ended = await Promise.allSettled(Array.from({ length: atATime }, play));
    await busy?.terminate();
    for (const one of ended) {
      if (one.status === 'fulfilled') plays.push(one.value);
      else if (one.reason instanceof LabError && one.reason.code === 'usage') return [];
      else throw one.reason;
    }
  }
  return plays;
}

/** The test of a run that failed, and how long it took to make it. */
function shrinkRun(name: string, folder: string, file: string): Measured {
  const node = ['--mutant', name, '--env', 'RAFT_RPC=on'];
  const results = join(folder, 'latest/results.json');
  if (!existsSync(results))
    lab('test', '--cluster', 'process', ...node, '--rate', '150', '--no-shrink', '--out', folder);
  const { exitCode } = JSON.parse(readFileSync(results, 'utf8')) as { exitCode: number };
  if (exitCode !== 1 && exitCode !== 2) return { name, run: 'passed' };
  return {
    name,
    run: 'failed',
    shrinkSeconds: lab('shrink', join(folder, 'latest'), '--out', file, '--for', '3m'),
  };
}

/** In TypeScript, Python and Go. */
const rightNodes: Readonly<Record<string, Choice>> = {
  reference: {},
  python: { cmd: `python3 ${join(home, 'examples/python/node.py')}` },
  'other-design': { cmd: `python3 ${join(home, 'lab/rules/testdata/other-design.py')}` },
  mit: { course: join(home, 'examples/mit') },
  tinykv: { course: join(home, 'examples/tinykv') },
};

const all: Measured[] = [];
for (const name of values.only.split(',')) {
  const folder = join(values.out, name);
  const [file, record] = [join(folder, 'small.json'), join(folder, 'measured.json')];
  mkdirSync(folder, { recursive: true });
  let measured = existsSync(record)
    ? (JSON.parse(readFileSync(record, 'utf8')) as Measured)
    : shrinkRun(name, folder, file);
  const keep = (more: Partial<Measured>): void => {
    measured = { ...measured, ...more };
    writeFileSync(record, `${JSON.stringify(measured)}\n`);
  };
  keep({});
  if (existsSync(file)) {
    const test = await readSmallTest(file);
    const isQuestion = test.steps[0]?.do === 'question';
    keep({ steps: test.steps.length, mistake: test.mistake, isQuestion });
    for (const [label, of] of Object.entries({ wrong: { mutant: name }, ...rightNodes })) {
      if (measured.failed?.[label] !== undefined) continue;
      const plays = await playTimes(test, of);
      const count = (outcome: Play['outcome']): Record<string, number> => ({
        [label]: plays.filter((play) => play.outcome === outcome).length,
      });
      keep({
        ...(label === 'wrong' && { playMs: median(plays.map(({ ms }) => ms)) }),
        played: { ...measured.played, [label]: plays.length },
        failed: { ...measured.failed, ...count('broken') },
        undecided: { ...measured.undecided, ...count('undecided') },
      });
    }
  }
  process.stdout.write(`${JSON.stringify(measured)}\n`);
  all.push(measured);
}

const tests = all.filter(({ steps }) => steps !== undefined);
const sure = tests.filter(({ steps = 0, failed }) => steps <= stepsMax && failed?.wrong === times);
const ofRightNodes = (counts: 'played' | 'failed' | 'undecided'): number =>
  tests
    .flatMap((test) => Object.keys(rightNodes).map((label) => test[counts]?.[label] ?? 0))
    .reduce((sum, count) => sum + count, 0);
console.table({
  'runs that failed': all.filter(({ run }) => run === 'failed').length,
  'small tests': tests.length,
  [`of at most ${stepsMax} steps that fail each time`]: sure.length,
  'of these a question': sure.filter(({ isQuestion }) => isQuestion).length,
  'seconds to shrink, median': median(tests.map(({ shrinkSeconds = 0 }) => shrinkSeconds)),
  'ms of one play, median': median(tests.map(({ playMs = 0 }) => playMs)),
  'plays of right nodes': ofRightNodes('played'),
  'of these failed': ofRightNodes('failed'),
  'of these undecided': ofRightNodes('undecided'),
});
