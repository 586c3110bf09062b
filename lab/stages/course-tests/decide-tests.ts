/** Gives each of the course's tests a result for a grade. Unlike the stage, it does not search further seeds. */
import { runTest, type RunOptions, type TestProgram } from '../../raftgo/go-test/run-test.ts';
import type { Problem } from '../../raftgo/go-test/search-seeds.ts';
import { inParallel } from '../../support/in-parallel.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { confirmInRealTime, confirmInVirtualTime, isCertain, type JudgedProblem } from './confirm-failure.ts';
import type { TestPrograms } from './test-programs.ts';

export interface DecidedTest {
  readonly test: string;
  /** The result without the lab's stalls, which the course's grading does not have. */
  readonly outcome: 'passed' | 'failed' | 'inconclusive';
  /** For a test that passed, this is a certain failure that needs the stalls. */
  readonly problem?: JudgedProblem | undefined;
  readonly usedRealTime: boolean;
}

const seed = 1;

/** In real time the tests mostly sleep, so this many run at once. */
const sleepersMax = 6;

export async function decideTests(
  programs: TestPrograms,
  program: TestProgram,
  tests: readonly string[],
  onProgress: StageContext['onProgress'],
): Promise<DecidedTest[]> {
  const isReal = program.clock === 'real';
  const sleepers = programs.allowsParallelRuns ? sleepersMax : 1;
  const control = { programs, program, runs: 1, workers: 1, signal: programs.runOptions.signal };
  const decided: DecidedTest[] = [];
  const open: { readonly plain: Problem; readonly certain: Problem | undefined }[] = [];
  const decide = (test: string, plain: JudgedProblem | undefined, certain: Problem | undefined): void => {
    const usedRealTime = isReal || plain?.inRealTime !== undefined;
    if (plain === undefined || plain.inRealTime === 'passed')
      decided.push({ test, outcome: 'passed', problem: certain, usedRealTime });
    else
      decided.push({
        test,
        outcome: plain.outcome,
        problem: { ...plain, seedWithoutStalls: seed },
        usedRealTime,
      });
  };
  await inParallel(tests, isReal ? sleepers : 1, async (test) => {
    onProgress?.(`${test}, ${tests.indexOf(test) + 1} of ${tests.length}`);
    const stalled = await problemOf(program, test, programs.runOptions);
    const certain = stalled && isCertain(stalled, program) ? stalled : undefined;
    const plain =
      stalled?.outcome === 'failed' && !isReal
        ? await problemOf(program, test, { ...programs.runOptions, stalls: false })
        : stalled;
    const confirmed = plain?.outcome === 'failed' ? await confirmInVirtualTime(plain, control) : undefined;
    if (plain !== undefined && confirmed === undefined) open.push({ plain, certain });
    else decide(test, confirmed, certain);
  });
  const repeated = await togetherOrAlone(open, sleepers, ({ plain }) => {
    onProgress?.(`repeating ${plain.test} in real time`);
    return confirmInRealTime(plain, control);
  });
  for (const [{ plain, certain }, judged] of repeated) decide(plain.test, judged, certain);
  return decided.toSorted((a, b) => tests.indexOf(a.test) - tests.indexOf(b.test));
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
  options: RunOptions,
): Promise<Problem | undefined> {
  const end = await runTest(program, test, seed, options);
  if (end === undefined) throw interrupted(`during ${test}`);
  if (end.outcome === 'skipped')
    return { test, outcome: 'inconclusive', reason: 'the test called t.Skip', seeds: [seed] };
  return end.outcome === 'passed' ? undefined : { test, ...end, seeds: [seed] };
}
