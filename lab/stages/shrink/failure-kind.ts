/** Decides whether two runs have the same kind of failure, since a node may have several bugs. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import { failureToExplain } from '../../explain/story/build-story.ts';
import { savedKindOf } from '../../formats/plan/scenario/shrunk.ts';

/** Which of these reports a stall depends only on when it happens. */
const progressProperties = ['available', 'recovers', 'converges', 'every-voter-counts', 'status-promises'];

function kindOf({ name, concern, evidence: [first] }: PropertyResult): string {
  if (concern === 'liveness' && progressProperties.includes(name)) return 'no progress';
  // The rule behind a linearizability violation is only a diagnosis.
  const detail = isLinearizability(name) ? first?.harm : first?.rule;
  return detail === undefined ? name : `${name}/${detail}`;
}

/** A stale read may be a lost write that was overwritten before the lab could prove it, so a proof is the same failure. */
function isOfKind(property: PropertyResult, kind: string): boolean {
  const own = kindOf(property);
  return own === kind || own.replace(/\/lost-write$/, '/stale-read') === kind;
}

/** Returns the kind of the failure that the run's report explains. */
export function failureKind(judgement: Judgement): string | undefined {
  const { verdict, properties } = reportedJudgement(judgement);
  const failed = verdict === 'fail' ? failureToExplain(properties) : undefined;
  return failed && kindOf(failed);
}

/** Whether the failure that the run's report explains is of this kind. */
export function explainsKind(judgement: Judgement, kind: string | undefined): boolean {
  const { verdict, properties } = reportedJudgement(judgement);
  const failed = verdict === 'fail' ? failureToExplain(properties) : undefined;
  return failed === undefined || kind === undefined ? failed === kind : isOfKind(failed, kind);
}

/** Returns a text that two failed runs share unless their evidence tells them apart. */
export function findingKey(properties: readonly PropertyResult[]): string {
  const failed = failureToExplain(properties);
  return failed === undefined ? '' : `${kindOf(failed)}: ${failed.evidence[0]?.signature}`;
}

export function hasFailure(judgement: Judgement, kind: string): boolean {
  const { verdict, properties, facts } = reportedJudgement(judgement);
  // Nodes that do not even start say nothing about a scenario.
  if (verdict !== 'fail' || !facts.phases.has('faults')) return false;
  return properties.some((property) => property.outcome === 'failed' && isOfKind(property, kind));
}

/** Returns the text of a saved scenario, whose first line says how it fails. */
export function withKind(header: string, kind: string, text: string): string {
  return `${header}: ${kind}\n${text}`;
}

/** Returns a note if a saved scenario has failed, but without the failure that it was saved for. */
export function otherFailureNote(judgement: Judgement): string | undefined {
  const [saved, found] = [savedKindOf(judgement.facts.plan), failureKind(judgement)];
  if (saved === undefined || found === undefined || hasFailure(judgement, saved)) return undefined;
  return `This is another failure (${found}) than the scenario was saved for (${saved}).`;
}
