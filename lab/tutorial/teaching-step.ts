/** Finds the step of the tutorial that teaches what a node got wrong. */
import { isRaftRule, raftRules, type RaftRuleName } from '../check/rules/rules.ts';
import { catalogue } from '../conformance/api/catalogue.ts';
import { knownCases } from '../conformance/cases/all-cases.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { exitCodeOf, failedName, type StageResult } from '../stages/result.ts';
import type { Verdict } from '../stages/run-stages.ts';
import { partsOf } from './parts.ts';
import type { Step } from './steps.ts';

interface Failure {
  /** An API check, a test case or a property. */
  readonly name: string | undefined;
  /** Set only if a violation of it was seen. */
  readonly rule?: string | undefined;
}

/** The rule that most often explains a property or a section of the contract, if the failure names none. */
const usualRules: Readonly<Partial<Record<string, RaftRuleName>>> = {
  linearizable: 'reads-need-round',
  'linearizable-writes': 'committed-on-quorum',
  quorum: 'committed-on-quorum',
  converges: 'applied-in-order',
  recovers: 'leader-serves',
  available: 'leader-serves',
  'every-voter-counts': 'goes-back-to-agreement',
  compaction: 'snapshot-remembered',
  membership: 'latest-configuration',
  reading: 'reads-need-round',
  outcomes: 'no-means-never',
  ends: 'log-remembered',
  promises: 'earlier-terms-ignored',
  'calls-that-change-the-cluster': 'latest-configuration',
  'calls-between-nodes': 'one-vote-a-term',
  'leadership-transfer': 'removed-leader-leaves',
  'exactly-once': 'retries-once',
};

export function failureOf(stage: StageResult): Failure {
  const { symptom, isInferred } = stage.findings?.[0] ?? {};
  return {
    name: failedName(stage) ?? stage.checks.find(({ outcome }) => outcome === 'inconclusive')?.name,
    rule: symptom === 'crash' || isInferred === true ? undefined : symptom,
  };
}

export function stepListing(steps: readonly Step[], name: string | undefined): Step | undefined {
  return steps.find(({ api, cases }) => [...api, ...cases].some((check) => check.name === name));
}

/**
 * Returns the step that teaches what a test case checks, if only a later step can run that test case. A violation of
 * another rule than the test case's own has nothing to do with that step.
 */
export function stepCheckedBy(steps: readonly Step[], { name, rule }: Failure): Step | undefined {
  return steps.find(({ checkedLater }) =>
    checkedLater.some((testCase) => testCase.name === name && testCase.rule === (rule ?? testCase.rule)),
  );
}

/** Returns the steps that teach a rule. That of the rule table comes before those that have a test case for it. */
export function stepsTeaching(steps: readonly Step[], rule: string | undefined): Step[] {
  return [
    ...steps.filter(({ id }) => rule !== undefined && isRaftRule(rule) && raftRules[rule].step === id),
    ...steps.filter(({ cases }) => cases.some((testCase) => testCase.rule === rule)),
  ];
}

export function teachingStep(steps: readonly Step[], { name, rule }: Failure): Step | undefined {
  const testCase = knownCases.find((known) => known.name === name);
  const section = catalogue.find((check) => check.name === name)?.section;
  const listing = stepListing(steps, name);
  const teaching = stepsTeaching(steps, rule ?? testCase?.rule);
  // A later lab extends many rules, for example to snapshots.
  const isInPart = ({ cases }: Step): boolean => cases.some(({ part }) => part === testCase?.part);
  return (
    steps.find((step) => partsOf(step).some((part) => part.testCase.name === name)) ??
    stepCheckedBy(steps, { name, rule }) ??
    teaching.find((step) => step === listing) ??
    teaching.find(isInPart) ??
    teaching[0] ??
    listing ??
    steps.find(isInPart) ??
    steps.find(({ api }) => api.some((check) => check.section === section)) ??
    (section === 'readiness'
      ? steps[0]
      : stepsTeaching(steps, usualRules[section ?? name ?? ''] ?? 'leader-serves')[0])
  );
}

/** Returns the screen of the ordinary stages or of a part, with a link to the step. */
export function withTeachingStep(
  steps: readonly Step[],
  { exitCode, stages, screen }: Verdict,
): FailureScreen | undefined {
  const failed = stages.find((stage) => (exitCode === 1 || exitCode === 2) && exitCodeOf(stage) === exitCode);
  const step = failed && teachingStep(steps, failureOf(failed));
  if (screen === undefined || step === undefined) return screen;
  return {
    ...screen,
    links: [...screen.links, ['taught in', step.link]],
  };
}
