/** The stage `api`: the checks of `raft-lab doctor`. */
import { catalogue } from '../../conformance/api/catalogue.ts';
import { apiFailure, checksOfSystems, exitCodeOf, type CheckFinding } from '../../conformance/api/doctor.ts';
import { drillLeaderMs } from '../../grade/drill/drill.ts';
import { examineApi } from '../../grade/work/examine-contract.ts';
import { describeOverload } from '../../grade/work/overload.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import {
  countOf,
  inconclusiveStage,
  type ShowProgress,
  type StageContext,
  type StageResult,
} from './stage.ts';

export async function runApiStage(context: StageContext, showProgress: ShowProgress): Promise<StageResult> {
  const checks = context.choice.adapter === undefined ? catalogue : checksOfSystems;
  const onFinding = ({ length }: readonly CheckFinding[]): void =>
    showProgress(`${length} of ${checks.length} checks; now ${checks[length]?.name ?? 'done'}`);
  const examination = {
    factor: 1,
    checks,
    stopsAtFailure: true,
    onFinding,
    ...(context.isCoursework && { leaderMs: drillLeaderMs }),
  };
  const examined = await examineApi(await context.node(), examination, context.signal);
  if (examined === undefined || examined === 'overloaded')
    return inconclusiveStage({
      verdict: 'undecided',
      headline: describeOverload('an API check ran out of time'),
      links: [],
    });
  const { findings } = examined;
  const exitCode = exitCodeOf(findings);
  const failed = findings.find(({ outcome }) => outcome === 'fail')?.check;
  const screen = apiScreen(findings, `${context.command} --stage api`);
  if (failed !== undefined)
    return {
      outcome: 'failed',
      exitCode,
      summary: `the check ${failed} failed`,
      failed,
      screen,
      notTested: [],
    };
  const skipped = findings.filter((finding) => finding.outcome === 'not-tried');
  if (exitCode !== 0) {
    const cause = skipped.find(({ cause }) => cause === 'lab' || cause === 'earlier-failure') ?? skipped[0];
    const headline = `The API check ${cause?.check} did not run: ${cause?.reason}.`;
    return inconclusiveStage(
      { verdict: exitCode === 4 ? 'error' : 'undecided', headline, links: [] },
      exitCode,
    );
  }
  return {
    outcome: 'passed',
    exitCode,
    summary: `${countOf(findings.length - skipped.length, 'check')} passed`,
    notTested: skipped.map(({ check, reason, remedy }) => ({ what: check, reason, remedy })),
  };
}

/** Describes the failed API check. A node without a leader, such as a new starter, also gets its next step. */
export function apiScreen(findings: readonly CheckFinding[], command: string): FailureScreen | undefined {
  const screen = apiFailure(findings, command);
  const failed = findings.find((finding) => finding.outcome === 'fail');
  if (screen === undefined || failed?.check !== 'one-leader') return screen;
  const next = 'Your nodes start. Next, elect one leader (Raft §5.2, and lab 1 of the course).';
  return {
    ...screen,
    headline: `${failed.check}: the nodes did not agree on a leader`,
    facts: [['seen', failed.seen], ...(screen.facts ?? []), ['next', next]],
  };
}
