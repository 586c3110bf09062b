/**
 * A run, from nothing to a history: start the cluster, let clients and nemesis loose on it, heal it, wait for
 * recovery, read everything once more with every voter needed in turn. The run is judged elsewhere, from the
 * history alone.
 */
import { registersMonitor, type LiveViolation } from '@raft-lab/workloads';
import { withoutDiskFaults } from '../support/check-outcome.ts';
import type { Clock, Cluster, ClusterOptions } from '../cluster/cluster.ts';
import { completed, type CreateOwnCluster } from '../cluster/own-cluster.ts';
import type { HistoryEvent } from '../formats/history/history.ts';
import type { Rest, StoredHistory } from '../formats/history/read-history.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import { LabError } from '../support/lab-error.ts';
import { concernsDisks, type Plan } from '../formats/plan/plan.ts';
import { isDoneBefore } from './is-done-before.ts';
import { StallDetector } from '../support/load-meter.ts';
import { carryOut, type PhaseSettings } from './phases.ts';
import { Recorder, type HistorySink } from './recorder.ts';
import { Stage } from './stage.ts';

export interface RunSettings extends PhaseSettings {
  readonly plan: Plan;
  readonly createCluster: CreateOwnCluster;
  /** Settings of the cluster beside the plan. */
  readonly clusterOptions: Omit<
    ClusterOptions,
    | 'timeNs'
    | 'originNs'
    | 'nodes'
    | 'voters'
    | 'heartbeatMs'
    | 'electionMs'
    | 'snapshotEntries'
    | 'powerCuts'
    | 'strikesMessages'
  >;
  /** @param onFailure ends the run early; the lines written so far are kept. */
  readonly openHistory: (onFailure: (error: LabError) => void) => HistorySink;
  /** Given by the user's Ctrl-C: the run heals, stops, and is judged by its history so far. */
  readonly signal: AbortSignal;
  /** Whether the run goes on after an answer that no order explains; else it heals and stops there. */
  readonly keepGoing?: boolean;
  /** Whether the run may pass if the cluster cannot inject the plan's disk faults. By default it is then undecided. */
  readonly diskFaultsOptional?: boolean;
  /** Sees every event as it is recorded. */
  readonly onEvent?: (event: HistoryEvent) => void;
  /**
   * The clock of a cluster in virtual time. It stamps the history, and nobody watches the lab's event loop,
   * whose standstills do not matter then.
   */
  readonly virtualClock?: Clock;
}

/** The outcome of a run, beside the history file. */
export interface RunOutcome {
  readonly history: readonly HistoryEvent[];
  /** The end of a history that is too long for the memory. */
  readonly rest?: Rest | undefined;
  /** From the beginning until every node was up, and from there to the last operation. */
  readonly durationsMs: { readonly start: number; readonly run: number };
  /**
   * Set when the lab or its environment failed. The history has a line for it, if that could still be written.
   */
  readonly failure: LabError | undefined;
  readonly interrupted: boolean;
  /** The answer that stopped the run: no order explains the history up to there. */
  readonly stoppedBy: LiveViolation | undefined;
  /** Another reason for an early end, as a clause: the cluster is lost, or serves nothing any more. */
  readonly endedSince: string | undefined;
  /** Resolves when nothing of the cluster is left. */
  readonly removed: Promise<void>;
}

export async function run(settings: RunSettings): Promise<RunOutcome> {
  const { plan, virtualClock } = settings;
  // Everything that ends a run early comes through here; the reason is a LabError unless a node or the user
  // is the cause.
  const stopping = new AbortController();
  const stopWith = (reason: LabError | string) => stopping.abort(reason);
  const signal = AbortSignal.any([settings.signal, stopping.signal]);
  const sink = settings.openHistory(stopWith);
  const { recorder, originNs } = startRecorder(sink, virtualClock);
  if (settings.onEvent !== undefined) recorder.onEvent(settings.onEvent);
  let stoppedBy: LiveViolation | undefined;
  if (settings.keepGoing !== true) {
    watchForViolation(recorder, (violation) => {
      stoppedBy = violation;
      stopWith(`no order explains the answers on key ${violation.key} up to line ${violation.event}`);
    });
  }
  const durationsMs = { start: 0, run: 0 };
  let stage: Stage | undefined;
  let removed: Promise<void> = Promise.resolve();
  const stalls =
    virtualClock === undefined
      ? new StallDetector((ms) => recorder.observe({ f: 'lag', value: { ms } }))
      : undefined;
  try {
    recorder.enter('start');
    const creating = settings.createCluster({
      ...settings.clusterOptions,
      timeNs: () => recorder.timeNs(),
      originNs,
      nodes: plan.nodes,
      voters: plan.voters,
      heartbeatMs: plan.heartbeatMs,
      electionMs: plan.electionMs,
      snapshotEntries: plan.snapshotEntries,
      // A conductor may ask for any fault.
      powerCuts: settings.conductor !== undefined || plan.schedule.some(({ fault }) => concernsDisks(fault)),
      strikesMessages: plan.schedule.some(({ fault }) => fault.kind === 'message'),
    });
    // A busy engine may take a minute to set it up, and nobody who pressed Ctrl-C waits for that.
    if (await isDoneBefore(signal, creating)) {
      const own = await creating;
      void own.failure?.then(stopWith);
      stage = new Stage({ plan, cluster: completed(own), recorder, signal, stopWith });
      recordSetup(recorder, stage.cluster, settings);
      await carryOut(stage, durationsMs, settings);
    } else {
      removed = creating.then(
        (own) => completed(own)[Symbol.asyncDispose](),
        () => undefined,
      );
    }
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    stopWith(error);
  } finally {
    stalls?.[Symbol.dispose]();
    // Removal goes on while the caller judges the history; the caller awaits its failure.
    if (stage !== undefined) removed = Promise.resolve(stage.cluster[Symbol.asyncDispose]());
    removed.catch(() => undefined);
  }
  const reason: unknown = stopping.signal.reason;
  const failure = reason instanceof LabError ? reason : undefined;
  if (failure !== undefined) recorder.observe({ f: 'lab-failure', value: { message: failure.message } });
  const unwritten = await sink.close().then(
    () => undefined,
    (error: unknown) => (error instanceof LabError ? error : Promise.reject(error as Error)),
  );
  const { events, rest }: StoredHistory = (recorder.hasAll ? undefined : await sink.read?.()) ?? recorder;
  return {
    history: events,
    rest,
    durationsMs,
    failure: failure ?? unwritten,
    interrupted: settings.signal.aborted,
    stoppedBy,
    endedSince: typeof reason === 'string' && stoppedBy === undefined ? reason : undefined,
    removed,
  };
}

/** With a virtual clock it does not touch `process`, since the simulator also runs in a browser. */
function startRecorder(
  sink: HistorySink,
  virtualClock: Clock | undefined,
): { readonly recorder: Recorder; readonly originNs?: bigint } {
  if (virtualClock !== undefined) return { recorder: new Recorder(() => virtualClock.nowNs(), sink) };
  const originNs = process.hrtime.bigint();
  return { recorder: new Recorder(() => Number(process.hrtime.bigint() - originNs), sink, 0), originNs };
}

function recordSetup(
  recorder: Recorder,
  { proxy, captureSkipped, steadyPower }: Cluster,
  { plan, diskFaultsOptional = false }: RunSettings,
): void {
  const skipsDiskFaults =
    steadyPower !== undefined && plan.schedule.some(({ fault }) => concernsDisks(fault));
  const value = {
    ...(proxy && { proxy }),
    ...(captureSkipped && { captureSkipped }),
    ...(skipsDiskFaults && {
      skippedDiskFaults: { ...withoutDiskFaults(steadyPower), required: !diskFaultsOptional },
    }),
  };
  if (Object.keys(value).length > 0) recorder.observe({ f: 'setup', value });
}

/**
 * Calls back at the first event after which no order is left. The verdict is not this one's to give: the
 * stored history is checked as ever.
 */
function watchForViolation(recorder: Recorder, onViolation: (violation: LiveViolation) => void): void {
  const monitor = registersMonitor();
  recorder.onEvent((event) => {
    const violation = isClientEvent(event) ? monitor.see(event) : undefined;
    if (violation !== undefined) onViolation(violation);
  });
}
