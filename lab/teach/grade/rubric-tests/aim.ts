/** Derives the job `aimed` from the test cases. */
import { type SubmissionProgress, checksOf } from '../work/job.ts';
import type { JobCheck } from '../work/job-outcome.ts';
import type { Aim } from '../../../sim/counterexamples/aimed-search.ts';
import type { Part } from '../rubric/rubric.ts';
import { hasEpisodes, topicsWithNeighbours } from '../rubric/counterexample-names.ts';
import { raftRuleNames } from '../../../check/rules/rules.ts';
import { raftTopics } from '../../../scenario/topics.ts';
import { topicIn } from '../../../sim/counterexamples/tests.ts';

/** A crash or a timeout proves no violation. */
export function dataRuleOf({ outcome, diagnosis }: JobCheck): string | undefined {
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
    ...(parts.flatMap(topicsWithNeighbours).length > 0 && { hasNeighbours: true }),
    earlier: checksOf(progress, 'counterexamples').flatMap(({ counterexample }) => counterexample ?? []),
  };
}
