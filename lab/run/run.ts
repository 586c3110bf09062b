/**
 * Executes one run and records its history: starts the cluster, runs clients and the nemesis, heals all
 * faults, waits for recovery, and reads all keys. The verdict is computed elsewhere, from the history alone.
 */
import type { LiveViolation } from '@raft-lab/workloads';
import type { Clock, Cluster, CreateCluster, ClusterOptions } from '../cluster/cluster.ts';
import type { CertainViolation, ChangeStall, HistoryEvent } from '../formats/history/history.ts';
import type { HistoryTail, StoredHistory } from '../formats/history/read-history.ts';
import { historyMonitor } from '../formats/history/history-monitor.ts';
import { plannedFaults } from '../formats/plan/scenario/plan-scenarios.ts';
import { LabError } from '../support/lab-error.ts';
import { affectsDisks, isTriggered, type Plan } from '../formats/plan/plan.ts';
import { hasViolation, lookForLosses } from './final-reads/look-for-losses.ts';
import { isDoneBefore } from './is-done-before.ts';
import { startLiveCheck, type LiveCheck } from './live-check.ts';
import { OpenRequests } from './open-requests.ts';
import { StallDetector } from '../support/load-meter.ts';
import { runPhases } from './phases.ts';
import type { PhaseSettings } from './phases/inputs.ts';
import { Recorder, type HistorySink } from './recorder.ts';
import { RunContext } from './run-context.ts';
import { adapterLimitMs } from '../formats/history/limits.ts';
import { contractGuarantees, recordGuarantees } from '../formats/history/guarantees.ts';

export interface RunnerSettings extends PhaseSettings {
  readonly plan: Plan;
  readonly createCluster: CreateCluster;
  /** The cluster options that the plan does not determine. */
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
  /**
   * Opens the sink for the history. If a write fails, the sink calls `onFailure`, which stops the run. The
   * lines written so far are kept.
   */
  readonly openHistory: (onFailure: (error: LabError) => void) => HistorySink;
  /** Aborts on Ctrl-C. The run then heals its faults and stops, and the partial history is checked. */
  readonly signal: AbortSignal;
  /**
   * Whether to continue after a violation. By default, the run heals its faults and stops at
   * the first violation.
   */
  readonly keepGoing?: boolean;
  /** Finds the violations of other properties. Without it, only linearizability stops the run. */
  readonly liveCheck?: LiveCheck | undefined;
  /**
   * Whether the run can still pass if the cluster does not support the plan's disk faults. By default, such a
   * run is inconclusive.
   */
  readonly diskFaultsOptional?: boolean;
  /** Returns the stall that the check of the adapter has found, if any. Creating the cluster may run that check. */
  readonly changeStall?: () => ChangeStall | undefined;
  /** Called for every event as it is recorded. */
  readonly onEvent?: (event: HistoryEvent) => void;
  /**
   * The clock of a simulated cluster, which timestamps the history. If it is set, stalls of the lab's event
   * loop are not measured, since they do not affect virtual time.
   */
  readonly virtualClock?: Clock;
}

/** The result of a run. */
export interface RunOutcome {
  readonly history: readonly HistoryEvent[];
  /**
   * The part of the history after the events in `history`. Set only if the whole history did not fit in
   * memory.
   */
  readonly rest?: HistoryTail | undefined;
  /**
   * `start` is how long it took until every node was up. `run` is the time from then until the last
   * operation.
   */
  readonly durationsMs: { readonly start: number; readonly run: number };
  /**
   * Set if the lab or its environment failed. The failure is also recorded in the history, unless the history
   * file could no longer be written.
   */
  readonly failure: LabError | undefined;
  readonly interrupted: boolean;
  /** The linearizability violation that stopped the run. */
  readonly stoppedBy: LiveViolation | undefined;
  /**
   * Why the run stopped early, if neither `stoppedBy` nor `failure` says so. For example, another property was
   * violated, too many nodes crashed or the cluster is stuck.
   */
  readonly endedSince: string | undefined;
  /** Resolves when the cluster has been removed completely. */
  readonly removed: Promise<void>;
}

/** After a violation, the responses of this long are still recorded, because they help to explain it. */
const lastResponsesMs = 250;
/** After a violation of these properties, all keys are read to count the lost writes. */
const showingDataLoss = new Set<string | undefined>(['linearizable', 'status-promises']);

export async function run(settings: RunnerSettings): Promise<RunOutcome> {
  const { plan, virtualClock } = settings;
  // Aborts when the run must stop early. The reason is a `LabError` if the lab is the cause, and a string
  // otherwise.
  const stopping = new AbortController();
  let shortages: Cluster['shortages'];
  const stopWith = (reason: LabError | string): void =>
    stopping.abort(typeof reason === 'string' ? reason : (shortages?.explain(reason) ?? reason));
  let recordShortage: (() => void) | undefined;
  const signal = AbortSignal.any([settings.signal, stopping.signal]);
  const sink = settings.openHistory(stopWith);
  const { recorder, originNs } = startRecorder(sink, virtualClock);
  if (settings.onEvent !== undefined) recorder.onEvent(settings.onEvent);
  const liveCheck = settings.keepGoing === true ? undefined : settings.liveCheck;
  let stoppedBy: LiveViolation | undefined;
  let stoppedAt: CertainViolation | undefined;
  let context: RunContext | undefined;
  const requests = liveCheck && new OpenRequests();
  const stopAt = (violation: CertainViolation, reason: string): void => {
    if (!signal.aborted) stoppedAt = violation;
    stopWith(reason);
    if (requests !== undefined)
      void context?.sleep(lastResponsesMs, settings.signal).then(() => requests.abandon());
  };
  const judgesReads = plan.judgedBy?.includes('linearizable') !== false;
  if (settings.keepGoing !== true && judgesReads) {
    watchForViolation(recorder, (violation) => {
      if (stoppedAt === undefined) stoppedBy = violation;
      stopAt(
        { property: 'linearizable', until: recorder.timeNs() },
        `the operations on key ${violation.key} up to line ${violation.event} are not linearizable`,
      );
    });
  }
  const durationsMs = { start: 0, run: 0 };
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
      // A user who injects faults manually may cut the power too.
      powerCuts: settings.conductor !== undefined || plansDiskFaults(settings),
      // A round uses captured messages if there are any, but leaves a node its own protocol.
      strikesMessages: plan.schedule.some(
        (step) => (step.fault.kind === 'message' && step.round === undefined) || isTriggered(step),
      ),
    });
    // A busy container engine may need a minute to create the cluster, and Ctrl-C must not wait for that.
    if (await isDoneBefore(signal, creating)) {
      const own = await creating;
      ({ shortages } = own);
      recordShortage = shortages && recordsShortage(shortages, recorder);
      void own.failure?.then(stopWith);
      own.onClientStall?.(({ node, message }) => {
        recorder.observe({ f: 'client-stall', node, value: { message } });
      });
      void own.exceededLimit?.then(({ node, kind, message }) => {
        recorder.observe({ f: 'limit', node, value: { kind, message } });
      });
      context = new RunContext({
        plan,
        cluster: own,
        recorder,
        signal,
        stopWith,
        requests,
        pool: settings.clusterOptions.isPooled === true ? settings.clusterOptions.source : undefined,
      });
      const { cluster } = context;
      const updateSetup = trackSetup(recorder, cluster, settings);
      // The verdict is decided. A run that has reached its faults can be saved as a scenario.
      if (settings.changeStall?.() !== undefined && settings.keepGoing !== true)
        recorder.onEvent(({ f, value }) => {
          if (f === 'phase' && value === 'faults')
            stopWith('the store has stalled after a membership change');
        });
      if (liveCheck !== undefined)
        await startLiveCheck(context, liveCheck, (found) =>
          stopAt(found, `the property ${found.property} was violated`),
        );
      await runPhases(context, durationsMs, settings, {
        onStarted: updateSetup,
        async onClientsEnded(clients) {
          updateSetup();
          if (context === undefined) return;
          // The monitor does not check appends.
          const isUnwatched = judgesReads && (settings.keepGoing === true || cluster.hasAppend === true);
          if (!showingDataLoss.has(stoppedAt?.property) && !(isUnwatched && hasViolation(context))) return;
          requests?.reopen();
          await lookForLosses(context, clients, settings.signal);
        },
      });
    } else {
      removed = creating.then(
        (own) => own[Symbol.asyncDispose](),
        () => undefined,
      );
    }
  } catch (error) {
    const failure = error instanceof LabError ? error : shortages?.explain(error);
    if (failure === undefined) throw error;
    stopWith(failure);
  } finally {
    recordShortage?.();
    stalls?.[Symbol.dispose]();
    context?.release();
    // Do not await the teardown, so that the caller can check the history in the meantime. The caller awaits
    // `removed` later and handles its errors.
    if (context !== undefined) removed = Promise.resolve(context.cluster[Symbol.asyncDispose]());
    removed.catch(() => undefined);
  }
  const reason: unknown = stopping.signal.reason;
  const failure = reason instanceof LabError ? reason : undefined;
  // This event excuses failures that the stop may have caused. A graded run has no live check, and keeps them all.
  if (stoppedAt !== undefined && liveCheck !== undefined)
    recorder.observe({ f: 'violation', value: stoppedAt });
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

/**
 * Creates the recorder. The virtual-clock case must not use Node's `process` global, because the simulator
 * also runs in a browser.
 */
function startRecorder(
  sink: HistorySink,
  virtualClock: Clock | undefined,
): { readonly recorder: Recorder; readonly originNs?: bigint } {
  if (virtualClock !== undefined) return { recorder: new Recorder(() => virtualClock.nowNs(), sink) };
  const originNs = process.hrtime.bigint();
  return { recorder: new Recorder(() => Number(process.hrtime.bigint() - originNs), sink, 0), originNs };
}

/** Records the first shortage. Call the returned function at the end of the run, for a last reading. */
function recordsShortage(shortages: NonNullable<Cluster['shortages']>, recorder: Recorder): () => void {
  let isOver = false;
  const record = (message: string | undefined): void => {
    if (!isOver && message !== undefined) recorder.observe({ f: 'shortage', value: { message } });
    isOver = true;
  };
  void shortages.seen.then(record);
  return () => record(shortages.check());
}

/** A scenario that is chosen during the run may have any fault. */
function plansDiskFaults({ plan, nextScenario }: RunnerSettings): boolean {
  return nextScenario !== undefined || plannedFaults(plan).some(affectsDisks);
}

/** Records the set-up. The returned function records it again if the cluster has given up its disk faults since. */
function trackSetup(recorder: Recorder, cluster: Cluster, settings: RunnerSettings): () => void {
  let recorded = cluster.diskFaultsSkipped;
  recordSetup(recorder, cluster, settings);
  return () => {
    if (cluster.diskFaultsSkipped !== recorded) recordSetup(recorder, cluster, settings);
    recorded = cluster.diskFaultsSkipped;
  };
}

function recordSetup(
  recorder: Recorder,
  {
    proxy,
    hasAdapter,
    hasTransparentLinks,
    guarantees = contractGuarantees,
    captureSkipped,
    timingSkipped,
    diskFaultsSkipped,
    onSnapshotInstall,
  }: Cluster,
  settings: RunnerSettings,
): void {
  const { diskFaultsOptional = false } = settings;
  const changeStall = settings.changeStall?.();
  const skipsDiskFaults = diskFaultsSkipped !== undefined && plansDiskFaults(settings);
  const value = {
    checksProgress: true as const,
    ...((settings.plan.excusesPauses !== true || !guarantees.usesLabProtocols) && {
      checksPauses: true as const,
    }),
    ...(proxy && { proxy }),
    ...(hasAdapter === true && { hasAdapter }),
    ...(!guarantees.keepsTimeLimits && { progressWithinMs: adapterLimitMs }),
    ...(hasTransparentLinks === true && { hasTransparentLinks }),
    ...recordGuarantees(guarantees),
    ...(onSnapshotInstall && { logsInstalls: true as const }),
    ...(changeStall && { changeStall }),
    ...(captureSkipped && { captureSkipped }),
    ...(timingSkipped && { timingSkipped }),
    ...(skipsDiskFaults && {
      skippedDiskFaults: { ...diskFaultsSkipped, required: !diskFaultsOptional },
    }),
  };
  recorder.observe({ f: 'setup', value });
}

/**
 * Calls `onViolation` at the first event that makes the history non-linearizable. This live check is used
 * only to stop the run early. The verdict still comes from checking the stored history.
 */
function watchForViolation(recorder: Recorder, onViolation: (violation: LiveViolation) => void): void {
  const monitor = historyMonitor();
  recorder.onEvent((event) => {
    const violation = monitor(event);
    if (violation !== undefined) onViolation(violation);
  });
}
