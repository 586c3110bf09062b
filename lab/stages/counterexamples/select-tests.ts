/** Says whether the stage `scenarios` applies to a node, and what it runs. This file loads no simulator. */
import { topics } from '../../formats/plan/scenario/clocked.ts';
import {
  generatedNames,
  scenarioNames,
  testNamed,
  usualSearchSeeds,
  type CounterexampleTest,
} from '../../sim/counterexamples/tests.ts';
import type { SimulatedProgram } from '../../sim/program/simulated-program.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { usage } from '../../support/lab-error.ts';
import { intendedName } from '../../support/similar-names.ts';
import type { Testbed } from '../testbed/testbed.ts';

export const stageName = 'scenarios';

const thoroughEffort = 10;

export function ownProgramIn({ virtual }: Pick<Testbed, 'virtual'>): SimulatedProgram | Skip {
  if ('reason' in virtual) return { reason: virtual.reason, remedy: 'Separate clocks need virtual time.' };
  const { program } = virtual.simulator;
  if ('kind' in program)
    return { reason: 'the reference node runs on one clock only', remedy: 'Name a raft.go or a starter.' };
  return virtual.whyNot({ kind: 'search' }) ?? program;
}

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
