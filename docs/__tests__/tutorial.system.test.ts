/**
 * Follows the course as a student does: creates a starter, applies each step's patch from
 * `examples/solved`, runs `verify`, and compares its output with the page. It also runs the cluster that a student
 * starts by hand.
 *
 * The full output of each step is kept in `store/course/<language>/<step>.txt`. To run one step:
 *
 *     make test-long ALL=1 TESTS="docs/__tests__/tutorial -t 'in python step 2.3'"
 */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../../lab/support/lab-root.ts';
import { languages, bareStarter, steps, stepwiseLanguages } from './testing/tutorial.ts';
import {
  usualSteps,
  run,
  describeStarter,
  testStep,
  testByHand,
  attemptsMax,
  verify,
  walk,
} from './testing/tutorial-tests.ts';
import { sampled, runsAll } from '../../lab/support/testing/sampled.ts';
import { retryTest } from '../../lab/support/testing/retry-test.ts';

for (const language of sampled(languages, (each) => [...stepwiseLanguages, 'go'].includes(each)))
  describeStarter(language, (applyUpTo) => {
    if (!stepwiseLanguages.includes(language)) {
      testWholeSolution(language, applyUpTo);
      return;
    }
    for (const id of sampled(walk, (each) => usualSteps[language]?.includes(each) === true))
      testStep(language, id, applyUpTo);
    if (language === 'python' || runsAll) testByHand(language);
    if (language === 'typescript')
      test('the solution type-checks', () => {
        applyUpTo(Infinity);
        const modules = join(labRoot, 'node_modules');
        const check = `node '${modules}/typescript-native/bin/tsc' --noEmit --typeRoots '${modules}/@types'`;
        expect(run(check)).toEqual({ status: 0, output: '' });
      });
  });

function testWholeSolution(language: string, applyUpTo: (count: number) => void): void {
  test('the starter builds, and stops at the first step', async () => {
    await retryTest(attemptsMax, () => verify(`${language}/${bareStarter}`, 0, 0));
  });
  test('the solution passes the course', async () => {
    applyUpTo(Infinity);
    // The whole course takes minutes.
    const passed = runsAll ? 0 : steps.length - 1;
    await retryTest(attemptsMax, () => verify(`${language}/solution`, passed, steps.length));
  });
}
