/** Gives one of the course's tests a result for a grade. Unlike the stage, it does not search further seeds. */
import { runTest, type TestProgram } from '../../raftgo/go-test/run-test.ts';
import type { Problem } from '../../raftgo/go-test/search-seeds.ts';
import { interrupted } from '../stage.ts';
import { confirmFailure, confirmInRealTime, isCertain, type JudgedProblem } from './confirm-failure.ts';
import type { TestPrograms } from './test-programs.ts';

export interface DecidedTest {
  /** The result without the lab's stalls, which the course's grading does not have. */
  readonly outcome: 'passed' | 'failed' | 'inconclusive';
  /** For a test that passed, this is a certain failure that needs the stalls. */
  readonly problem?: JudgedProblem | undefined;
  readonly usedRealTime: boolean;
}

const seed = 1;

export async function decideTest(
  programs: TestPrograms,
  program: TestProgram,
  test: string,
): Promise<DecidedTest> {
  const { runOptions } = programs;
  const problemOf = async (stalls: boolean): Promise<Problem | undefined> => {
    const end = await runTest(program, test, seed, { ...runOptions, stalls });
    if (end === undefined) throw interrupted(`during ${test}`);
    if (end.outcome === 'skipped')
      return { test, outcome: 'inconclusive', reason: 'the test called t.Skip', seeds: [seed] };
    return end.outcome === 'passed' ? undefined : { test, ...end, seeds: [seed] };
  };
  const isReal = program.clock === 'real';
  const stalled = await problemOf(true);
  const plain = stalled?.outcome === 'failed' && !isReal ? await problemOf(false) : stalled;
  const certain = stalled && isCertain(stalled, program) ? stalled : undefined;
  if (plain === undefined) return { outcome: 'passed', problem: certain, usedRealTime: isReal };
  const confirm = plain.outcome === 'failed' ? confirmFailure : confirmInRealTime;
  const problem = await confirm(plain, { programs, program, runs: 1, workers: 1, signal: runOptions.signal });
  const usedRealTime = isReal || problem.inRealTime !== undefined;
  if (problem.inRealTime === 'passed') return { outcome: 'passed', problem: certain, usedRealTime };
  return { outcome: problem.outcome, problem: { ...problem, seedWithoutStalls: seed }, usedRealTime };
}
