import { inParallel } from '../../../support/in-parallel.ts';
import type { JudgedProblem } from './confirm-failure.ts';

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
