/** Runs a grading task on a built submission. Only the files of a task that did not pass are kept. */
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { catalogue } from '../../../conformance/api/catalogue.ts';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import type { StageResult } from '../../../stages/result.ts';
import { judgedPlan } from '../../stages/judged-plan.ts';
import { selectionStage } from '../../stages/selection-stage.ts';
import { selectionOf } from '../../stages/selection.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import type { LocalSimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { widenedPlan, type Widening } from './calibration.ts';
import { contractOutcome } from './contract-job.ts';
import { runCounterexampleJob, runAimedJob } from './counterexample-job.ts';
import { gradedTestbed, type GradedTestbed } from './graded-testbed.ts';
import type { JobOutcome } from './job-outcome.ts';
import { runPlanJob } from './plan-job.ts';
import { runRulesJob } from './rules-job.ts';
import { runSearchJob } from './search-job.ts';
import { buildLogOf, type ChecksTask, type PlanTask, type Task, type TaskFolders } from './task.ts';

const onlyVirtual = { reason: 'feedback comes only from virtual time', remedy: 'Run it with verify.' };

export async function runTask(
  node: BuiltNode,
  task: Exclude<Task, { kind: 'prepare' | 'course-tests' | 'skeleton-tests' }>,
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
      const selection = selectionOf({ api: catalogue.filter(({ name }) => task.checks.includes(name)) });
      const { api: stage } = (await selectionStage(testbed)(context, selection, { name: 'api' })).evidence;
      if (stage === undefined) throw new TypeError('no API check is selected');
      await removeIfPassed(stage, join(context.out, 'api'));
      return contractOutcome(stage, replayFlagsOf(testbed, task));
    }
    case 'rules': {
      const real =
        task.isFeedback === true && simulatorIn(testbed) !== undefined ? onlyVirtual : testbed.real;
      const { outcome, stage } = await runRulesJob({ ...testbed, real }, context, {
        ...task,
        replayFlags: replayFlagsOf(testbed, task),
      });
      // A retry runs only some of the test cases, and must not remove the output of the others.
      await removeIfPassed(stage, join(context.out, 'rules', 'rules.html'));
      return { ...outcome, ...clock };
    }
    case 'counterexamples':
      return await runCounterexampleJob(testbed, context, task.tests);
    case 'aimed':
      return await runAimedJob(testbed, context, task.aim);
    case 'search':
      return await runSearchJob(testbed, { ...context, out: outputs }, task);
    case 'plan':
      return { ...(await runPlanTask(testbed, { ...context, out: outputs }, task, widening)), ...clock };
  }
}

/** A replay selects the check as the rubric did, and runs on the clock that decided it. */
function replayFlagsOf(
  { isVirtualInReplay }: GradedTestbed,
  { steps, cluster }: ChecksTask,
): (name: string, isSimulated?: boolean) => string {
  return (name, isSimulated = false) => {
    const selecting = steps?.[name] === undefined ? `--only ${name}` : `--step ${steps[name]}`;
    // The command for a class in containers names its cluster, unless these flags do.
    if (isSimulated && cluster === 'docker') return `${selecting} --cluster auto`;
    return isVirtualInReplay && !isSimulated && cluster === 'process'
      ? `${selecting} --cluster process`
      : selecting;
  };
}

async function removeIfPassed({ screen }: StageResult, path: string): Promise<void> {
  if (screen === undefined) await rm(path, { recursive: true, force: true });
}

async function runPlanTask(
  testbed: LocalSimTestbed,
  context: StageContext,
  { plan, judgedBy, run, replay }: PlanTask,
  widening: Widening,
): Promise<JobOutcome> {
  const judged = judgedBy === undefined ? plan : judgedPlan(plan, judgedBy);
  const job = {
    plan: judged,
    realPlan: widenedPlan(judged, widening),
    fixed: { runId: run, replay },
    diskFaultsOptional: judgedBy === undefined,
  };
  const { outcome, stage } = await runPlanJob(testbed, context, job);
  const { directory } = stage.evidence.info;
  if (outcome.verdict === 'pass' && outcome.remarks.length === 0)
    for (const name of ['history.jsonl', 'nodes', 'report.html'])
      await rm(join(directory, name), { recursive: true, force: true });
  return outcome;
}
