/** Combines the findings of several stages into one list of distinct bugs. */
import { mayCause } from '../conformance/runner/findings.ts';
import { severityLabels, worstFirst } from '../conformance/runner/severity.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import { describeLocation, isSameLine } from '../results/story/source-story.ts';
import type { Finding, StageResult } from './result.ts';

export type StageFinding = Finding & { readonly stage: string };

export interface DistinctFinding extends StageFinding {
  /** The findings of other stages that this bug probably explains. */
  readonly related: readonly StageFinding[];
}

/** Returns the findings worst first, and those of one severity in the order of the stages. */
export function distinctFindings(
  stages: readonly (Pick<StageResult, 'findings'> & { readonly name: string })[],
): DistinctFinding[] {
  const all = stages.flatMap(({ name: stage, findings = [] }) =>
    findings.map((each) => ({ ...each, stage })),
  );
  // The replay of a saved failure adds nothing if a later stage has run the same test case.
  const unrepeated = all.filter(
    ({ name }, at) => !all.slice(at + 1).some(({ cases }) => cases?.includes(name)),
  );
  const distinct: (StageFinding & { readonly related: StageFinding[] })[] = [];
  for (const finding of unrepeated.toSorted(worstFirst)) {
    const cause = distinct.find((known) => known.stage !== finding.stage && explains(known, finding));
    if (cause === undefined) distinct.push({ ...finding, related: [] });
    else cause.related.push(finding);
  }
  return distinct;
}

/** @param known is at least as severe as `other` */
function explains(known: Finding, { symptom, severity, location }: Finding): boolean {
  if (isSameLine(location, known.location)) return true;
  // Nothing tells a failure without a rule or a line from a known bug.
  if (symptom === undefined) return location === undefined;
  if (known.symptom === undefined || severity === 'harmless') return false;
  // A panic at a line of its own is usually a race. The course's tests name only the innermost line of one.
  if (symptom === 'crash' && location !== undefined) return isSameLine(location, known.location?.helper);
  return mayCause(known.symptom, symptom);
}

/** Returns the finding's screen, with the failures of other stages that it explains. */
export function screenOf({ screen, related }: DistinctFinding): FailureScreen {
  const notes = related.map(({ stage, name, location }): Row => {
    const where = location === undefined ? '' : ` at ${describeLocation(location)}`;
    return ['also', `${stage} (${name}) failed${where}, probably from the same bug`];
  });
  return { ...screen, notes: [...notes, ...(screen.notes ?? [])] };
}

/** Shows the worst finding in full, and lists the others in place of the counts of one stage. */
export function screenOfAll([worst, ...rest]: readonly DistinctFinding[]): FailureScreen | undefined {
  const bugs = rest.map((finding) => ({
    severity: severityLabels[finding.severity],
    consequence: finding.consequence,
    headline: finding.screen.headline,
    location: finding.location,
    name: finding.name,
    replay: finding.screen.replay,
  }));
  return worst && { ...screenOf(worst), ...(bugs.length > 0 && { bugs, counts: [] }) };
}
