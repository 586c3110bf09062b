/** Corrects the grouping of failures with their source lines. A line is partly a guess, so no grade depends on this. */
import { isSameLine } from '../../results/story/source-story.ts';
import { findingsOf, type SuiteFinding } from './findings.ts';
import { worstFirst, type Setting } from './severity.ts';
import type { FailedResult } from './test-result.ts';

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

/** A restart also involves `persist`, and the line of a timeout or a crash may be far from its cause. */
function functionOf({
  rule,
  testCase,
  location,
  hasRestarted,
  isTimeout,
  isCrash,
}: FailedResult): string | undefined {
  return rule === testCase.rule && (hasRestarted ?? isTimeout ?? isCrash) === undefined
    ? location?.function
    : undefined;
}

/**
 * Two functions that violate the same rule have a bug each. A wrongly installed snapshot is a bug of its own. So is a
 * vote for an outdated log, unless a snapshot is involved: had the voter lost entries, its line would be the one that
 * removed them.
 */
function split(finding: SuiteFinding, setting: Setting): readonly SuiteFinding[] {
  const { evidence, others } = finding;
  const own = functionOf(evidence);
  const other = others
    .filter(
      ({ rule, testCase }) =>
        rule === evidence.rule ||
        rule === 'installs-news' ||
        (rule === 'votes-for-newer-logs' && !testCase.needs),
    )
    .map(functionOf)
    .find((name) => name !== undefined && name !== own);
  if (own === undefined || other === undefined) return [finding];
  return [...Map.groupBy([evidence, ...others], ({ location }) => location?.function === other).values()]
    .flatMap((failures) => findingsOf(failures, setting))
    .flatMap((part) => split(part, setting));
}
