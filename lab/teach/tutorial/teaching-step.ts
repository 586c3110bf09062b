/** Finds the step of the tutorial that teaches what a node got wrong. */
import { causesOf, isRaftRule, raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { catalogue } from '../../conformance/api/catalogue.ts';
import { knownCases } from '../../conformance/cases/all-cases.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { failedName, findingsIn } from '../../stages/findings.ts';
import { exitCodeOf, type StageResult } from '../../stages/result.ts';
import type { VerifyOutcome } from '../../stages/run-stages.ts';
import { substepsOf } from './substeps.ts';
import type { TutorialStep } from './steps.ts';

interface Failure {
  /** An API check, a test case or a property. */
  readonly name: string | undefined;
  /** Set only if the evidence proves a violation of it. */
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
  return {
    name: failedName(stage) ?? stage.checks.find(({ outcome }) => outcome === 'inconclusive')?.name,
    rule: findingsIn(stage)[0]?.provenRule,
  };
}

export function stepsUpTo(steps: readonly TutorialStep[], last: TutorialStep): TutorialStep[] {
  return steps.slice(0, steps.findIndex(({ id }) => id === last.id) + 1);
}

export function stepListing(
  steps: readonly TutorialStep[],
  name: string | undefined,
): TutorialStep | undefined {
  return steps.find(({ api, cases }) => [...api, ...cases].some((check) => check.name === name));
}

/**
 * Returns the step that teaches what a test case checks, if only a later step can run that test case. Any failure but
 * a violation of the test case's own rule has nothing to do with that step.
 */
function stepCheckedBy(steps: readonly TutorialStep[], { name, rule }: Failure): TutorialStep | undefined {
  return steps.find(({ checkedLater }) =>
    checkedLater.some((testCase) => testCase.name === name && testCase.rule === rule),
  );
}

/** Returns the steps that teach a rule. That of the rule table comes before those that have a test case for it. */
function stepsTeaching(steps: readonly TutorialStep[], rule: string | undefined): TutorialStep[] {
  return [
    ...steps.filter(({ id }) => rule !== undefined && isRaftRule(rule) && raftRules[rule].step === id),
    ...steps.filter(({ cases }) => cases.some((testCase) => testCase.rule === rule)),
  ];
}

/**
 * Returns no step beyond `reached`, the last one that the student has read. By default that is the first step that
 * runs the failed check, because a checkpoint needs nothing from a later step.
 */
export function teachingStep(
  all: readonly TutorialStep[],
  { name, rule: proven }: Failure,
  reached = stepListing(all, name),
): TutorialStep | undefined {
  const steps = reached === undefined ? all : stepsUpTo(all, reached);
  const testCase = knownCases.find((known) => known.name === name);
  // What the test case is about comes before its consequence.
  const rule = causesOf(proven).find((cause) => cause === testCase?.rule) ?? proven;
  const section = catalogue.find((check) => check.name === name)?.section;
  // A check that is listed again also covers a line of the later step.
  const listing = stepListing(steps.toReversed(), name);
  const teaching = stepsTeaching(steps, rule ?? testCase?.rule);
  // A later lab extends many rules, for example to snapshots.
  const isInPart = ({ cases }: TutorialStep): boolean => cases.some(({ part }) => part === testCase?.part);
  return (
    steps.find((step) => substepsOf(step).some((substep) => substep.testCase.name === name)) ??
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
  steps: readonly TutorialStep[],
  { exitCode, stages, screen }: VerifyOutcome,
): FailureScreen | undefined {
  const failed = stages.find((stage) => (exitCode === 1 || exitCode === 2) && exitCodeOf(stage) === exitCode);
  const step = failed && teachingStep(steps, failureOf(failed));
  if (screen === undefined || step === undefined) return screen;
  return {
    ...screen,
    links: [...screen.links, ['taught in', step.link]],
  };
}
