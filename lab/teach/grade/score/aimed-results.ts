/** Derives the job `aimed` from the test cases, and says what became of each proven violation. */
import { type JobCheck, type SubmissionProgress, checksOf } from '../work/job.ts';
import type { Aim } from '../../../sim/counterexamples/aimed-search.ts';
import { type ItemFinding, findingOf } from './item-status.ts';
import type { Part } from '../rubric/rubric.ts';
import { hasEpisodes } from '../rubric/counterexample-names.ts';
import { raftRuleNames } from '../../../check/rules/rules.ts';
import { raftTopics } from '../../../scenario/topics.ts';
import { topicIn } from '../../../sim/counterexamples/tests.ts';

/** A crash or a timeout proves no violation. */
function dataRuleOf({ outcome, diagnosis }: JobCheck): string | undefined {
  return outcome === 'fail' && diagnosis?.severity === 'data' && diagnosis.symptom === undefined
    ? diagnosis.rule
    : undefined;
}

export function aimFor(parts: readonly Part[], progress: SubmissionProgress): Aim {
  const proven = parts.some(hasEpisodes) ? checksOf(progress, 'rules').map(dataRuleOf) : [];
  return {
    rules: raftRuleNames.filter((rule) => proven.includes(rule)),
    topics: raftTopics.filter((topic) =>
      parts.some(({ scenarios = [] }) => scenarios.map(topicIn).includes(topic)),
    ),
    earlier: checksOf(progress, 'counterexamples').flatMap(({ counterexample }) => counterexample ?? []),
  };
}

/** Returns a failed test case as feedback. */
export function withAimedSearch(check: JobCheck, progress: SubmissionProgress): ItemFinding {
  const rule = dataRuleOf(check);
  const aimed = checksOf(progress, 'aimed').find(({ section }) => section === rule);
  if (aimed === undefined) return findingOf(check);
  if (aimed.outcome === 'fail') return { ...findingOf(check), cost: aimed.text };
  return {
    ...findingOf(check),
    isUncharged: true,
    cost: `No points, although ${rule} is violated: only harm among your own nodes sets a cap. ${aimed.text}`,
  };
}
