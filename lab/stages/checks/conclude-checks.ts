/** Turns the results of API checks or test cases into those of their stage: the verdict, its line and its screen. */
import { lacksFeature, type CheckResult } from '../../check/check-result.ts';
import { exitCodeOfVerdict } from '../../check/exit-code.ts';
import { comparisonRows } from '../../results/report/comparison.ts';
import {
  countBySection,
  untestedRow,
  type FailureScreen,
  type Row,
} from '../../results/report/failure-screen.ts';
import { countOf } from '../../support/count-of.ts';
import { withFindings, withScreen } from '../findings.ts';
import { outcomeOf, skippedChecks, type Finding, type StageCheck, type StageResult } from '../result.ts';
import { featureSkip, withNode, type StageContext } from '../stage.ts';
import type { Testbed } from '../testbed/testbed.ts';
import { compareResults, isAccepted, type CheckKind } from './check-kind.ts';
import { bySection, labelled, type ReportedCheck } from './reported-check.ts';

export interface RanChecks<Result> {
  readonly kind: CheckKind<Result>;
  readonly results: readonly Result[];
  readonly describe: (result: Result) => ReportedCheck;
  /** How many checks were selected. By default, those that have a result. */
  readonly selected?: number;
  /** The new failures by their cause, worst first. Without it, the first failure is explained, and the rest listed. */
  readonly findings?: readonly Finding[];
  /** What the stage has left out, besides whole checks. */
  readonly gaps?: readonly CheckResult<'skipped'>[];
  readonly isVirtual?: boolean;
  /** Replaces what the checks give, for example if the node could not be tested at all. */
  readonly verdict?: (Pick<StageCheck, 'screen' | 'failedTest'> & { readonly summary?: string }) | undefined;
}

/** Everything from which the reports are written. */
export interface ConcludedChecks extends Omit<StageResult, 'evidence'> {
  /** The checks without the gaps. */
  readonly reported: readonly ReportedCheck[];
  readonly noun: string;
  readonly notRun: number;
}

/** @param report the path of the page */
export function concludeChecks<Result extends CheckResult>(
  node: Pick<Testbed['node'], 'spec' | 'program'>,
  { expected }: Pick<StageContext, 'expected'>,
  {
    kind,
    results,
    describe,
    selected = results.length,
    gaps = [],
    isVirtual = false,
    ...ran
  }: RanChecks<Result>,
  report?: string,
): ConcludedChecks {
  const { noun } = kind;
  const hasFailure = results.some(({ outcome }) => outcome === 'failed');
  const reported = results.map((result): ReportedCheck => {
    const check = describe(result);
    if (check.outcome === 'failed') return { ...check, isExpected: isAccepted(kind, expected, result) };
    if (check.outcome !== 'skipped') return check;
    // The node has kept this check from running, and no failure decides the verdict instead.
    if (check.cause === 'earlier-failure' && !hasFailure)
      return { ...check, outcome: 'inconclusive', cause: 'node' };
    return lacksFeature(check) ? { ...check, ...featureSkip(node, check) } : check;
  });
  const comparison = expected && {
    ...compareResults(kind, expected, results),
    exitCode: exitCodeOfVerdict(reported),
  };
  const placed = (screen: FailureScreen): FailureScreen => withNode({ ...screen, report }, node);
  const amongOthers = (screen: FailureScreen): FailureScreen => {
    const advice = labelled(reported, 'advice').map(({ name, says }): Row => ['advice', `${name}: ${says}`]);
    const notes = [...(screen.notes ?? []), ...comparisonRows(comparison), ...advice];
    return placed({ ...screen, counts: countRows(reported), notes });
  };
  const findings = ran.findings?.map((finding) => ({ ...finding, screen: amongOthers(finding.screen) }));
  const failures = labelled(reported, 'failed');
  const [worst, ...rest] = findings ?? failures;
  const others = rest.map(({ name, screen }) => screen?.headline ?? name);
  const screen =
    worst === undefined
      ? (ran.verdict?.screen ?? undecidedScreen(reported, noun))
      : findings === undefined && worst.screen !== undefined
        ? { ...amongOthers(worst.screen), others }
        : undefined;
  const { failedTest, summary } = ran.verdict ?? {};
  const checks = withScreen([...reported, ...gaps], screen && placed(screen), worst?.name).map((check) =>
    check.screen === undefined ? check : { ...check, failedTest },
  );
  return {
    checks: withFindings(checks, findings ?? []),
    reported,
    noun,
    notRun: selected - results.length,
    summary:
      summary ??
      (worst === undefined
        ? summarize(checks, reported, noun, isVirtual)
        : `the ${noun} ${worst.name}${failures.length > 1 ? ` and ${failures.length - 1} more` : ''} failed`),
    comparison,
    report,
  };
}

function countRows(checks: readonly ReportedCheck[]): Row[] {
  const sections = bySection(checks.filter(({ outcome }) => outcome !== 'skipped')).map((section) => ({
    name: section.name,
    passed: labelled(section.checks, 'passed').length,
    total: section.checks.length,
  }));
  // Only the first reasons are named, and the user must not overlook what this machine cannot run.
  const skipped = skippedChecks({ checks }).toSorted(
    (a, b) => Number(b.cause === 'disk-faults') - Number(a.cause === 'disk-faults'),
  );
  return [
    ['passed', countBySection(sections), 'detail'],
    untestedRow('inconclusive', inconclusiveIn(checks)),
    untestedRow('skipped', skipped),
  ];
}

function inconclusiveIn(
  checks: readonly ReportedCheck[],
): Extract<ReportedCheck, { outcome: 'inconclusive' }>[] {
  return labelled(checks, 'inconclusive').filter((check) => check.outcome === 'inconclusive');
}

/** Shows an error of the lab, or else the check during which the node printed most that helps. */
function undecidedScreen(checks: readonly ReportedCheck[], noun: string): FailureScreen | undefined {
  const open = inconclusiveIn(checks);
  const shown =
    open.find(({ cause }) => cause === 'lab') ??
    open.find(({ screen }) => (screen?.exception ?? []).length > 0) ??
    open.find(({ screen }) => screen?.outputPath !== undefined) ??
    open[0];
  if (shown === undefined) return undefined;
  const { exception = [], location, outputPath, replay } = shown.screen ?? {};
  const screen = { exception, location, outputPath, replay, links: [] };
  if (shown.cause === 'lab')
    return {
      ...screen,
      verdict: 'error',
      headline: `The ${noun} ${shown.name} did not run: ${shown.reason}.`,
    };
  const [label, reasons] = untestedRow('inconclusive', open);
  const headline = `Nothing failed, but ${countOf(open.length, noun)} proved nothing.`;
  return { ...screen, verdict: 'undecided', headline, facts: [[label, reasons]] };
}

/** Returns the line of a stage without a new failure. */
function summarize(
  checks: readonly CheckResult[],
  reported: readonly ReportedCheck[],
  noun: string,
  isVirtual: boolean,
): string {
  if (outcomeOf({ checks }) === 'skipped') return skippedChecks({ checks })[0]?.reason ?? '';
  const open = labelled(reported, 'inconclusive').length;
  const advice = labelled(reported, 'advice');
  const advised = advice.filter(({ outcome }) => outcome === 'passed').length;
  const unmet = advice.length - advised;
  return [
    `${countOf(labelled(reported, 'passed').length, noun)} passed${isVirtual ? ' in virtual time' : ''}`,
    ...(open > 0 ? [`${open} proved nothing`] : []),
    ...(unmet > 0 ? [`${countOf(unmet, 'requirement')} of the step not met`] : []),
    ...(advised > 0 ? [`advice on ${advised} in the report`] : []),
  ].join(', ');
}
