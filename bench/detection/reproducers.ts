/**
 * Measures shrinking. For each mutant it tests a cluster of real processes, shrinks the run if it failed, and
 * replays the reproducer ten times against the mutant and against correct nodes. Each mutant has its own
 * folder, so an interrupted benchmark resumes where it stopped.
 *
 *     node --conditions=raft-lab:source bench/detection/reproducers.ts [OPTIONS]
 *
 *     --out DIR           where reproducers and results are stored
 *     --runs DIR          where runs are stored, and reused if present (default: --out)
 *     --only NAMES        the mutants, separated by commas
 *     --time-limit TIME   passed to `raft-lab replay --shrink`
 *     --no-correct-nodes  skips the replays against correct nodes
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { nodeSpec, type NodeOptions } from '../../lab/cluster/node-spec.ts';
import { testCaseOf } from '../../lab/conformance/reproducer/replay.ts';
import { readReproducer, type Reproducer } from '../../lab/conformance/reproducer/reproducer.ts';
import { NodeLauncher } from '../../lab/conformance/runner/node-launcher.ts';
import { isHandwritten } from '../../lab/conformance/steps/steps.ts';
import { TestRunner } from '../../lab/conformance/runner/test-runner.ts';
import { buildNode } from '../../lab/prepare/build-node.ts';
import { home, median, writeResults } from '../support/session.ts';

/**
 * The mutants that `raft-lab test` can catch with its default options (bench/results/power.md). The shrinker was
 * developed against the last five only, so the other mutants give an unbiased measurement.
 */
const mutants = [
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
const replays = 10;
const parallelReplays = 5;
/** A reproducer with at most this many steps counts as short. */
const shortStepsMax = 6;

const { values: options } = parseArgs({
  allowNegative: true,
  options: {
    out: { type: 'string', default: 'store/reproducers' },
    runs: { type: 'string' },
    only: { type: 'string', default: mutants.join() },
    'time-limit': { type: 'string', default: '2m' },
    'correct-nodes': { type: 'boolean', default: true },
  },
});

/** Correct nodes in TypeScript, Python and Go. */
const correctNodes: readonly NodeOptions[] = [
  {},
  { cmd: `python3 ${join(home, 'examples/python/node.py')}` },
  { cmd: `python3 ${join(home, 'lab/conformance/testdata/other-design.py')}` },
  { course: join(home, 'examples/mit') },
  { course: join(home, 'examples/tinykv') },
];

/** The result for one mutant. If the mutant's run did not fail, only `name` is set. */
interface Result {
  readonly name: string;
  /** The duration of the whole `replay --shrink` command. */
  readonly shrinkSeconds?: number;
  /** What `replay --shrink` printed, if it wrote no reproducer. */
  readonly noReproducer?: string;
  readonly reproducer?: Awaited<ReturnType<typeof measureReproducer>>;
}

/** Runs `raft-lab` and returns its stderr. Throws unless the exit code is a verdict, from 0 to 3. */
function raftLab(...argv: readonly string[]): string {
  const { status, stderr } = spawnSync(join(home, 'raft-lab'), argv, { encoding: 'utf8' });
  if (status === null || status > 3)
    throw new Error(`raft-lab ${argv.join(' ')} exited with ${status}:\n${stderr}`);
  return stderr;
}

/**
 * Replays a reproducer repeatedly and returns each outcome. Against a correct node, half of the replays run
 * alongside a busy loop, to provoke false alarms.
 */
async function replayOutcomes(reproducer: Reproducer, choice: NodeOptions): Promise<readonly string[]> {
  const node = await buildNode(nodeSpec({ cluster: 'process', ...choice }));
  await using nodes = await NodeLauncher.prepare(node);
  await using runner = new TestRunner(nodes);
  // Each call of `replay` does the same as `raft-lab replay --times 1`.
  const replay = () => runner.run(testCaseOf(reproducer), { confirms: isHandwritten(reproducer) });
  const outcomes: string[] = [];
  while (outcomes.length < replays) {
    const isLoaded = choice.mutant === undefined && outcomes.length > 0;
    const busyLoop = isLoaded ? new Worker('for (;;);', { eval: true }) : undefined;
    const batch = Array.from({ length: parallelReplays }, replay);
    const results = await Promise.all(batch).finally(() => busyLoop?.terminate());
    outcomes.push(...results.map(({ outcome }) => outcome));
  }
  return outcomes;
}

async function measureReproducer(reproducer: Reproducer, mutant: string) {
  const mutantOutcomes = await replayOutcomes(reproducer, { mutant });
  const correctOutcomes: string[] = [];
  if (options['correct-nodes'])
    for (const node of correctNodes) correctOutcomes.push(...(await replayOutcomes(reproducer, node)));
  const { steps, mistake: violation } = reproducer;
  const isTestCase = isHandwritten(reproducer);
  return { steps: steps.length, violation, isTestCase, mutantOutcomes, correctOutcomes };
}

async function measure(name: string): Promise<Result> {
  const store = join(options.runs ?? options.out, name);
  const runResults = join(store, 'latest/results.json');
  const node = ['--cluster', 'process', '--mutant', name, '--env', 'RAFT_RPC=on'];
  if (!existsSync(runResults)) raftLab('test', ...node, '--rate', '150', '--no-shrink', '--out', store);
  const { exitCode } = JSON.parse(readFileSync(runResults, 'utf8')) as { exitCode: number };
  if (exitCode !== 1 && exitCode !== 2) return { name };
  mkdirSync(join(options.out, name), { recursive: true });
  const file = join(options.out, name, 'reproducer.json');
  rmSync(file, { force: true });
  const startMs = performance.now();
  const stderr = raftLab(
    'replay',
    '--shrink',
    join(store, 'latest'),
    ...node,
    '--out',
    file,
    '--for',
    options['time-limit'],
  );
  const shrinkSeconds = Math.round((performance.now() - startMs) / 100) / 10;
  if (!existsSync(file)) return { name, shrinkSeconds, noReproducer: stderr };
  return { name, shrinkSeconds, reproducer: await measureReproducer(await readReproducer(file), name) };
}

const results: Result[] = [];
for (const name of options.only.split(',')) {
  const file = join(options.out, name, 'result.json');
  if (!existsSync(file)) writeResults(file, await measure(name));
  const result = JSON.parse(readFileSync(file, 'utf8')) as Result;
  console.log(JSON.stringify(result));
  results.push(result);
}

const count = (outcomes: readonly string[], wanted: string) =>
  outcomes.filter((outcome) => outcome === wanted).length;
const shrinkSeconds = results.flatMap((result) => result.shrinkSeconds ?? []);
const reproducers = results.flatMap((result) => result.reproducer ?? []);
const correctOutcomes = reproducers.flatMap((reproducer) => reproducer.correctOutcomes);
console.table({
  'failed runs': shrinkSeconds.length,
  'median seconds to shrink, of all failed runs': median(shrinkSeconds),
  'reproducers written': reproducers.length,
  [`reproducers that failed ${replays} of ${replays} replays`]: reproducers.filter(
    ({ mutantOutcomes }) => count(mutantOutcomes, 'failed') === replays,
  ).length,
  [`reproducers with at most ${shortStepsMax} steps`]: reproducers.filter(
    ({ steps }) => steps <= shortStepsMax,
  ).length,
  'reproducers that are a test case': reproducers.filter(({ isTestCase }) => isTestCase).length,
  ...(correctOutcomes.length > 0 && {
    'replays against correct nodes': correctOutcomes.length,
    ...Object.fromEntries(
      ['failed', 'inconclusive', 'skipped'].map((outcome) => [
        `of these, ${outcome}`,
        count(correctOutcomes, outcome),
      ]),
    ),
  }),
});
