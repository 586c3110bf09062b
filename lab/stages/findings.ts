/** Derives the findings and the screen of a stage from its checks, and combines the findings of several stages. */
import { exitCodeOfChecks } from '../check/exit-code.ts';
import { groupFailures } from '../check/rules/group-failures.ts';
import { severityLabels } from '../check/rules/impacts.ts';
import type { RaftRuleName } from '../check/rules/rules.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import type { Checks, Finding, StageCheck } from './result.ts';

/** Returns the findings of a stage, worst first. */
export function findingsIn({ checks }: Checks): Finding[] {
  return checks.flatMap(({ findings = [] }) => findings).toSorted((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
}

/** Explains a stage: by its worst finding, with a list of the others, or else by its worst check that has a screen. */
export function screenOf(stage: Checks): FailureScreen | undefined {
  const [worst, ...rest] = findingsIn(stage);
  return worst === undefined ? explainedCheck(stage)?.screen : listing(worst.screen, rest);
}

/** Returns the name of the failed test that the stage's screen explains. */
export function failedName(stage: Checks): string | undefined {
  const failures = stage.checks.filter((check) => check.outcome === 'failed' && check.isExpected !== true);
  const explained = explainedCheck(stage);
  const check = failures.find((each) => each === explained) ?? failures[0];
  return check?.failedTest ?? check?.name;
}

function explainedCheck(stage: Checks): StageCheck | undefined {
  const [worst] = findingsIn(stage);
  if (worst !== undefined) return stage.checks.find(({ findings }) => findings?.includes(worst));
  return decidingCheck(stage.checks.filter(({ screen }) => screen !== undefined));
}

/** Returns the first check that gives the exit code of all, and prefers one that has run. */
function decidingCheck(checks: readonly StageCheck[]): StageCheck | undefined {
  const exitCode = exitCodeOfChecks(checks);
  const candidates = checks.filter((check) => exitCodeOfChecks([check]) === exitCode);
  return candidates.find(({ outcome }) => outcome !== 'skipped') ?? candidates[0];
}

/** Returns the check that decides the outcome of all `checks`, under another name, and with the explanations of all. */
export function asOneCheck(name: string, checks: readonly StageCheck[]): StageCheck {
  const deciding = decidingCheck(checks);
  if (deciding === undefined) {
    const remedy = 'Select an API check, a plan, or a test case that can fail a node.';
    return { name, outcome: 'skipped', cause: 'machine', reason: 'nothing is selected', remedy };
  }
  const stage = { checks };
  const { screen } = explainedCheck(stage) ?? {};
  return { ...deciding, name, findings: findingsIn(stage), screen, failedTest: failedName(stage) };
}

/**
 * Gives each finding to the first failed check of its name.
 * @param findings worst first
 */
export function withFindings(checks: readonly StageCheck[], findings: readonly Finding[]): StageCheck[] {
  const ranked = findings.map((finding, rank) => ({ ...finding, rank }));
  const byCheck = Map.groupBy(ranked, ({ name }) =>
    checks.find((check) => check.name === name && check.outcome === 'failed'),
  );
  return checks.map((check) => ({ ...check, findings: byCheck.get(check) }));
}

/**
 * Gives the screen to one check, and drops any other.
 * @param name by default, that of the check that decides the outcome
 */
export function withScreen(
  checks: readonly StageCheck[],
  screen: FailureScreen | undefined,
  name?: string,
): StageCheck[] {
  const explained = checks.find((check) => check.name === name) ?? decidingCheck(checks);
  return checks.map((check) => ({ ...check, screen: check === explained ? screen : undefined }));
}

/** Replaces the findings of a failed run, which are all with the property that its screen explains. */
export function withRunFindings<Result extends Checks>(run: Result, findings: readonly Finding[]): Result {
  const explained = explainedCheck(run);
  return {
    ...run,
    checks: run.checks.map((check) => (check === explained ? { ...check, findings } : check)),
  };
}

/** Explains the failure of a run by that of another. */
export function withScreenOf<Result extends Checks>(run: Result, other: Checks): Result {
  const [[own, ...rest], [shown]] = [findingsIn(run), findingsIn(other)];
  if (own === undefined || shown === undefined) return run;
  return withRunFindings(run, [{ ...own, screen: shown.screen, provenRule: shown.provenRule }, ...rest]);
}

/** Returns the counterexamples and then the other findings, each worst first. */
export function distinctFindings(stages: readonly (Checks & { readonly name: string })[]): Finding[] {
  const all = stages.flatMap((stage) => findingsIn(stage).map((each) => ({ ...each, stage: stage.name })));
  // The replay of a saved failure adds nothing if a later stage has run the same test case.
  const unrepeated = all.filter(
    ({ name }, at) => !all.slice(at + 1).some(({ cases }) => cases?.includes(name)),
  );
  const order = ({ isCounterexample }: Finding): number => (isCounterexample === true ? 0 : 1);
  return groupFailures(unrepeated)
    .map((group) => {
      const first = group.find((each) => order(each) === 0) ?? group[0];
      return { ...first, related: group.filter((each) => each !== first) };
    })
    .toSorted((a, b) => order(a) - order(b));
}

export function describeRelated({ stage = '', name, screen }: Finding): string {
  return `${stage} (${name}): ${screen.headline}`;
}

/** Returns the finding's screen, with the same failure in other stages. */
export function screenOfFinding({ screen, related = [] }: Finding): FailureScreen {
  return { ...screen, others: [...related.map(describeRelated), ...(screen.others ?? [])] };
}

/** Explains several stages by the one that decides their exit code. The other findings replace its counts. */
export function screenOfAll(deciding: Checks, findings: readonly Finding[]): FailureScreen | undefined {
  const [worst, ...rest] = findings;
  const [screen, others] =
    worst !== undefined && findingsIn(deciding).length > 0
      ? [screenOfFinding(worst), rest]
      : [screenOf(deciding), findings];
  return screen && others.length > 0 ? { ...listing(screen, others), counts: [] } : screen;
}

function listing(screen: FailureScreen, findings: readonly Finding[]): FailureScreen {
  const bugs = findings.map(({ name, severity, consequence, location, screen: { headline, replay } }) => {
    return { name, headline, severity: severityLabels[severity], consequence, location, replay };
  });
  return bugs.length === 0 ? screen : { ...screen, bugs };
}

/** Returns the rules that the search goes on past, because an earlier stage has shown their violation to be harmless. */
export function harmlessRules(findings: readonly Finding[]): RaftRuleName[] {
  const rules = findings.flatMap(({ harmlessRule }) => harmlessRule ?? []);
  // A second vote is reported under the other rule if the node has restarted since the first.
  return rules.includes('one-vote-a-term') ? [...rules, 'votes-remembered'] : rules;
}
