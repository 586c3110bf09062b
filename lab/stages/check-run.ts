/** The last step of every run, real or simulated, new or stored: the verdict and the reports. */
import { join } from 'node:path';
import { reportedJudgement, withExpectedFailures } from '../check/expected/compare-run.ts';
import type { Run } from '../check/facts/facts.ts';
import { lateLines } from '../check/notes/late-lines.ts';
import { notesOn } from '../check/notes/notes.ts';
import type { PropertyResult } from '../check/property.ts';
import { describeSurvived } from '../check/survived.ts';
import { untestedIn } from '../check/untested.ts';
import type { Judgement } from '../check/verdict.ts';
import { describeReports, reportsOfRule } from '../conformance/report/bug-reports.ts';
import { severityRow } from '../conformance/report/describe-failure.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { headline } from '../results/report/headline.ts';
import { runOutput, withNodeOutput } from '../results/report/node-output.ts';
import { renderResults, type Results } from '../results/report/results.ts';
import { runFailure } from '../results/report/run-failure.ts';
import { testedOf, type RunInfo } from '../results/report/run-info.ts';
import { describeProxy } from '../results/report/skips.ts';
import { writeReports } from '../results/report/write-reports.ts';
import { judgeStored, type UnjudgedInfo } from '../results/run-store/stored-run.ts';
import type { Language } from '../results/story/text.ts';
import { LabError } from '../support/lab-error.ts';
import { countOf, type CheckResult, type StageResult } from './result.ts';
import { findingOfRun } from './run-finding.ts';
import { verdictOf, type Verdict } from './run-stages.ts';
import type { JunitFormat } from './stage-junit.ts';
import { writeCiReports } from './stage-reports.ts';
import type { StageContext } from './stage.ts';

export interface CheckedRun {
  /** The verdict with all failures, including the expected ones. */
  readonly whole: Judgement;
  /** The verdict without the expected failures. */
  readonly judgement: Judgement;
  readonly info: RunInfo;
  readonly results: Results;
}

type CheckContext = Pick<StageContext, 'expected' | 'logLine'>;

/**
 * Checks a run, and writes the reports into its folder.
 * @param known a verdict that the simulator has computed from the nodes' internal state
 */
export async function checkRun(
  run: Run,
  info: UnjudgedInfo,
  context: CheckContext = {},
  known?: Judgement,
): Promise<StageResult<CheckedRun>> {
  const { expected } = context;
  const beganMs = performance.now();
  const whole = withExpectedFailures(known ?? (await judgeStored(run, info.directory)), expected);
  const { exitCode, facts, cause } = reportedJudgement(whole);
  const durationsMs = { ...info.durationsMs, check: Math.round(performance.now() - beganMs) };
  // The report normally warns about a weak run, such as one with low throughput. The warnings are omitted
  // after a failure, which matters more. They are also omitted for the simulator, whose network and disks are
  // slow on purpose.
  const remarks = (exitCode === 0 || exitCode === 3) && info.cluster !== 'sim' ? notesOn(facts) : [];
  // Remove duplicates, because a stored run that is checked a second time already has these notes.
  const notes = [...new Set([...(info.notes ?? []), ...remarks].concat(lateLines(facts) ?? []))];
  const publicReports = cause && describeReports(reportsOfRule(cause.rule));
  const details = { durationsMs, notes, expectedFailures: expected?.file };
  return reportRun(whole, { ...info, ...details, ...(publicReports && { known: publicReports }) }, context);
}

/** Writes the reports of a checked run. If that fails, for example on a full disk, the verdict still stands. */
export async function reportRun(
  whole: Judgement,
  info: RunInfo,
  { logLine }: CheckContext,
): Promise<StageResult<CheckedRun>> {
  const stage = runResult(whole, info);
  try {
    await writeCiReports(info.directory, testedOf(info), ...runReport(stage));
    await writeReports(whole, info, stage.evidence.results);
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    logLine?.(`raft-lab: ${error.message}`);
  }
  return stage;
}

/** Returns the verdict and the format of a run's own `junit.xml` and `summary.md`. */
export function runReport(stage: StageResult<CheckedRun>): readonly [Verdict, JunitFormat] {
  const { judgement, results } = stage.evidence;
  const { run, verdict, seed, cluster, proxy, nodes, node, notes, durationsMs } = results;
  const endedEarly = judgement.verdict === 'fail' && !judgement.facts.phases.has('recover');
  const checks = stage.checks.map((check): CheckResult => {
    if (check.outcome === 'failed' && check.isExpected === true)
      return { ...check, name: `${check.name}/${check.rule ?? 'expected'}` };
    if (!endedEarly || check.outcome !== 'inconclusive' || check.cause === 'lab') return check;
    return { ...check, outcome: 'skipped', cause: 'earlier-failure', remedy: 'Fix the failure first.' };
  });
  const ms = durationsMs.start + durationsMs.run + durationsMs.check;
  const properties = {
    run,
    verdict,
    seed,
    cluster,
    ...(proxy && { proxy: describeProxy(proxy) }),
    nodes,
    node,
  };
  return [
    verdictOf([{ notes, ...stage, checks, ms, name: `seed ${seed}` }]),
    { suite: 'raft-lab', properties },
  ];
}

export function runResult(whole: Judgement, info: RunInfo): StageResult<CheckedRun> {
  const results = renderResults(whole, info);
  const judgement = reportedJudgement(whole);
  const { verdict, properties, skipped, comparison, facts } = judgement;
  const { seed, voters } = facts.plan;
  const accepted = (comparison?.expected ?? []).map(({ property: name = '', rule, seen }): CheckResult => {
    const isStall = whole.properties.some((each) => each.name === name && each.concern === 'liveness');
    return {
      name,
      outcome: 'failed',
      concern: isStall ? 'liveness' : 'safety',
      rule,
      seen,
      isExpected: true,
    };
  });
  const checks = [
    ...properties.map(checkOfProperty),
    ...accepted,
    ...skipped.map((skip): CheckResult => ({ ...skip, outcome: 'skipped', cause: 'no-evidence' })),
  ];
  const evidence = { whole, judgement, info, results };
  if (verdict !== 'pass') {
    const screen = runScreen(judgement, info);
    const summary = verdict === 'fail' ? `the run with seed ${seed} failed` : screen.headline;
    const findings = verdict === 'fail' ? [{ ...findingOfRun(judgement, info), screen }] : [];
    return { checks, summary, screen, findings, comparison, seed, evidence };
  }
  const faults = facts.steps.filter(({ last }) => last.value.stage === 'over').length;
  return {
    checks,
    summary: `${countOf(results.operations.ok, 'operation')} on ${voters.length} nodes under ${countOf(faults, 'fault')}`,
    notes: [`The cluster survived ${describeSurvived(results.survived)}.`, ...(info.notes ?? [])],
    untested: {
      topics: untestedIn(facts, results.survived).map(({ en }) => en),
      additions: info.additions ?? [],
    },
    comparison,
    evidence,
  };
}

export function checkOfProperty({ name, verdict, concern, evidence }: PropertyResult): CheckResult {
  if (verdict === 'pass') return { name, outcome: 'passed' };
  const seen = evidence[0]?.summary ?? verdict;
  if (verdict === 'fail' && (concern === 'safety' || concern === 'liveness'))
    return {
      name,
      outcome: 'failed',
      concern,
      seen,
      details: evidence.flatMap(({ summary, details = [] }) => [
        summary,
        ...details.map((line) => `  ${line}`),
      ]),
    };
  const otherCause = evidence.some(({ overloaded }) => overloaded === true) ? 'overload' : 'node';
  const cause = verdict === 'fail' && concern === 'lab' ? 'lab' : otherCause;
  return { name, outcome: 'inconclusive', cause, reason: seen };
}

/** Explains a run that did not pass. */
export function runScreen(judgement: Judgement, info: RunInfo): FailureScreen {
  const { verdict, properties } = judgement;
  const language = terminalLanguage();
  const failure = verdict === 'fail' ? runFailure(judgement, info, language) : undefined;
  if (failure !== undefined)
    return { ...failure, facts: [...(failure.facts ?? []), severityRow(findingOfRun(judgement, info))] };
  const open = properties.filter((property) => property.verdict !== 'pass');
  const screen: FailureScreen = {
    verdict: verdict === 'error' ? 'error' : 'undecided',
    headline: headline(judgement)[language],
    node: testedOf(info),
    facts: open.map(({ name, evidence }) => ['reason', `${name}: ${evidence[0]?.summary ?? 'inconclusive'}`]),
    notes: (info.notes ?? []).map((note) => ['note', note]),
    replay: info.replay,
    report: join(info.directory, 'report.html'),
    links: [],
  };
  return withNodeOutput(screen, runOutput(judgement, info));
}

export function terminalLanguage(): Language {
  return process.env.RAFT_LAB_LANG?.startsWith('zh') === true ? 'zh' : 'en';
}
