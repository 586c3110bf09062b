/** Describes the failure of a run as a finding. */
import type { Judgement } from '../check/verdict.ts';
import { crashed, ruleImpacts, stuck, type Impact } from '../conformance/runner/severity.ts';
import { exitIn } from '../results/report/crash-lines.ts';
import { exitLocation } from '../results/report/node-output.ts';
import type { RunInfo } from '../results/report/run-info.ts';
import { failureToExplain } from '../results/story/build-story.ts';
import type { Finding } from './result.ts';

const inconsistent: Impact = {
  severity: 'data',
  consequence: 'Clients can read wrong data, or lose a write.',
};

export function findingOfRun(
  { exitCode, cause, properties, facts }: Judgement,
  { source }: RunInfo,
): Omit<Finding, 'screen'> {
  const evidence = failureToExplain(properties)?.evidence[0];
  const exit = evidence && exitIn(evidence, facts.history);
  const location = source?.location ?? (exit && exitLocation(exit.node ?? 'a node', exit.output));
  const common = { name: `seed ${facts.plan.seed}`, location };
  if (exit !== undefined && cause === undefined) return { ...common, ...crashed, symptom: 'crash' };
  const observed = exitCode === 1 ? inconsistent : stuck;
  // The rule's consequence is more specific, but the run itself shows how severe the failure is.
  const ofRule = cause && ruleImpacts[cause.rule];
  return { ...common, ...(ofRule?.severity === observed.severity ? ofRule : observed), symptom: cause?.rule };
}
