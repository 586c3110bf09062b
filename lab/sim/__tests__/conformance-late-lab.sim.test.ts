/** Stalls the lab's timers at several points of a test case, for so long that a correct node times out. */
import { expect, test } from '@jest/globals';
import { casesWithoutCrashPoints } from '../../conformance/cases/all-cases.ts';
import type { Harness } from '../../conformance/harness/harness.ts';
import { isDeviation } from '../../conformance/fixture/case-result.ts';
import { runCasesInVirtualTime } from '../conformance.ts';

const stallMs = 1_500;

function stallAfter({ time }: Harness, afterMs: number): void {
  const wait = time.wait.bind(time);
  const fromMs = time.nowMs + afterMs;
  time.wait = async (ms) => {
    await wait(ms);
    const leftMs = fromMs + stallMs - time.nowMs;
    if (time.nowMs >= fromMs && leftMs > 0) await wait(leftMs);
  };
}

test.each(casesWithoutCrashPoints)(
  '$name does not blame the reference node for a stall of the lab',
  async (testCase) => {
    const cases = [50, 150, 250, 700].map((afterMs) => ({
      ...testCase,
      name: `after ${afterMs} ms`,
      run(harness: Harness) {
        stallAfter(harness, afterMs);
        return testCase.run(harness);
      },
    }));
    const results = await runCasesInVirtualTime({ seed: 1, cases });
    expect(results).toHaveLength(cases.length);
    const failed = results.filter(isDeviation);
    expect(failed.map((result) => result.testCase.name)).toEqual([]);
  },
);
