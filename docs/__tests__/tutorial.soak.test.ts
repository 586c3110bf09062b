/** Every step of the tutorial in every language, on the command line. */
import { test } from '@jest/globals';
import { retryTest } from '../../lab/support/testing/retry-test.ts';
import { bareStarter, languages, steps, stepwiseLanguages } from './testing/tutorial.ts';
import {
  attemptsMax,
  sampled,
  verify,
  describeStarter,
  walk,
  testStep,
  testByHand,
} from './testing/tutorial-tests.ts';

for (const language of languages)
  describeStarter(language, (applyUpTo) => {
    if (stepwiseLanguages.includes(language)) {
      for (const id of walk) if (sampled[language]?.includes(id) !== true) testStep(language, id, applyUpTo);
      if (language !== 'python') testByHand(language);
      return;
    }
    test('the starter builds, and stops at the first step', async () => {
      await retryTest(attemptsMax, () => verify(`${language}/${bareStarter}`, 0, 0));
    });

    test('the solution passes the course', async () => {
      applyUpTo(Infinity);
      await retryTest(attemptsMax, () => verify(`${language}/solution`, 0, steps.length));
    });
  });
