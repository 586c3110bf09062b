/** Reads a part's results from the job `counterexamples`. */
import { testNamed, topicIn } from '../../../sim/counterexamples/tests.ts';
import { counterexampleNames } from '../rubric/counterexample-names.ts';
import type { Part, Rubric } from '../rubric/rubric.ts';
import { checksOf, finalOutcome, type JobCheck, type SubmissionProgress } from '../work/job.ts';
import { findingOf } from './item-status.ts';
import { withoutResult, type GradedTest } from './test-results.ts';
import { faultOfLayer, isOfRaft } from '../../../sim/counterexamples/layer.ts';
import { isServiceTopic } from '../../../scenario/topics.ts';

export function counterexampleResults(
  rubric: Rubric,
  part: Part,
  progress: SubmissionProgress,
): GradedTest[] {
  const names = counterexampleNames(rubric, part);
  if (names.length > 0 && finalOutcome(progress, 'counterexamples')?.verdict === 'undecided')
    return [withoutResult('counterexamples', progress, 'counterexamples')];
  return checksOf(progress, 'counterexamples')
    .filter(({ check }) => names.includes(check))
    .map(resultOf);
}

/** Returns the counterexamples that the aimed search has found in the part's topics. */
export function aimedResults({ scenarios = [] }: Part, progress: SubmissionProgress): GradedTest[] {
  if (finalOutcome(progress, 'aimed')?.verdict === 'undecided')
    return [withoutResult('aimed', progress, 'aimed')];
  return checksOf(progress, 'aimed')
    .filter(
      ({ check, counterexample }) =>
        counterexample !== undefined && scenarios.map(topicIn).includes(topicIn(check)),
    )
    .map(resultOf);
}

/** A generated test can only set a cap. */
export function isHandwritten({ name }: GradedTest): boolean {
  return testNamed(name)?.kind === 'handwritten';
}

function resultOf(check: JobCheck): GradedTest {
  const { check: name, outcome, text: why, counterexample } = check;
  if (outcome === 'pass') return { name, outcome: 'passed' };
  if (counterexample === undefined) {
    const skipped = {
      reason: `in ${name}, ${why}`,
      remedy: isServiceTopic(topicIn(name) ?? 'election')
        ? "Run the course's tests, and enter the score with --overrides."
        : "With --skeleton, the course's tests grade this part.",
    };
    return { name, outcome: 'skipped', why, skipped };
  }
  const { harm, layer, isRepeat } = counterexample;
  const finding = { ...findingOf(check), details: [], harm, atFault: layer && faultOfLayer[layer] };
  if (isOfRaft(layer)) {
    const cost = 'No points, because your Raft is graded in its own lab.';
    return {
      name,
      outcome: 'passed',
      ...(!isRepeat && { feedback: { ...finding, cost, isUncharged: true } }),
    };
  }
  const evidence = { findings: [finding], remarks: [] };
  const { severity = 'progress' } = finding;
  const failure = { test: name, rule: undefined, severity, evidence, counterexample };
  return { name, outcome: 'failed', failures: [failure] };
}
