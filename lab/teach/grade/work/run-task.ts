/**
 * Runs a test on a built submission, and keeps what its page links to. Only the files of a test that did not pass
 * stay.
 */
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { requireFakePeers } from '../../../conformance/stages/run-cases.ts';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import { SimulationError } from '../../../sim/simulator/simulation-error.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { screenOf } from '../../../stages/findings.ts';
import type { StageResult } from '../../../stages/result.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import type { RulesTest, StageTest } from '../rubric-tests/rubric-test.ts';
import { runTest } from '../rubric-tests/run-test.ts';
import { widenedPlan, type Widening } from './calibration.ts';
import { saveViews } from './case-views.ts';
import { withoutScenarios } from './counterexample-outcome.ts';
import { gradedTestbed, notSimulable, type GradedTestbed } from './graded-testbed.ts';
import { asOneFailure, type JobCheck, type JobOutcome } from './job-outcome.ts';
import { worstFindings } from './judge-item.ts';
import { withoutSearch } from './search-outcome.ts';
import { casesFolder } from './stored-check.ts';
import { buildLogOf, type Task, type TaskFolders } from './task.ts';

type TaskOf<Kind extends Task['kind']> = Extract<Task, { kind: Kind }>;

export async function runTask(
  node: BuiltNode,
  task: TaskOf<StageTest['kind']>,
  { copy, outputs }: TaskFolders,
  widening: Widening,
  control: Pick<StageContext, 'signal' | 'onProgress'>,
): Promise<JobOutcome> {
  await using cleanup = new AsyncDisposableStack();
  const testbed = await gradedTestbed(cleanup, node, task, copy);
  const { whyRealTime } = testbed;
  const clock = whyRealTime === undefined ? {} : { whyRealTime };
  const context = {
    out: join(outputs, dirname(buildLogOf(task.submission.id))),
    ...control,
    limitFactor: widening.factor,
  };
  switch (task.kind) {
    case 'contract': {
      const { stage, outcome } = await runTest(testbed, context, task, { name: 'api' });
      await removeIfPassed(stage, join(context.out, 'api'));
      return withChecks(outcome, (check) =>
        check.outcome === 'pass'
          ? check
          : { ...check, replayFlags: replayFlagsOf(testbed, task, check.check) },
      );
    }
    case 'rules': {
      const flagsOf = (name: string, isSimulated: boolean): string =>
        replayFlagsOf(testbed, task, name, isSimulated);
      return { ...(await gradeCases(testbed, context, task, flagsOf)), ...clock };
    }
    case 'counterexamples':
      return await gradeScenarios(testbed, { ...context, stopsAtFailure: false }, task);
    case 'aimed':
      return (await runTest(testbed, context, task, { name: 'aimed' })).outcome;
    case 'search':
      return await gradeSearch(testbed, { ...context, out: outputs }, task);
    case 'plan':
      return { ...(await gradePlan(testbed, { ...context, out: outputs }, task, widening)), ...clock };
  }
}

/** A replay selects the check as the rubric did, and runs on the clock that decided it. */
function replayFlagsOf(
  { isVirtualInReplay }: GradedTestbed,
  { steps, cluster }: TaskOf<'contract' | 'rules'>,
  name: string,
  isSimulated = false,
): string {
  const selecting = steps?.[name] === undefined ? `--only ${name}` : `--step ${steps[name]}`;
  // The command for a class in containers names its cluster, unless these flags do.
  if (isSimulated && cluster === 'docker') return `${selecting} --cluster auto`;
  return isVirtualInReplay && !isSimulated && cluster === 'process'
    ? `${selecting} --cluster process`
    : selecting;
}

function withChecks(outcome: JobOutcome, change: (check: JobCheck) => JobCheck): JobOutcome {
  return outcome.verdict === 'examined' ? { ...outcome, checks: outcome.checks.map(change) } : outcome;
}

async function removeIfPassed(stage: StageResult, path: string): Promise<void> {
  if (screenOf(stage) === undefined) await rm(path, { recursive: true, force: true });
}

/** A node can stop the simulator, for example with an endless loop. That must not end its grading. */
function ifNotSimulable(instead: (reason: string) => JobOutcome | Promise<JobOutcome>) {
  return (error: unknown): JobOutcome | Promise<JobOutcome> => {
    if (error instanceof SimulationError) return instead(notSimulable(error));
    throw error;
  };
}

/** @param flagsOf returns the flags of `verify` that repeat a test case */
export function gradeCases(
  testbed: SimTestbed,
  context: StageContext,
  test: RulesTest,
  flagsOf: (name: string, isSimulated: boolean) => string,
): Promise<JobOutcome> {
  const runOn = async (hosts: SimTestbed): Promise<JobOutcome> => {
    const options = { name: 'conformance', folder: casesFolder };
    const { stage, outcome, evidence } = await runTest(hosts, context, test, options);
    if (evidence?.cases === undefined) return outcome;
    const { run } = evidence.cases.evidence;
    // Only simulated course code is not asked beforehand whether it can have fake peers.
    if (hosts.noFakePeers === undefined && simulatorIn(hosts)?.replacesCluster !== true)
      requireFakePeers(run);
    // A retry runs only some of the test cases, and must not remove the output of the others.
    await removeIfPassed(stage, join(context.out, casesFolder, 'rules.html'));
    const views = await saveViews(run.results, context);
    const unmet = stage.checks.filter((each) => each.outcome === 'failed' || each.outcome === 'inconclusive');
    return withChecks(outcome, (stored) => {
      const { check } = stored;
      if (!unmet.some(({ name }) => name === check)) return stored;
      return { ...stored, view: views.get(check), replayFlags: flagsOf(check, run.simulated.has(check)) };
    });
  };
  return runOn(testbed).catch(
    ifNotSimulable(async (reason) => ({
      ...(await runOn({ ...testbed, virtual: { reason, remedy: '' } })),
      whyRealTime: reason,
    })),
  );
}

export function gradeScenarios(
  testbed: SimTestbed,
  context: StageContext,
  test: Extract<StageTest, { kind: 'counterexamples' }>,
): Promise<JobOutcome> {
  return runTest(testbed, context, test, { name: 'scenarios' }).then(
    ({ outcome }) => outcome,
    ifNotSimulable((reason) => withoutScenarios(test.tests, reason)),
  );
}

async function gradeSearch(
  testbed: SimTestbed,
  context: StageContext,
  task: TaskOf<'search'>,
): Promise<JobOutcome> {
  const { run, replay } = task;
  const folder = join(context.out, run);
  await rm(folder, { recursive: true, force: true });
  return runTest(testbed, context, task, {
    name: 'search',
    search: {
      folder,
      replay,
      shrink: false,
      // All seeds run even after a failure, which could otherwise hide a worse one and raise the grade.
      kindOf: (failed) => JSON.stringify(asOneFailure(worstFindings(failed))),
    },
  }).then(
    ({ outcome }) => (outcome.verdict === 'fail' ? { ...outcome, run, replay } : outcome),
    ifNotSimulable((reason) => withoutSearch(testbed, reason)),
  );
}

async function gradePlan(
  testbed: SimTestbed,
  context: StageContext,
  task: TaskOf<'plan'>,
  widening: Widening,
): Promise<JobOutcome> {
  const run = { realPlan: widenedPlan(task.plan, widening), fixed: { runId: task.run, replay: task.replay } };
  // A grade depends on all properties that the run violates.
  const toTheEnd = { ...context, stopsAtFailure: false };
  const { outcome } = await runTest(testbed, toTheEnd, task, { name: 'plan', run });
  if (outcome.verdict === 'pass' && outcome.remarks.length === 0)
    for (const name of ['history.jsonl', 'nodes', 'report.html'])
      await rm(join(context.out, task.run, name), { recursive: true, force: true });
  return outcome;
}
