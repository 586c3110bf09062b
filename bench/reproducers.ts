/**
 * How many failed runs become small tests: runs wrong nodes as processes, shrinks what fails, and plays each test ten
 * times to the wrong node and to right ones, half of these beside a busy loop. Goes on at the wrong node at which it
 * was broken off, since each has a folder.
 *
 *     node --conditions=raft-lab:source bench/reproducers.ts [--out DIR] [--only NAMES]
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import type { NodeChoice } from '../lab/cluster/choose-cluster.ts';
import { chooseNode } from '../lab/course/choose-node.ts';
import { LoneNodes } from '../lab/conformance/runner/lone-nodes.ts';
import { testCaseOf } from '../lab/conformance/reproducer/replay.ts';
import { readReproducer, type Reproducer } from '../lab/conformance/reproducer/reproducer.ts';
import type { CheckName } from '../lab/conformance/harness/outcome.ts';
import type { TestResult } from '../lab/conformance/runner/test-result.ts';
import { TestRunner } from '../lab/conformance/runner/test-runner.ts';
import { home, median, writeResults } from './session.ts';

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

/** The result for one wrong node. It has no test if its run passed, or could not be shrunk. */
interface Result {
  readonly name: string;
  readonly hasRunFailed: boolean;
  readonly shrinkSeconds?: number;
  readonly test?: Awaited<ReturnType<typeof measureTest>>;
}

function lab(...argv: readonly string[]): void {
  spawnSync(join(home, 'raft-lab'), argv, { stdio: 'ignore' });
}

type Choice = Omit<NodeChoice, 'cluster'>;

/** No plays for a node that lacks the feature for a step. */
async function playTimes(test: Reproducer, of: Choice): Promise<readonly TestResult<CheckName>[]> {
  const isRight = of.mutant === undefined;
  const chosen = await chooseNode({ cluster: 'process', ...of }, () => undefined);
  const node = { ...chosen, env: {} };
  await using nodes = await LoneNodes.prepare(node);
  await using runner = new TestRunner(nodes);
  const [first] = test.steps;
  const play = (): Promise<TestResult<CheckName>> =>
    runner.run(testCaseOf(test), { confirms: first?.do === 'question' });
  const plays: TestResult<CheckName>[] = [];
  while (plays.length < times) {
    const busy = isRight && plays.length > 0 ? new Worker('for (;;);', { eval: true }) : undefined;
    const ended = await Promise.allSettled(Array.from({ length: atATime }, play));
    await busy?.terminate();
    for (const one of ended) {
      if (one.status === 'rejected') throw one.reason;
      if (one.value.outcome === 'skipped' && one.value.skipCause === 'node') return [];
      plays.push(one.value);
    }
  }
  return plays;
}

/** In TypeScript, Python and Go. */
const rightNodes: Readonly<Record<string, Choice>> = {
  reference: {},
  python: { cmd: `python3 ${join(home, 'examples/python/node.py')}` },
  'other-design': { cmd: `python3 ${join(home, 'lab/conformance/testdata/other-design.py')}` },
  mit: { course: join(home, 'examples/mit') },
  tinykv: { course: join(home, 'examples/tinykv') },
};

async function measureTest(test: Reproducer, mutant: string) {
  const wrongPlays = await playTimes(test, { mutant });
  const rightOutcomes: Record<string, readonly TestResult['outcome'][]> = {};
  for (const [name, node] of Object.entries(rightNodes)) {
    rightOutcomes[name] = (await playTimes(test, node)).map(({ outcome }) => outcome);
  }
  return {
    steps: test.steps.length,
    mistake: test.mistake,
    isQuestion: test.steps[0]?.do === 'question',
    playMs: median(wrongPlays.map(({ ms }) => ms)),
    wrongOutcomes: wrongPlays.map(({ outcome }) => outcome),
    rightOutcomes,
  };
}

async function measure(name: string, folder: string): Promise<Result> {
  const node = ['--mutant', name, '--env', 'RAFT_RPC=on'];
  const [results, file] = [join(folder, 'latest/results.json'), join(folder, 'small.json')];
  mkdirSync(folder, { recursive: true });
  if (!existsSync(results))
    lab('test', '--cluster', 'process', ...node, '--rate', '150', '--no-shrink', '--out', folder);
  const { exitCode } = JSON.parse(readFileSync(results, 'utf8')) as { exitCode: number };
  if (exitCode !== 1 && exitCode !== 2) return { name, hasRunFailed: false };
  const beginMs = performance.now();
  lab('shrink', join(folder, 'latest'), '--out', file, '--for', '3m');
  const result = {
    name,
    hasRunFailed: true,
    shrinkSeconds: Math.round((performance.now() - beginMs) / 100) / 10,
  };
  return existsSync(file) ? { ...result, test: await measureTest(await readReproducer(file), name) } : result;
}

const all: Result[] = [];
for (const name of values.only.split(',')) {
  const file = join(values.out, name, 'result.json');
  if (!existsSync(file)) writeResults(file, await measure(name, dirname(file)));
  const result = JSON.parse(readFileSync(file, 'utf8')) as Result;
  console.log(JSON.stringify(result));
  all.push(result);
}

const tests = all.flatMap(({ test, shrinkSeconds = 0 }) => (test ? { ...test, shrinkSeconds } : []));
const failures = (outcomes: readonly TestResult['outcome'][]) =>
  outcomes.filter((each) => each === 'failed').length;
const sure = tests.filter(
  ({ steps, wrongOutcomes }) => steps <= stepsMax && failures(wrongOutcomes) === times,
);
const rightOutcomes = tests.flatMap((test) => Object.values(test.rightOutcomes).flat());
console.table({
  'runs that failed': all.filter(({ hasRunFailed }) => hasRunFailed).length,
  'small tests': tests.length,
  [`of at most ${stepsMax} steps that fail each time`]: sure.length,
  'of these a question': sure.filter(({ isQuestion }) => isQuestion).length,
  'seconds to shrink, median': median(tests.map(({ shrinkSeconds }) => shrinkSeconds)),
  'ms of one play, median': median(tests.map(({ playMs }) => playMs)),
  'plays of right nodes': rightOutcomes.length,
  'of these failed': failures(rightOutcomes),
  'of these undecided': rightOutcomes.filter((outcome) => outcome === 'inconclusive' || outcome === 'skipped')
    .length,
});
