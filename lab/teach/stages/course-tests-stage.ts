/** The stage `course-tests`: the course's own Go tests, for Raft or a later lab, by seed and in virtual time. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { nodeSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { listTests, type GoTestRunOptions } from '../raftgo/go-test/run-test.ts';
import { searchSeeds, type FailedSeeds, type Tally } from '../raftgo/go-test/search-seeds.ts';
import { testLimits } from '../raftgo/go-test/test-limits.ts';
import { readTestSuite, whyOptional, type TestSuite } from '../raftgo/go-test/test-suite.ts';
import { seedMax } from '../../support/seed-max.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { usage } from '../../support/lab-error.ts';
import { shellWord } from '../../support/shell-word.ts';
import {
  concludeTests,
  describeRuns,
  replayFlags,
  type CourseTestsEvidence,
} from './course-tests/conclude-tests.ts';
import { confirmFailure, isCertain, type JudgedProblem } from './course-tests/confirm-failure.ts';
import {
  isObstacle,
  TestPrograms,
  type Isolation,
  type ListedProgram,
} from './course-tests/test-programs.ts';
import { togetherOrAlone } from './course-tests/together-or-alone.ts';
import { skippedStage, type StageResult } from '../../stages/result.ts';
import { saveTests } from '../../stages/save-reproducer.ts';
import type { StageContext, TestRequest } from '../../stages/stage.ts';

interface Choice extends Pick<GoTestRunOptions, 'env'> {
  /** The folder of a raft.go, or of a later lab. */
  readonly course: string;
  /** The files that the code reads, if they are not where the folder has them. */
  readonly data?: TestSuite['data'];
}

type Context = Partial<Pick<StageContext, 'out'>> &
  Pick<StageContext, 'signal' | 'isThorough' | 'stopsAtFailure' | 'onProgress' | 'logLine' | 'findings'>;

interface CourseTestsOptions extends Pick<GoTestRunOptions, 'stalls' | 'output' | 'limits'> {
  /** As for `go test -run`. By default, all tests run except the optional ones. */
  readonly pattern?: string | undefined;
  readonly firstSeed?: number | undefined;
  /** The most runs of each test. By default 100, or 1 in real time. */
  readonly seeds?: number | undefined;
  /** Replaces the stage's own time limits. It may be infinite. */
  readonly timeMs?: number;
  readonly workers?: number | undefined;
  readonly isolation?: Isolation;
  /** Whether it is an error if the tests are missing or do not build. Otherwise the stage is skipped. */
  readonly mustRun?: boolean;
  readonly needsRealTime?: boolean;
}

/** The runs that decide a grade. The course's tester fails a test after two minutes, so even a service gets no more. */
export const gradedRuns = {
  firstSeed: 1,
  seeds: 1,
  stalls: false,
  timeMs: Infinity,
  limits: testLimits,
} as const;

/**
 * After `searchMs`, only runs of the first seed begin. After `limitMs`, all runs are stopped. `controlMs` is the time
 * for all control runs; the course allows a test two minutes.
 */
const budgets = {
  raft: { searchMs: 10_000, limitMs: 120_000, controlMs: 150_000, seeds: 100 },
  afterBug: { searchMs: 10_000, limitMs: 20_000, controlMs: 10_000, seeds: 100 },
  laterLab: { searchMs: 60_000, limitMs: 180_000, controlMs: 150_000, seeds: 100 },
  thorough: { searchMs: 180_000, limitMs: 900_000, controlMs: 150_000, seeds: 10_000 },
};
/** In real time, the tests of Raft mostly sleep. Those of a service keep the cores busy. */
const sleepingTestsPerCore = 3;
/** How many of a submission's tests run at once in real time. Other submissions share the cores. */
const isolatedWorkers = { raft: 6, laterLab: 2 };

/** If the signal aborts during the search, the result covers the runs that had ended. */
export async function courseTestsStage(
  choice: Choice,
  context: Context,
  options: CourseTestsOptions = {},
): Promise<StageResult<CourseTestsEvidence>> {
  try {
    return await runTests(choice, context, options);
  } catch (error) {
    if (options.mustRun === true || !isObstacle(error)) throw error;
    const lines = error.message.split('\n').filter((line) => /^[^#]/.test(line));
    const reason = lines
      .slice(0, 2)
      .map((line) => line.trim())
      .join(' ');
    const remedy = 'This stage needs a copy of the course\'s repository in which "go test" works.';
    return notRun('machine', { reason, remedy });
  }
}

function notRun(cause: 'machine' | 'earlier-failure', skip: Skip): StageResult<CourseTestsEvidence> {
  const runs = { passed: 0, failed: 0, inconclusive: 0, skipped: 0 };
  return {
    ...skippedStage('course-tests', cause, skip),
    evidence: { outcome: 'inconclusive', tests: [], runs, virtualSeconds: 0, problems: [] },
  };
}

async function runTests(
  { course, env, data }: Choice,
  context: Context,
  options: CourseTestsOptions,
): Promise<StageResult<CourseTestsEvidence>> {
  const { signal, isThorough = false, stopsAtFailure = false, onProgress, logLine, findings = [] } = context;
  const { pattern, firstSeed = 1, stalls = true, timeMs, isolation, output, limits } = options;
  const suite = { ...(await readTestSuite(course, isolation?.top)), ...(data && { data }) };
  onProgress?.('building the tests');
  await using programs = new TestPrograms(suite, { env, signal, ...(limits && { limits }) }, isolation);
  const program = await (options.needsRealTime === true ? programs.real() : programs.preferred());
  const isReal = program.clock === 'real';
  if (isReal && findings.length > 0)
    return notRun('earlier-failure', {
      reason: 'these tests need real time, and an earlier stage has failed',
      remedy: 'Run them with --stage course-tests.',
    });
  if (output !== undefined && !isReal && !program.isPrintSafe)
    logLine?.('With this version of Go, adding prints may change the run of a seed.');
  const tests = await selectTests(program, pattern, programs.runOptions);
  const omitted = pattern === undefined ? program.tests.filter((test) => !tests.includes(test)) : [];

  const hasBug = findings.some(({ severity }) => severity !== 'harmless');
  const forRaft = hasBug ? budgets.afterBug : budgets.raft;
  const usual = suite.isLaterLab ? budgets.laterLab : forRaft;
  const budget = isThorough ? budgets.thorough : usual;
  const perCore = isReal && !suite.isLaterLab ? sleepingTestsPerCore : 1;
  const ifIsolated =
    isReal && programs.allowsParallelRuns ? isolatedWorkers[suite.isLaterLab ? 'laterLab' : 'raft'] : 1;
  const workers =
    isolation === undefined ? (options.workers ?? perCore * availableParallelism()) : ifIsolated;
  const seeds = options.seeds ?? (isReal ? 1 : budget.seeds);
  const range = { firstSeed, seeds: Math.min(seeds, seedMax + 1 - firstSeed) };
  const endMs = performance.now() + (timeMs ?? budget.searchMs);
  const hasFailed = ({ problems }: Tally): boolean =>
    stopsAtFailure && problems.some((problem) => isCertain(problem, program, stalls));
  const onRun = ({ runs }: Tally): void =>
    onProgress?.(`runs in ${program.clock} time: ${describeRuns(runs)}`);
  onProgress?.(`running in ${program.clock} time`);
  using searchTime = timeLimit(signal, timeMs ?? budget.limitMs);
  const tally = await searchSeeds(program, {
    ...programs.runOptions,
    ...range,
    tests,
    stalls,
    workers,
    output,
    onRun,
    signal: searchTime.signal,
    isDone: (soFar, seed) => hasFailed(soFar) || (seed > firstSeed && performance.now() >= endMs),
  });

  using controlTime = timeLimit(signal, timeMs ?? budget.controlMs);
  const rank = (problem: FailedSeeds): number =>
    Number(problem.kind === 'safety' && problem.panic === undefined) +
    Number(isCertain(problem, program, stalls));
  const ranked = tally.problems.toSorted((a, b) => rank(b) - rank(a));
  const confirmed = await togetherOrAlone(
    ranked,
    isReal && !stopsAtFailure ? workers : 1,
    async (problem) => {
      onProgress?.(`confirming the failure of ${problem.test}`);
      if (output !== undefined && problem.outcome === 'failed' && !isCertain(problem, program, stalls))
        logLine?.(`Repeating ${problem.test}, to see whether only the lab's timing made it fail …`);
      const runs = (tally.passes.get(problem.test) ?? 0) + problem.seeds.length;
      const result = await confirmFailure(problem, {
        programs,
        program,
        stalls,
        runs,
        workers,
        signal: controlTime.signal,
      });
      if (stopsAtFailure && result.outcome === 'failed') controlTime[Symbol.dispose]();
      return result;
    },
  );
  const judged = ranked.flatMap((problem) => confirmed.get(problem) ?? []);
  const spec = nodeSpec({ course, env });
  return concludeTests({
    spec,
    replays: await saveReproducers(spec, course, context, judged, stalls),
    program,
    tests,
    omitted,
    range,
    stalls,
    tally,
    judged,
  });
}

/** Returns the commands that replay the failed tests. Without a folder for results, there are none. */
async function saveReproducers(
  spec: NodeSpec,
  folder: string,
  { out }: Context,
  problems: readonly JudgedProblem[],
  stalls: boolean,
): Promise<Map<string, string>> {
  const commands = new Map<string, string>();
  if (out === undefined) return commands;
  const node = { spec, program: { kind: 'course', folder }, kind: 'process' } as const;
  for (const problem of problems.filter(({ outcome }) => outcome === 'failed')) {
    const file = join(out, 'course-tests', `${problem.test}.json`);
    if (!commands.has(problem.test))
      commands.set(problem.test, await saveTests(file, replayFlags(problem, stalls), node, { out }));
  }
  return commands;
}

/** @throws LabError `usage` if no test matches. Plain `go test` would pass in that case. */
async function selectTests(
  program: ListedProgram,
  pattern: string | undefined,
  options: GoTestRunOptions,
): Promise<string[]> {
  if (pattern === undefined)
    return program.tests.filter((test) => whyOptional(program.suite, test) === undefined);
  const matching = await listTests(program, pattern, options);
  if ('tests' in matching && matching.tests.length > 0) return matching.tests;
  const why = 'problem' in matching ? 'is not a regular expression' : 'matches no test';
  throw usage(`${shellWord(pattern)} ${why}. The tests are:\n  ${program.tests.join('\n  ')}`);
}

/** The returned signal aborts with `signal`, after `ms`, or on disposal. */
function timeLimit(signal: AbortSignal, ms: number): Disposable & { readonly signal: AbortSignal } {
  const limit = new AbortController();
  const timer = Number.isFinite(ms) ? setTimeout(() => limit.abort(), ms) : undefined;
  return {
    signal: AbortSignal.any([signal, limit.signal]),
    [Symbol.dispose]() {
      clearTimeout(timer);
      limit.abort();
    },
  };
}

export function requestedCourseTests(
  code: Parameters<typeof courseTestsStage>[0],
  context: StageContext,
  { only: pattern, seed, searchMs, stalls = true, output }: TestRequest,
  options: Pick<CourseTestsOptions, 'firstSeed' | 'mustRun' | 'needsRealTime'>,
): Promise<StageResult> {
  const isReplay = pattern !== undefined && seed !== undefined && searchMs === undefined;
  return courseTestsStage(code, context, {
    pattern,
    stalls,
    mustRun: pattern !== undefined,
    ...options,
    ...(searchMs !== undefined && { timeMs: searchMs, seeds: Infinity }),
    ...(isReplay && { timeMs: Infinity, seeds: 1, workers: 1, output }),
  });
}
