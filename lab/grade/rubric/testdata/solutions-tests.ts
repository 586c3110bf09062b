/** Shared by `solutions.system.test.ts` and `solutions.soak.test.ts`. */
import { expect, test } from '@jest/globals';
import { folder, raftLab } from '../../../cli/testdata/command-line.ts';
import { retryIf, retryTest } from '../../../support/testing/retry-test.ts';
import { writePythonSolution } from '../../../tutorial/testing/solution.ts';

export function testFullPoints(steps: readonly string[]): void {
  test.each(steps)('the solution up to step %s gets full points for its labs', (step) =>
    retryTest(3, async () => {
      const cwd = await folder();
      await writePythonSolution(cwd, step);
      const labs = Array.from({ length: Math.floor(Number(step)) }, (_, at) => at + 1).join();
      const { exitCode, stdout } = await raftLab(['grade', cwd, '--single', '--step', labs], await folder());
      retryIf(exitCode === 3, stdout);
      expect(stdout).toMatch(/ ([1-9]\d+) of \1$/m);
    }),
  );
}
