/** Runs conformance test cases against course code in virtual time. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Cluster } from '../../cluster/cluster.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import type { ProbedProfile } from '../../conformance/runner/node-profiles.ts';
import { runSuite } from '../../conformance/runner/run-suite.ts';
import {
  resultWithoutRun,
  type FailedResult,
  type TestResult,
} from '../../conformance/runner/test-result.ts';
import { TestRunner } from '../../conformance/runner/test-runner.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { CourseCluster, courseSingleNode } from './course-cluster.ts';
import type { CourseProgram } from './course-program.ts';
import type { CourseRunOptions, ExceededLimit, SourceTrace } from './course-run.ts';

const seed = 1;

/**
 * Yields the result of each test case. A result depends only on the program and the test case, so a test case
 * that is run alone gives the same transcript as in a suite.
 * @param locate finds the source line of a failure
 * @throws NodeNotTestable if the node does not start or respond
 */
export async function* testCourseProgram(
  program: CourseProgram,
  cases: readonly TestCase[],
  signal: AbortSignal,
  locate?: (program: CourseProgram, failure: FailedResult, trace: SourceTrace) => FailedResult['location'],
): AsyncGenerator<TestResult> {
  const probe = await withNewRunner(program, (runner) => runner.profiles.standard(true));
  for (const testCase of cases) {
    // Lets the process handle Ctrl-C.
    await nextTurn();
    if (signal.aborted) return;
    if ('limit' in probe) {
      yield beyondLimit(testCase, probe.limit);
      continue;
    }
    const run: RunCase = (chosen, recordsStacks) =>
      runAlone(program, probe.result, chosen, { signal, recordsStacks });
    const result = await run(testCase, false);
    if (result === undefined) return;
    if (result.outcome === 'failed' && result.testCase.isAdvice !== true && locate !== undefined) {
      const trace = await traceOf(result, run);
      yield { ...result, location: (trace && locate(program, result, trace)) ?? result.location };
    } else yield result;
  }
}

/** Resolves with undefined if it is interrupted. */
type RunCase = (testCase: TestCase, recordsStacks: boolean) => Promise<TestResult | undefined>;

async function runAlone(
  program: CourseProgram,
  profile: ProbedProfile,
  testCase: TestCase,
  { signal, recordsStacks }: Pick<CourseRunOptions, 'signal' | 'recordsStacks'>,
): ReturnType<RunCase> {
  const use = async (runner: TestRunner): ReturnType<RunCase> => {
    runner.profiles.adoptStandard(profile);
    for await (const result of runSuite(runner, [testCase], { signal })) return result;
    return undefined;
  };
  const end = await withNewRunner(program, use, recordsStacks);
  return 'limit' in end ? beyondLimit(testCase, end.limit) : end.result;
}

/**
 * Repeats a failed test case with stacks, and returns what the node did in the attempt that was reported.
 * Returns undefined if the repetition ends otherwise, as it does if recording exceeds a limit.
 */
async function traceOf(
  { testCase, ms, transcript, isTimeout }: FailedResult,
  run: RunCase,
): Promise<SourceTrace | undefined> {
  const attempts: { readonly cluster: Cluster; readonly startNs: number }[] = [];
  const noting: TestCase['run'] = (harness) => {
    const { cluster, time } = harness;
    attempts.push({ cluster, startNs: cluster.clock.nowNs() - time.nowNs });
    return testCase.run(harness);
  };
  const again = await run({ ...testCase, run: noting }, true);
  const { cluster, startNs = 0 } = attempts.at(-1) ?? {};
  if (again?.outcome !== 'failed' || again.ms !== ms || !(cluster instanceof CourseCluster)) return undefined;
  const until =
    (endMs: number) =>
    ({ atNs }: { readonly atNs: number }): boolean =>
      atNs > startNs && atNs <= startNs + endMs * nsPerMs;
  const { steps, applied, crashes, deadlocks } = cluster.observed;
  const inAttempt = until(ms + 1);
  return {
    // The transcript ends with the violation.
    steps: steps.filter(isTimeout === true ? inAttempt : until(transcript.at(-1)?.atMs ?? ms)),
    applied: applied.filter(inAttempt),
    crashes: crashes.filter(inAttempt),
    deadlocks: deadlocks.filter(inAttempt),
  };
}

/**
 * A shared runner would reuse its clusters, whose clocks and random numbers depend on earlier test cases.
 * @returns the result of `use`, or the limit of the simulator that the node exceeded
 */
async function withNewRunner<Result>(
  program: CourseProgram,
  use: (runner: TestRunner) => Promise<Result>,
  recordsStacks = false,
): Promise<{ readonly result: Result } | { readonly limit: ExceededLimit }> {
  const clusters: CourseCluster[] = [];
  const open = courseSingleNode(program, seed, recordsStacks);
  await using runner = new TestRunner({
    labSyncsWrites: true,
    async open(settings) {
      const cluster = await open(settings);
      clusters.push(cluster);
      return cluster;
    },
  });
  const [end] = await Promise.allSettled([use(runner)]);
  const limit = clusters.find((cluster) => cluster.limit !== undefined)?.limit;
  if (limit !== undefined) return { limit };
  if (end.status === 'rejected') throw end.reason;
  return { result: end.value };
}

/**
 * At a limit, the simulator ends the node, which the harness cannot tell from a crash. As with an overloaded
 * machine, the node is not to blame.
 */
function beyondLimit(testCase: TestCase, { message }: ExceededLimit): TestResult {
  const reason = { precondition: "n1 stays within the simulator's limits", seen: message };
  return resultWithoutRun(testCase, { outcome: 'inconclusive', ...reason, wasOverloaded: true });
}
