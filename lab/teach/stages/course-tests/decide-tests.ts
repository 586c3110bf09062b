/** Gives each of the course's tests a result for a grade. Unlike the stage, it does not search further seeds. */
import { runTest, type GoTestRunOptions, type TestProgram } from '../../raftgo/go-test/run-test.ts';
import type { FailedSeeds } from '../../raftgo/go-test/search-seeds.ts';
import { inParallel } from '../../../support/in-parallel.ts';
import { interrupted, type StageContext } from '../../../stages/stage.ts';
import { confirmInRealTime, isCertain, type JudgedProblem } from './confirm-failure.ts';
import type { TestPrograms } from './test-programs.ts';

/** With these options, `courseTestsStage` repeats the runs that decide a grade. */
export const gradedRuns = { firstSeed: 1, seeds: 1, stalls: false, timeMs: Infinity } as const;

/**
 * In real time, `width` tests run at once. Those of Raft mostly sleep, and those of a service may keep the cores busy.
 * A service's races depend on the threads' timing, so its failure gets more `repeats` in which to recur.
 */
const realTimeRuns = { raft: { width: 6, repeats: 1 }, service: { width: 2, repeats: 3 } };

/** Returns the problem of each test that did not pass. In virtual time, one run decides. */
export async function decideTests(
  programs: TestPrograms,
  program: TestProgram,
  tests: readonly string[],
  onProgress: StageContext['onProgress'],
): Promise<JudgedProblem[]> {
  const { runOptions } = programs;
  const policy = realTimeRuns[program.suite.isLaterLab ? 'service' : 'raft'];
  const width = program.clock === 'real' && programs.allowsParallelRuns ? policy.width : 1;
  const problems: FailedSeeds[] = [];
  await inParallel(tests, width, async (test) => {
    onProgress?.(`${test}, ${tests.indexOf(test) + 1} of ${tests.length}`);
    const problem = await problemOf(program, test, runOptions);
    if (problem !== undefined) problems.push(problem);
  });
  if (program.clock === 'virtual') return problems;
  const open = problems.filter((problem) => !isCertain(problem, program, gradedRuns.stalls));
  const repeated = await togetherOrAlone(open, width, async (problem) => {
    for (let repeat = 1; ; repeat++) {
      onProgress?.(`repeating ${problem.test} in real time`);
      const judged = await confirmInRealTime(problem, { programs, signal: runOptions.signal });
      if (judged.inRealTime !== 'passed' || repeat === policy.repeats) return judged;
    }
  });
  return problems
    .map((problem): JudgedProblem => repeated.get(problem) ?? problem)
    .filter(({ inRealTime }) => inRealTime !== 'passed');
}

/** The tests of a Raft that spins overload the machine when they run together, so those are repeated alone. */
export async function togetherOrAlone<Test, Result extends Pick<JudgedProblem, 'inRealTime'>>(
  tests: readonly Test[],
  width: number,
  run: (test: Test) => Promise<Result>,
): Promise<Map<Test, Result>> {
  const results = new Map<Test, Result>();
  await inParallel(tests, width, async (test) => {
    results.set(test, await run(test));
  });
  if (Math.min(width, tests.length) === 1) return results;
  for (const test of tests.filter((each) => results.get(each)?.inRealTime === 'overloaded')) {
    const alone = await run(test);
    // Something else keeps the machine busy.
    if (alone.inRealTime === 'overloaded') break;
    results.set(test, alone);
  }
  return results;
}

async function problemOf(
  program: TestProgram,
  test: string,
  options: GoTestRunOptions,
): Promise<FailedSeeds | undefined> {
  const { firstSeed: seed, stalls } = gradedRuns;
  const end = await runTest(program, test, seed, { ...options, stalls });
  if (end === undefined) throw interrupted(`during ${test}`);
  if (end.outcome === 'skipped')
    return { test, outcome: 'inconclusive', reason: 'the test called t.Skip', seeds: [seed] };
  return end.outcome === 'passed' ? undefined : { test, ...end, seeds: [seed] };
}
