/** The last step of every run, real or simulated, new or stored: the verdict and the reports. */
import { reportedJudgement, withExpectedFailures } from '../check/expected/compare-run.ts';
import type { Run } from '../check/facts/facts.ts';
import { lateLines } from '../check/notes/late-lines.ts';
import { notesOn } from '../check/notes/notes.ts';
import type { Judgement } from '../check/verdict.ts';
import { describeReports, reportsOfRule } from '../check/rules/bug-reports.ts';
import { testedOf, totalMs, type RunInfo } from '../results/report/run-info.ts';
import { describeProxy } from '../results/report/skips.ts';
import { writeReports } from '../results/report/write-reports.ts';
import { judgeStored, type UnjudgedInfo } from '../results/run-store/stored-run.ts';
import { LabError } from '../support/lab-error.ts';
import { asOneCheck } from './findings.ts';
import type { CheckedRun, StageCheck, StageResult } from './result.ts';
import { runResult } from './run-result.ts';
import { verdictOf, type VerifyOutcome } from './run-stages.ts';
import { otherFailureNote } from './shrink/failure-kind.ts';
import type { JunitFormat } from './stage-junit.ts';
import { writeCiReports } from './stage-reports.ts';
import type { StageContext } from './stage.ts';

type CheckContext = Pick<StageContext, 'expected' | 'logLine'>;

/**
 * Checks a run, and writes the reports into its folder.
 * @param known a verdict that the simulator has computed from the nodes' internal state
 * @param saveReproducer is called if the run has failed, and returns the command that replays the file
 */
export async function checkRun(
  run: Run,
  info: UnjudgedInfo,
  context: CheckContext = {},
  known?: Judgement,
  saveReproducer?: () => Promise<string>,
): Promise<StageResult<CheckedRun>> {
  const { expected } = context;
  const beganMs = performance.now();
  const whole = withExpectedFailures(known ?? (await judgeStored(run, info.directory)), expected);
  const { verdict, exitCode, facts, cause } = reportedJudgement(whole);
  const durationsMs = { ...info.durationsMs, check: Math.round(performance.now() - beganMs) };
  // The report normally warns about a weak run, such as one with low throughput. The warnings are omitted
  // after a failure, which matters more. They are also omitted for the simulator, whose network and disks are
  // slow on purpose.
  const remarks = (exitCode === 0 || exitCode === 3) && info.cluster !== 'sim' ? notesOn(facts) : [];
  // Remove duplicates, because a stored run that is checked a second time already has these notes.
  const all = [otherFailureNote(whole), ...(info.notes ?? []), ...remarks, lateLines(facts)];
  const notes = [...new Set(all.filter((note) => note !== undefined))];
  const publicReports = cause && describeReports(reportsOfRule(cause.rule));
  const saved = verdict === 'fail' ? await saveReproducer?.().catch(warnIn(context)) : undefined;
  const firstReproducer = saved ?? info.firstReproducer;
  const details = { durationsMs, notes, firstReproducer, expectedFailures: expected?.file };
  return reportRun(whole, { ...info, ...details, ...(publicReports && { known: publicReports }) }, context);
}

/** Writes the reports of a checked run. If that fails, for example on a full disk, the verdict still stands. */
export async function reportRun(
  whole: Judgement,
  info: RunInfo,
  context: CheckContext,
): Promise<StageResult<CheckedRun>> {
  const stage = runResult(whole, info);
  try {
    await writeCiReports(info.directory, testedOf(info), ...runReport(stage));
    await writeReports(whole, info, stage.evidence.results);
  } catch (error) {
    warnIn(context)(error);
  }
  return stage;
}

function warnIn({ logLine }: CheckContext): (error: unknown) => undefined {
  return (error) => {
    if (!(error instanceof LabError)) throw error;
    logLine?.(`raft-lab: ${error.message}`);
  };
}

/** Returns the verdict and the format of a run's own `junit.xml` and `summary.md`. */
export function runReport(stage: StageResult<CheckedRun>): readonly [VerifyOutcome, JunitFormat] {
  const { judgement, results } = stage.evidence;
  const { run, verdict, seed, cluster, proxy, nodes, node, notes, durationsMs } = results;
  const endedEarly = judgement.verdict === 'fail' && !judgement.facts.phases.has('recover');
  const checks = stage.checks.map((check): StageCheck => {
    if (check.outcome === 'failed' && check.isExpected === true)
      return { ...check, name: `${check.name}/${check.evidence[0]?.harm ?? check.rule ?? 'expected'}` };
    if (!endedEarly || check.outcome !== 'inconclusive' || check.cause === 'lab') return check;
    return { ...check, outcome: 'skipped', cause: 'earlier-failure', remedy: 'Fix the failure first.' };
  });
  // The runs of all scenario files have the same properties, so only this test tells a CI system which one failed.
  const [scenario, ...others] = judgement.facts.plan.scenarios ?? [];
  if (scenario !== undefined && others.length === 0)
    checks.push({ ...asOneCheck(`scenario/${scenario.name}`, checks), findings: [] });
  const ms = totalMs(durationsMs);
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
    { ...verdictOf([{ notes, ...stage, checks, ms, name: `seed ${seed}` }]), headline: results.headline },
    { suite: 'raft-lab', properties },
  ];
}
