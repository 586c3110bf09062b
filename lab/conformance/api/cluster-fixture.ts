/** The fixture of the API checks in real time: a running cluster, and a second one if overload spoils a check. */
import type { Cluster } from '../../cluster/cluster.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { startLoadMeter, type LoadMeter } from '../../os/machine-load.ts';
import { clearLogs, readLogs } from '../../results/run-store/node-logs.ts';
import { setupRecordOf } from '../../stages/adapter-check/setup-record.ts';
import { needsChangeCheck, tryChanges } from '../../stages/adapter-check/try-changes.ts';
import { withAdapterCheck } from '../../stages/adapter-check/with-adapter-check.ts';
import { isAccepted } from '../../stages/checks/check-kind.ts';
import { runChecks, type Batch, type Fixture } from '../../stages/checks/run-checks.ts';
import { toleratingCleanup, type StageContext } from '../../stages/stage.ts';
import { examinedCluster } from '../../stages/testbed/examined-cluster.ts';
import { setupClusterOptions } from '../../stages/testbed/setup-cluster.ts';
import { LabError } from '../../support/lab-error.ts';
import { describeOverload, isSpoiled, limitFactorMax, repeatSchedules } from '../../support/overload.ts';
import { apiLogFolder } from './api-files.ts';
import type { ApiCheck } from './check.ts';
import { nodesElectLeader } from './checks/start.ts';
import type { ApiEvidence, ApiOptions } from './examination.ts';
import type { ApiFailure, ApiResult } from './api-result.ts';
import { courseworkLeaderMs, defaultLimits } from './limits.ts';
import { SkipError } from './mismatch.ts';
import { untriedResult } from './run-check.ts';
import { apiKind, SharedCluster } from './shared-cluster.ts';

/** Makes a node use the RPCs of `docs/reference/rpc.md`, if it supports them. */
export const examinedEnvironment = { RAFT_RPC: 'on' };

export async function runOnRealNodes(
  node: BuiltNode,
  context: StageContext,
  options: ApiOptions,
): Promise<ApiEvidence> {
  const logDirectory = apiLogFolder(context);
  let features: ApiEvidence['features'] = [];
  const fixture: Fixture<ApiCheck, ApiResult> = async function* (_, signal) {
    const checksChanges = options.checksChanges === true;
    let note = '';
    for (const extension of repeatSchedules['longer-limits']) {
      const limitFactor = (context.limitFactor ?? 1) * extension;
      const own = {
        ...context,
        limitFactor,
        onProgress: (text: string) => context.onProgress?.(note + text),
      };
      const settings = await setupClusterOptions(node, own, logDirectory, checksChanges);
      const { create, source } = withAdapterCheck(
        toleratingCleanup(node, own),
        context.signal,
        'operations',
        own.onProgress,
      );
      own.onProgress('starting nodes');
      await clearLogs(logDirectory);
      const env = { ...examinedEnvironment, ...settings.env };
      await using cluster = await create({ ...examinedCluster, ...settings, source, env });
      using meter = startLoadMeter(cluster);
      const { voters } = settings;
      const batch = new ClusterBatch(
        node,
        cluster,
        { ...own, signal },
        { ...options, voters, extension, note, meter },
      );
      try {
        yield batch;
      } finally {
        ({ features } = batch.shared);
      }
      if (batch.spoiled !== undefined) {
        note = `again, since ${batch.spoiled} timed out under load: `;
        continue;
      }
      if (checksChanges && batch.isIntact && (await needsChangeCheck(node, voters.length)))
        await tryChanges(node, cluster, settings, own).catch((error: unknown) => rethrow(cluster, error));
      return;
    }
  };
  const results = await runChecks(apiKind, options.checks, fixture, {
    ...context,
    onResult({ outcome }) {
      if (outcome === 'passed') options.onStarted?.();
    },
  });
  // The files are complete only after the cluster was disposed of.
  return { results, features, output: await readLogs(logDirectory) };
}

interface BatchOptions extends ApiOptions {
  readonly voters: Cluster['nodes'];
  /** The factor by which a repetition has extended the time limits. It is part of the context's `limitFactor`. */
  readonly extension: number;
  readonly note: string;
  readonly meter: LoadMeter;
}

/**
 * All checks on one real cluster. The batch tells the faults of the machine from those of the nodes. Each check builds
 * on the earlier ones, so none runs after one that load has spoiled.
 */
class ClusterBatch implements Batch<ApiCheck, ApiResult> {
  readonly checks: readonly ApiCheck[];
  readonly note: string;
  readonly shared: SharedCluster;
  /** The name of the check that may have timed out only because of load. */
  spoiled: string | undefined;
  /** Whether all nodes are still up and serving, so that the adapter's membership changes can be tried on them. */
  isIntact = true;
  readonly #node: BuiltNode;
  readonly #cluster: Cluster;
  readonly #context: StageContext;
  readonly #options: BatchOptions;
  readonly #leaderMs: number;
  readonly #beganMs = performance.now();
  readonly #failed = new AbortController();
  #clientStall: LabError | undefined;

  constructor(node: BuiltNode, cluster: Cluster, context: StageContext, options: BatchOptions) {
    [this.#node, this.#cluster, this.#context, this.#options] = [node, cluster, context, options];
    ({ checks: this.checks, note: this.note } = options);
    this.#leaderMs = options.isCoursework === true ? courseworkLeaderMs : defaultLimits.leaderMs;
    const limits = Object.entries({ ...defaultLimits, leaderMs: this.#leaderMs });
    this.shared = new SharedCluster(cluster, {
      limits: Object.fromEntries(limits.map(([name, ms]) => [name, ms * (context.limitFactor ?? 1)])),
      signal: AbortSignal.any([context.signal, this.#failed.signal]),
      voters: options.voters,
    });
    void cluster.failure?.then((error) => this.#failed.abort(cluster.shortages?.explain(error) ?? error));
    cluster.onClientStall?.(({ message }) => (this.#clientStall ??= new LabError('environment', message)));
  }

  async run(check: ApiCheck): Promise<ApiResult | undefined> {
    if (this.spoiled !== undefined) return this.#afterOverload(check, this.spoiled);
    const result = await this.shared.run(check).catch((error: unknown) => rethrow(this.#cluster, error));
    this.#failed.signal.throwIfAborted();
    if (result === undefined) return undefined;
    this.#requireNoShortage(result);
    this.#noteFormation(result);
    this.isIntact &&= leavesNodesIntact(result, this.#context);
    if (!this.#isSpoiled(result)) return result;
    this.spoiled = check.name;
    return this.#afterOverload(check, check.name);
  }

  /** Leaves the check to the next cluster, unless this one has the longest limits. */
  #afterOverload(check: ApiCheck, late: string): ApiResult | undefined {
    if (this.#options.extension !== limitFactorMax) return undefined;
    return untriedResult(
      check,
      new SkipError('overload', describeOverload(`the API check ${late} ran out of time`)),
    );
  }

  /** A shortage or a late client program explains a missing response, but no wrong one. */
  #requireNoShortage(result: ApiResult): void {
    if (result.outcome !== 'failed' || hasWrongResponse(result) || result.hasExited === true) return;
    const excuse = this.#cluster.shortages?.explain(`the API check ${result.name}.`) ?? this.#clientStall;
    if (excuse !== undefined) throw excuse;
  }

  /** With an adapter, its check has timed the formation. */
  #noteFormation({ name, outcome }: ApiResult): void {
    if (this.#node.spec.adapter !== undefined || name !== nodesElectLeader.name || outcome !== 'passed')
      return;
    setupRecordOf(this.#node).formationMs = performance.now() - this.#beganMs;
  }

  #isSpoiled(result: ApiResult): boolean {
    const load = this.#options.meter.lap();
    // A store may take its time, for example to shut down. Longer limits would not give such a check evidence.
    const isStoresOwn =
      !guaranteesOf(this.#cluster).keepsTimeLimits &&
      result.outcome === 'skipped' &&
      result.cause === 'no-evidence';
    return (
      !isStoresOwn &&
      mayBeTimeout(result, load.ms >= Math.min(this.#leaderMs, defaultLimits.callMs)) &&
      isSpoiled({ kind: 'timeout', load }, this.#options.extension)
    );
  }
}

function rethrow({ shortages }: Cluster, error: unknown): never {
  throw shortages?.explain(error) ?? error;
}

/** A failure leaves the nodes intact only if it is a wrong response. The user must have accepted it, or no later stage runs. */
function leavesNodesIntact(result: ApiResult, { expected }: StageContext): boolean {
  if (result.outcome === 'skipped') return result.cause !== 'earlier-failure';
  if (result.outcome !== 'failed') return result.outcome === 'passed';
  return isAccepted(apiKind, expected, result) && hasWrongResponse(result) && result.hasExited !== true;
}

function hasWrongResponse({ evidence: [{ exchanges }] }: ApiFailure): boolean {
  const last = exchanges.at(-1)?.outcome;
  return last?.kind === 'answer' && last.answer.status === 200;
}

const serverError = 500;

/**
 * Returns whether a slow machine could explain why a check did not pass. That is the case if the check hit a
 * time limit, or if the node's last response was "no leader" or "outcome unknown". Any other wrong response
 * that came in time would be wrong on a fast machine too.
 */
function mayBeTimeout(result: ApiResult, hasReachedLimit: boolean): boolean {
  if (result.outcome !== 'failed') return result.outcome === 'skipped' && hasReachedLimit;
  if (result.hasExited === true || result.wasAsleep === true || result.isDecided === true) return false;
  const last = result.evidence[0].exchanges.at(-1)?.outcome;
  return hasReachedLimit || (last?.kind === 'answer' && last.answer.status > serverError);
}
