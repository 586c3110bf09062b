/** Says what the stage `scenarios` runs. This file loads no simulator. */
import { topics, type Topic, raftTopics } from '../../scenario/topics.ts';
import {
  scenarioNames,
  testNamed,
  thoroughEffort,
  type NamedTest,
  scenarioOf,
  usualEpisodes,
  usualNeighbours,
} from '../counterexamples/tests.ts';
import { usage } from '../../support/lab-error.ts';
import { intendedName } from '../../support/similar-names.ts';
import type { Aim } from '../counterexamples/aimed-search.ts';
import type { CounterexampleFinding } from './report-counterexample.ts';
import type { StageContext } from '../../stages/stage.ts';
import { raftRuleNames } from '../../check/rules/rules.ts';
import { skippedStage, type StageResult } from '../../stages/result.ts';
import type { Skip } from '../../support/check-outcome.ts';

export const stageName = 'scenarios';

export const aimedStageName = 'aimed';

/** A node without goroutines has no races, and the stage `search` is cheap for it. */
const withoutRacesEffort = 1 / 4;

/** The result for real nodes whose clocks or messages the lab does not control. */
export function uncontrolled(name: string, skip: Skip): StageResult<Skip> & { readonly caveat: string } {
  const caveat = `The lab could not decide the elections, because ${skip.reason}. ${skip.remedy}`;
  return { ...skippedStage(name, 'feature', skip), caveat, evidence: skip };
}

export function usualTests({
  isThorough = false,
  hasRaces = true,
  of = raftTopics,
}: { isThorough?: boolean; hasRaces?: boolean; of?: readonly Topic[] } = {}): NamedTest[] {
  const effort = (isThorough ? thoroughEffort : 1) * (hasRaces ? 1 : withoutRacesEffort);
  return testsNamed(
    of.flatMap((topic) =>
      scenarioNames(
        topic,
        effort * usualEpisodes[topic],
        true,
        hasRaces ? effort * usualNeighbours[topic] : 0,
      ),
    ),
  );
}

export function withoutStalls(tests: readonly NamedTest[]): NamedTest[] {
  return tests.flatMap((test): NamedTest[] => {
    if (test.kind === 'neighbours') return [{ ...test, hasStalls: false }];
    return test.kind === 'search' || scenarioOf(test).actions.some(({ kind }) => kind === 'stall')
      ? []
      : [test];
  });
}

/** Returns the rules that can lose data and whose violation the findings prove, and the harm that they have shown. */
export function aimOf({ findings = [] }: StageContext): Aim {
  const all = findings.flatMap((finding) => [finding, ...(finding.related ?? [])]);
  const proven = all.filter(({ severity, isInferred }) => severity === 'data' && isInferred !== true);
  return {
    rules: raftRuleNames.filter((rule) => proven.some(({ symptom }) => symptom === rule)),
    topics: raftTopics,
    hasNeighbours: true,
    earlier: all.filter((finding): finding is CounterexampleFinding => finding.isCounterexample === true),
  };
}

/**
 * Returns the tests in the order of their topics.
 * @throws LabError `usage` for an unknown name
 */
export function testsNamed(names: readonly string[]): NamedTest[] {
  const tests = [...new Set(names)].map((name) => {
    const test = testNamed(name);
    if (test !== undefined) return test;
    const intended = intendedName(
      name,
      topics.flatMap((topic) => scenarioNames(topic, 1)),
    );
    throw usage(
      `There is no scenario "${name}". ${intended === undefined ? '"verify --stage scenarios --list" lists them.' : `Did you mean ${intended}?`}`,
    );
  });
  return tests.toSorted((a, b) => topics.indexOf(a.topic) - topics.indexOf(b.topic));
}
