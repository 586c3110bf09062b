/** Says what the stage `scenarios` runs. This file loads no simulator. */
import { topics } from '../../scenario/topics.ts';
import {
  generatedNames,
  scenarioNames,
  testNamed,
  usualSearchSeeds,
  type CounterexampleTest,
} from '../../sim/counterexamples/tests.ts';
import { usage } from '../../support/lab-error.ts';
import { intendedName } from '../../support/similar-names.ts';

export const stageName = 'scenarios';

const thoroughEffort = 10;

export function usualTests({ isThorough = false, stalls = true } = {}): CounterexampleTest[] {
  return testsNamed(
    topics.flatMap((topic) => [
      ...scenarioNames(topic, isThorough ? thoroughEffort : 1),
      ...generatedNames(topic, 'search', stalls ? usualSearchSeeds[topic] : 0),
    ]),
  );
}

/**
 * Returns the tests in the order of their topics.
 * @throws LabError `usage` for an unknown name
 */
export function testsNamed(names: readonly string[]): CounterexampleTest[] {
  const tests = [...new Set(names)].map((name) => {
    const test = testNamed(name);
    if (test !== undefined) return test;
    const intended = intendedName(
      name,
      topics.flatMap((topic) => scenarioNames(topic)),
    );
    throw usage(
      `There is no scenario "${name}". ${intended === undefined ? '"verify --stage scenarios --list" lists them.' : `Did you mean ${intended}?`}`,
    );
  });
  return tests.toSorted((a, b) => topics.indexOf(a.topic) - topics.indexOf(b.topic));
}
