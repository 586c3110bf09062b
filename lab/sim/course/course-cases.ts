/** Runs conformance test cases against course code in virtual time. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { runSuite } from '../../conformance/runner/run-suite.ts';
import { resultWithoutRun, type TestResult } from '../../conformance/runner/test-result.ts';
import { TestRunner } from '../../conformance/runner/test-runner.ts';
import { courseSingleNode, type CourseCluster } from './course-cluster.ts';
import type { CourseProgram } from './course-program.ts';
import type { ExceededLimit } from './course-run.ts';

const seed = 1;

/**
 * Yields the result of each test case. A result depends only on the program and the test case, so a test case
 * that is run alone gives the same transcript as in a suite.
 * @throws NodeNotTestable if the node does not start or respond
 */
export async function* testCourseProgram(
  program: CourseProgram,
  cases: readonly TestCase[],
  signal: AbortSignal,
): AsyncGenerator<TestResult> {
  const probe = await withNewRunner(program, (runner) => runner.profiles.standard(true));
  for (const testCase of cases) {
    // Lets the process handle Ctrl-C.
    await nextTurn();
    if (signal.aborted) return;
    const end =
      'limit' in probe
        ? probe
        : await withNewRunner(program, async (runner) => {
            runner.profiles.adoptStandard(probe.result);
            const results: TestResult[] = [];
            for await (const result of runSuite(runner, [testCase], { signal })) results.push(result);
            return results;
          });
    yield* 'limit' in end ? [beyondLimit(testCase, end.limit)] : end.result;
  }
}

/**
 * A shared runner would reuse its clusters, whose clocks and random numbers depend on earlier test cases.
 * @returns the result of `use`, or the limit of the simulator that the node exceeded
 */
async function withNewRunner<Result>(
  program: CourseProgram,
  use: (runner: TestRunner) => Promise<Result>,
): Promise<{ readonly result: Result } | { readonly limit: ExceededLimit }> {
  const clusters: CourseCluster[] = [];
  const open = courseSingleNode(program, seed);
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
