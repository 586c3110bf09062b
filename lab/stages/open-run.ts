/** One run on one real cluster: its folder, its execution and its check. */
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Workload } from '@raft-lab/workloads';
import { isYamlAdapter } from '../adapters/load-adapter.ts';
import { unencodedData } from '../adapters/yaml/encoding.ts';
import { needsWholeRun } from '../check/expected/compare-run.ts';
import { plannedFaults } from '../formats/plan/scenario/plan-scenarios.ts';
import { savedKindOf } from '../formats/plan/scenario/shrunk.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { describeNode } from '../cluster/node-spec.ts';
import { isScripted } from '../formats/history/operations.ts';
import { withOnlyData } from '../formats/history/workload-data.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { interruptedNote } from '../results/report/run-info.ts';
import { nodeRecord, testedNode, type NodeRecord } from '../results/run-store/node-record.ts';
import { createRunDirectory, fillRunDirectory, writePlanFile } from '../results/run-store/run-directory.ts';
import { runInto } from '../results/run-store/run-into.ts';
import type { Pins } from '../run/nemesis/pins.ts';
import type { RunDriver } from '../run/phases/inputs.ts';
import type { RunOutcome, RunnerSettings } from '../run/run.ts';
import { loadWorkload } from '../run/workload/custom-workload.ts';
import { labCommand } from '../support/lab-command.ts';
import { removeLabFiles } from '../support/lab-files.ts';
import { adapterAdditions } from './adapter-additions.ts';
import { setupRecordOf } from './adapter-check/setup-record.ts';
import { withAdapterCheck, type AdapterCheck } from './adapter-check/with-adapter-check.ts';
import { checkRun } from './check-run.ts';
import { requireHistoryFits } from './history-fits.ts';
import { replayNotes } from './replay-notes.ts';
import { replayOfFile, saveRunReproducer } from './save-reproducer.ts';
import type { CheckedRun, StageResult } from './result.ts';
import { readyTimeoutMs, warnAboutCleanup, type StageContext } from './stage.ts';
import { ensureChangesChecked } from './testbed/setup-cluster.ts';
import { signedRecord } from '../results/run-store/signed-record.ts';

export interface RunOptions {
  readonly plan: Plan;
  /** The workload that a test chose for the plan. */
  readonly workload?: string | Workload | undefined;
  /** The end of the name of the run's new folder. By default, the name of the node. */
  readonly name?: string | undefined;
  /** A fixed folder instead of a new one, relative to `out`, and the command that replays the run there. */
  readonly fixed?: { readonly runId: string; readonly replay?: string } | undefined;
  /** Whether the run continues after a violation. */
  readonly keepGoing?: boolean | undefined;
  /** Whether the run can pass without its disk faults, because the user did not ask for them. */
  readonly diskFaultsOptional?: boolean | undefined;
  /** By default, what the plan needs. */
  readonly adapterCheck?: AdapterCheck;
  /** Whether the cluster is one of many. */
  readonly isPooled?: boolean;
  readonly firstPort?: number | undefined;
  /** For a replay: the folder of the recorded run, and the nodes that each step targeted there. */
  readonly replayed?: { readonly run: string; readonly pins: Pins } | undefined;
  /** Notes for the report that are known before the run. */
  readonly notes?: readonly string[] | undefined;
}

export type RunHooks = Pick<RunnerSettings, 'onEvent' | 'onFormed' | 'nextScenario'>;

export interface ClusterEvidence extends CheckedRun {
  readonly outcome: RunOutcome;
}

/** A run whose folder exists. Its steps are separate for callers that watch it or choose its faults. */
export interface OpenRun {
  readonly runId: string;
  readonly directory: string;
  /** The plan, with only the data that the node can take. */
  readonly plan: Plan;
  /** Resolves when the run is over and its cluster is removed. After an abort, the partial history counts. */
  start(signal: AbortSignal, driver?: RunDriver, hooks?: RunHooks): Promise<RunOutcome>;
  /** @param executed the plan with the faults that a driver chose */
  finish(outcome: RunOutcome, executed?: Plan): Promise<StageResult<ClusterEvidence>>;
}

/** Only ends a hang. It must exceed a busy container engine's removal of a cluster. */
const removalTimeoutMs = 30_000;

export async function openRun(node: BuiltNode, context: StageContext, options: RunOptions): Promise<OpenRun> {
  const { firstPort, replayed, isPooled, diskFaultsOptional = false } = options;
  const plan = isYamlAdapter(node.spec.adapter) ? withOnlyData(options.plan, unencodedData) : options.plan;
  requireHistoryFits(plan);
  const customWorkload = await loadWorkload(plan.workload, options.workload);
  const { adapterCheck = adapterCheckFor(plan) } = options;
  const record = signedRecord(nodeRecord(node), context.out);
  const runId = await createFolder(context.out, { ...options, plan }, node.name, record);
  const directory = join(context.out, runId);
  return {
    runId,
    directory,
    plan,
    async start(signal, driver, hooks) {
      // The saved failure may be a stall in that check, which needs a spare and so a cluster of its own.
      if (adapterCheck !== 'formation' && savedKindOf(plan) === 'membership')
        await ensureChangesChecked(node, { ...context, signal });
      const outcome = await runInto(
        directory,
        withAdapterCheck(node, signal, adapterCheck, context.onProgress),
        {
          plan,
          signal,
          clusterOptions: {
            // Fixed folders of different submissions have the same name.
            ...(options.fixed && { runId: `grade-${process.pid}-${randomBytes(4).toString('hex')}` }),
            ...(isPooled === true && { isPooled }),
            env: node.spec.env,
            readyTimeoutMs: readyTimeoutMs(context),
            ...(firstPort !== undefined && { firstPort }),
          },
          keepGoing: options.keepGoing === true || needsWholeRun(context.expected),
          // A test that chooses its own faults also chooses which properties it asserts.
          checksLive: driver === undefined && context.stopsAtFailure !== false,
          diskFaultsOptional,
          customWorkload,
          changeStall: () => setupRecordOf(node).stall,
          ...(driver && { conductor: driver }),
          ...(replayed && { pins: replayed.pins }),
          ...hooks,
        },
      );
      // The nodes' logs are complete only after the cluster is removed.
      await waitForRemoval(outcome).catch((error: unknown) => warnAboutCleanup(context, error));
      return { ...outcome, removed: Promise.resolve() };
    },
    async finish(outcome, executed = plan) {
      const { history, rest, durationsMs, failure } = outcome;
      if (executed !== plan) await writePlanFile(directory, executed);
      // A command that cannot be started or a wrong adapter is a usage error, and there is no run to report.
      if (failure?.code === 'usage') throw failure;
      const replayOf = (path: string): string =>
        replayOfFile(path, node.spec, context, ...(options.keepGoing === true ? ['--keep-going'] : []));
      const canReplay = isReplayable(executed, outcome);
      const replay = options.fixed?.replay ?? (canReplay ? replayOf(directory) : undefined);
      const save = async (): Promise<string> =>
        replayOf(await saveRunReproducer(directory, executed, record));
      const info = {
        runId,
        directory,
        durationsMs,
        cluster: node.kind,
        node: testedNode(record),
        tested: describeNode(node.spec),
        command: labCommand,
        additions: await adapterAdditions(node.spec, history),
        notes: notesOf(options, outcome),
        isInterrupted: outcome.interrupted && outcome.endedSince === undefined,
        hasOwnWorkload: executed.workload.name === 'custom',
        ...(replay !== undefined && { replay }),
      };
      const checked = await checkRun(
        { plan: executed, history, rest },
        info,
        context,
        undefined,
        canReplay ? save : undefined,
      );
      return { ...checked, evidence: { ...checked.evidence, outcome } };
    },
  };
}

function adapterCheckFor(plan: Plan): AdapterCheck {
  return plannedFaults(plan).some(({ kind }) => kind === 'membership') ? 'changes' : 'operations';
}

/** Returns the name of the run's folder, relative to `out`. */
export async function createFolder(
  out: string,
  { plan, name, fixed }: RunOptions,
  nodeName: string,
  record: NodeRecord,
): Promise<string> {
  if (fixed === undefined) return (await createRunDirectory(out, name ?? nodeName, plan, record)).runId;
  await removeLabFiles(join(out, fixed.runId));
  await fillRunDirectory(join(out, fixed.runId), plan, record);
  return fixed.runId;
}

async function waitForRemoval({ removed }: RunOutcome): Promise<void> {
  const late = sleep(removalTimeoutMs, true, { ref: false });
  if ((await Promise.race([removed, late])) === true)
    throw new Error(`the cluster was not removed within ${removalTimeoutMs / 1_000} s`);
}

/** A run cannot be repeated if a test chose operations from the nodes' responses, or passed its workload as an object. */
function isReplayable({ workload }: Plan, { history }: RunOutcome): boolean {
  return !history.some(isScripted) && (workload.name !== 'custom' || workload.file !== undefined);
}

/** Returns the notes for the report, including how a replay differed and why the run ended early. */
function notesOf({ plan, replayed, notes = [] }: RunOptions, outcome: RunOutcome): string[] {
  return [
    ...notes,
    ...(replayed === undefined ? [] : replayNotes(replayed.run, replayed.pins, outcome.history, plan)),
    ...earlyEndNotes(outcome),
  ];
}

function earlyEndNotes({ interrupted, stoppedBy, endedSince, history }: RunOutcome): string[] {
  if (stoppedBy !== undefined) {
    return [
      `The run was stopped at line ${stoppedBy.event} of its history, at a linearizability violation on key ${stoppedBy.key}. Use --keep-going to continue after a violation.`,
    ];
  }
  if (history.some(({ f }) => f === 'violation'))
    return [`The run was stopped because ${endedSince}. Use --keep-going to continue after a violation.`];
  if (endedSince !== undefined) return [`The run ended early because ${endedSince}.`];
  return interrupted ? [interruptedNote] : [];
}
