/** Runs a given plan in virtual time, and in a real cluster only if the simulator cannot decide it. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Judgement } from '../check/verdict.ts';
import type { BuiltNode } from '../cluster/choose-cluster.ts';
import { describeNode } from '../cluster/node-spec.ts';
import type { FaultKind, Plan } from '../formats/plan/plan.ts';
import { nodeRecord, testedNode } from '../results/run-store/node-record.ts';
import { labCommand, replayCommand } from '../support/lab-command.ts';
import { checkRun, type CheckedRun } from './check-run.ts';
import { clusterStage, createFolder, type RunOptions } from './cluster-stage.ts';
import type { StageResult } from './result.ts';
import { interrupted, type StageContext } from './stage.ts';

/** The simulator's network carries whole messages, and its disks are not real. The other faults need both. */
const simulatedFaults: ReadonlySet<FaultKind> = new Set([
  ...(['partition', 'latency', 'lost-requests', 'lost-answers'] as const),
  ...(['kill', 'pause', 'fall-behind', 'burst', 'rest', 'quiet'] as const),
]);

export interface PlanOptions extends RunOptions {
  /** The plan for real time, if a slow machine needs longer limits. */
  readonly realPlan?: Plan;
  /** Whether a simulated run is enough for the caller. */
  readonly isDecided: (judgement: Judgement) => boolean;
}

export interface PlanEvidence extends CheckedRun {
  /** Why the plan ran in real time, although the context has a program for virtual time. */
  readonly whyRealTime?: string | undefined;
}

/** @throws LabError `interrupted`, also if the partial history has a verdict */
export async function planStage(
  node: BuiltNode,
  context: StageContext,
  options: PlanOptions,
): Promise<StageResult<PlanEvidence>> {
  const simulated = await simulate(node, context, options);
  if (typeof simulated === 'object') return simulated;
  const real = await clusterStage(node, context, { ...options, plan: options.realPlan ?? options.plan });
  if (real.evidence.outcome.interrupted) throw interrupted('during a run');
  return { ...real, evidence: { ...real.evidence, whyRealTime: simulated } };
}

/** Resolves with the reason if the plan needs real time, and with undefined if the node has no virtual time. */
async function simulate(
  { spec }: BuiltNode,
  context: StageContext,
  options: PlanOptions,
): Promise<StageResult<CheckedRun> | string | undefined> {
  const { virtual, signal, out } = context;
  const { plan, fixed, isDecided } = options;
  if (virtual === undefined || spec.program.kind !== 'course') return undefined;
  const unsupported = plan.schedule.find(({ fault }) => !simulatedFaults.has(fault.kind))?.fault.kind;
  if (unsupported !== undefined) return `the fault ${unsupported} is not simulated`;
  // Loaded lazily, because the simulator is slow to load.
  const { simulateCourse } = await import('../sim/course/simulate-course.ts');
  const { reliableConditions: conditions } = await import('../sim/course/reliable-conditions.ts');
  const { storeCourseRun } = await import('../sim/course/store-course-run.ts');
  const run = await simulateCourse(virtual, { plan, conditions, stalls: 'none', signal });
  if (signal.aborted) throw interrupted('during a simulated run');
  const record = nodeRecord({ spec, program: { ...spec.program, image: undefined }, kind: 'process' });
  const simulated = { stalls: false, reliable: true };
  const runId = await createFolder(out, options, 'sim-course', { ...record, simulated });
  const directory = join(out, runId);
  await storeCourseRun(directory, run);
  const { identifyFailure } = await import('../sim/course-search/identify-failure.ts');
  const { explainFailure } = await import('../sim/course-search/explain-failure.ts');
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
