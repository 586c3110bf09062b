/** Corrects the grouping of failures with their source lines. A line is partly a guess, so no grade depends on this. */
import { isSameLine } from '../../results/story/source-story.ts';
import { findingsOf, type SuiteFinding } from './findings.ts';
import { worstFirst, type Setting } from './severity.ts';

export function regroupedByLine(findings: readonly SuiteFinding[], setting: Setting): SuiteFinding[] {
  const distinct: SuiteFinding[] = [];
  for (const finding of findings.flatMap((each) => split(each, setting)).toSorted(worstFirst)) {
    const at = distinct.findIndex(({ evidence }) => isSameLine(evidence.location, finding.evidence.location));
    const same = distinct[at];
    if (same === undefined) distinct.push(finding);
    else distinct[at] = { ...same, others: [...same.others, finding.evidence, ...finding.others] };
  }
  return distinct;
}

/**
 * Two functions that violate the same rule have a bug each. That does not follow after a restart, which involves
 * `persist` too, nor from a timeout or a crash, whose line may be far from the cause.
 */
function split(finding: SuiteFinding, setting: Setting): readonly SuiteFinding[] {
  const { evidence, others } = finding;
  const [own, ...functions] = [evidence, ...others].map(
    ({ rule, testCase, location, hasRestarted, isTimeout, isCrash }) =>
      rule === evidence.rule && rule === testCase.rule && !(hasRestarted ?? isTimeout ?? isCrash)
        ? location?.function
        : undefined,
  );
  const other = functions.find((name) => name !== undefined && name !== own);
  if (own === undefined || other === undefined) return [finding];
  return [...Map.groupBy([evidence, ...others], ({ location }) => location?.function === other).values()]
    .flatMap((failures) => findingsOf(failures, setting))
    .flatMap((part) => split(part, setting));
}
