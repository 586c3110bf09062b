/** Runs a given plan in virtual time, and in a real cluster only if the simulator cannot decide it. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Judgement } from '../../check/verdict.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describeNode } from '../../cluster/node-spec.ts';
import { faultTraits } from '../../formats/plan/plan.ts';
import { nodeRecord, testedNode } from '../../results/run-store/node-record.ts';
import { describePosition } from '../../run/describe-position.ts';
import { Progress } from '../../run/progress.ts';
import { labCommand, replayCommand } from '../../support/lab-command.ts';
import { checkRun } from '../check-run.ts';
import type { CheckedRun } from '../run-result.ts';
import { clusterStage, createFolder, withReproducer } from '../cluster-stage.ts';
import { countOf, outcomeOf, skippedStage, type CheckResult, type StageResult } from '../result.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { asOneCheck } from './one-check.ts';
import { planOutcome } from './plan-outcome.ts';
import type { SelectedPlan } from './selection.ts';

export interface PlanOptions {
  /** Where a failure is saved as a reproducer. Without it, a failed run is not shrunk. */
  readonly reproducerFile?: string;
  /** How often a plan runs if the lab or its machine makes it inconclusive. By default, once. */
  readonly attempts?: number;
}

export interface PlanEvidence extends CheckedRun {
  /** Why the plan ran in real time, although the context has a program for virtual time. */
  readonly whyRealTime?: string | undefined;
}

export async function planStage(
  node: BuiltNode,
  context: StageContext,
  selected: SelectedPlan,
  { attempts = 1, ...options }: PlanOptions,
): Promise<StageResult<PlanEvidence>> {
  const simulated = await simulate(node, context, selected);
  const result =
    typeof simulated === 'object' ? simulated : await inRealTime(node, context, selected, options, simulated);
  const ended = planOutcome(result.evidence.judgement);
  if (ended.outcome === 'inconclusive' && ended.cause === 'lab' && attempts > 1)
    return planStage(node, context, selected, { ...options, attempts: attempts - 1 });
  const { checkName } = selected;
  if (checkName === undefined) return result;
  if (ended.outcome === 'skipped')
    return { ...skippedStage(checkName, 'machine', ended), evidence: result.evidence };
  const gaps = (ended.outcome === 'passed' ? ended.unchecked : []).map((skip): CheckResult => ({
    ...skip,
    outcome: 'skipped',
    cause: 'no-evidence',
  }));
  const failed = ended.outcome === 'failed' ? ended.properties[0]?.name : undefined;
  return { ...result, checks: [asOneCheck(checkName, result.checks), ...gaps], failed, notes: [] };
}

async function inRealTime(
  node: BuiltNode,
  context: StageContext,
  selected: SelectedPlan,
  { reproducerFile: file }: PlanOptions,
  whyRealTime: string | undefined,
): Promise<StageResult<PlanEvidence>> {
  const plan = selected.realPlan ?? selected.plan;
  const progress = new Progress();
  let position = '';
  const checked = await clusterStage(node, context, {
    ...selected,
    plan,
    onEvent(event) {
      progress.see(event);
      if (event.process === 'nemesis' || event.f === 'phase') position = describePosition(plan, progress);
      context.onProgress?.(`${position} (${countOf(progress.counts.ok, 'operation')})`);
    },
  });
  if (outcomeOf(checked) !== 'failed' && context.signal.aborted) throw interrupted('during a run');
  const result = file === undefined ? checked : await withReproducer(node, context, checked, { file });
  return { ...result, evidence: { ...result.evidence, whyRealTime } };
}

/** A second simulation would end in the same way, so whatever the first leaves open needs real time. */
function isDecided(judgement: Judgement): boolean {
  const ended = planOutcome(judgement);
  if (ended.outcome !== 'passed') return ended.outcome === 'failed';
  // A simulation stops when a node exits, even if the plan is not judged by that.
  return ended.unchecked.length === 0 && judgement.ignored.length === 0;
}

/** Resolves with the reason if the plan needs real time, and with undefined if the node has no virtual time. */
async function simulate(
  { spec }: BuiltNode,
  context: StageContext,
  options: SelectedPlan,
): Promise<StageResult<CheckedRun> | string | undefined> {
  const { virtual, signal, out } = context;
  const { plan, fixed } = options;
  if (virtual === undefined || spec.program.kind !== 'course') return undefined;
  const unsupported = plan.schedule.find(({ fault }) => faultTraits[fault.kind].simulation !== 'exact')?.fault
    .kind;
  if (unsupported !== undefined) return `the fault ${unsupported} is not simulated`;
  // Loaded lazily, because the simulator is slow to load.
  const { simulateCourse } = await import('../../sim/raftgo/simulate-course.ts');
  const { reliableConditions: conditions } = await import('../../sim/raftgo/reliable-conditions.ts');
  const { storeCourseRun } = await import('../../sim/raftgo/store-course-run.ts');
  const run = await simulateCourse(virtual, { plan, conditions, stalls: 'none', signal });
  if (signal.aborted) throw interrupted('during a simulated run');
  const record = nodeRecord({ spec, program: { ...spec.program, image: undefined }, kind: 'process' });
  const simulated = { stalls: false, reliable: true };
  const runId = await createFolder(out, options, 'sim-course', { ...record, simulated });
  const directory = join(out, runId);
  await storeCourseRun(directory, run);
  const { identifyFailure } = await import('../../sim/raftgo-search/identify-failure.ts');
  const { explainFailure } = await import('../../sim/raftgo-search/explain-failure.ts');
  // Stacks are slow to record, so only a failure that points to a node is repeated with them.
  const traced =
    identifyFailure(run)?.node === undefined
      ? undefined
      : await simulateCourse(virtual, { plan, conditions, stalls: 'none', signal, recordsStacks: true });
  const info = {
    source:
      traced?.digest === run.digest ? await explainFailure(virtual, traced, { shrinks: false }) : undefined,
    runId,
    directory,
    cluster: 'sim',
    node: testedNode(record),
    tested: describeNode(spec),
    command: labCommand,
    replay: fixed?.replay ?? replayCommand(directory),
    durationsMs: { start: 0, run: Math.round(run.virtualSeconds * 1_000) },
  } as const;
  const checked = await checkRun({ plan, history: run.history }, info, context);
  if (isDecided(checked.evidence.judgement)) return checked;
  await rm(directory, { recursive: true, force: true });
  return run.limit === undefined
    ? 'the simulated run did not decide everything'
    : `the simulation reached its limit on ${run.limit.kind}`;
}
