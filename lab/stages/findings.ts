/** Combines the findings of several stages into one list. */
import { groupFailures } from '../check/rules/group-failures.ts';
import type { RaftRuleName } from '../check/rules/rules.ts';
import { listedFinding, type FailureScreen, type ListedFinding } from '../results/report/failure-screen.ts';
import type { Finding, StageResult } from './result.ts';

/** Returns the counterexamples and then the other findings, each worst first. */
export function distinctFindings(
  stages: readonly (Pick<StageResult, 'findings'> & { readonly name: string })[],
): Finding[] {
  const all = stages.flatMap(({ name: stage, findings = [] }) =>
    findings.map((each) => ({ ...each, stage })),
  );
  // The replay of a saved failure adds nothing if a later stage has run the same test case.
  const unrepeated = all.filter(
    ({ name }, at) => !all.slice(at + 1).some(({ cases }) => cases?.includes(name)),
  );
  const rank = ({ isCounterexample }: Finding): number => (isCounterexample === true ? 0 : 1);
  return groupFailures(unrepeated)
    .map((group) => {
      const first = group.find((each) => rank(each) === 0) ?? group[0];
      return { ...first, related: group.filter((each) => each !== first) };
    })
    .toSorted((a, b) => rank(a) - rank(b));
}

export function describeRelated({ stage = '', name, screen }: Finding): string {
  return `${stage} (${name}): ${screen.headline}`;
}

/** Returns the finding's screen, with the same failure in other stages. */
export function screenOf({ screen, related = [] }: Finding): FailureScreen {
  return { ...screen, others: [...related.map(describeRelated), ...(screen.others ?? [])] };
}

function listed(finding: Finding): ListedFinding {
  return listedFinding(finding.name, finding, finding.screen);
}

/** Lists the findings on a screen, in place of the counts of one stage. */
export function withFindings(screen: FailureScreen, findings: readonly Finding[]): FailureScreen {
  return findings.length === 0 ? screen : { ...screen, bugs: findings.map(listed), counts: [] };
}

/** Shows the worst finding in full, and lists the others. */
export function screenOfAll([worst, ...rest]: readonly Finding[]): FailureScreen | undefined {
  return worst && withFindings(screenOf(worst), rest);
}

/** Returns the rules that the search goes on past, because an earlier stage has shown their violation to be harmless. */
export function harmlessRules({ findings = [] }: Pick<StageResult, 'findings'>): RaftRuleName[] {
  const rules = findings.flatMap(({ harmlessRule }) => harmlessRule ?? []);
  // A second vote is reported under the other rule if the node has restarted since the first.
  return rules.includes('one-vote-a-term') ? [...rules, 'votes-remembered'] : rules;
}

/** Explains the failure of a run by that of another. */
export function withScreenOf<Evidence>(
  result: StageResult<Evidence>,
  { screen, findings: [shown] = [] }: StageResult,
): StageResult<Evidence> {
  if (screen === undefined) return result;
  const findings = (result.findings ?? []).map((finding, at) =>
    at === 0 ? { ...finding, screen, provenRule: shown?.provenRule } : finding,
  );
  return { ...result, screen, findings };
}
