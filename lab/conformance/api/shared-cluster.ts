/**
 * A running cluster that the API checks share, one check at a time. Nodes that crash are restarted between checks. A
 * check always ends, because every wait has a timeout.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { killOnAbort } from '../../cluster/kill-on-abort.ts';
import type { Feature } from '../../formats/plan/features.ts';
import type { CheckKind } from '../../stages/checks/check-kind.ts';
import { runChecks, type RunOptions } from '../../stages/checks/run-checks.ts';
import { catalogue } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import { ExaminedNodes } from './examined-nodes.ts';
import { featuresIn } from './exchange.ts';
import type { ApiResult } from './api-result.ts';
import { defaultLimits, storeChecksMs, type ApiLimits } from './limits.ts';
import { Mismatch, SkipError } from './mismatch.ts';
import { runCheck, untriedResult } from './run-check.ts';

/** After this many unexpected node exits, the remaining checks are skipped. Each would only cost another restart. */
const exitsMax = 10;
/**
 * After this many request timeouts, the remaining checks are skipped, because each timeout costs `callMs`.
 */
const timeoutsMax = 20;

export const apiKind: CheckKind<ApiResult> = {
  noun: 'check',
  failureOf(result) {
    if (result.outcome !== 'failed') return undefined;
    // An exit has its own rule, so that an accepted wrong response cannot hide a crash.
    return { api: result.name, seen: result.seen, ...(result.hasExited && { rule: 'runs-on' }) };
  },
  checksOf: ({ api }) => (api === undefined ? [] : [api]),
};

interface SharedClusterOptions {
  readonly limits?: Partial<ApiLimits>;
  /** On abort, the nodes are killed. */
  readonly signal?: AbortSignal | undefined;
  /** The nodes to check, if the cluster also has spares. */
  readonly voters?: Cluster['nodes'];
}

/** Starts and stops nodes as needed. The caller disposes of the cluster. */
export class SharedCluster {
  readonly #nodes: ExaminedNodes;
  readonly #signal: AbortSignal | undefined;
  /** No check begins after this time. Undefined until the nodes were started. */
  #untilNs: number | undefined;
  /** Why the remaining checks are skipped. */
  #blocker: SkipError | undefined;

  constructor(cluster: Cluster, { limits, signal, voters }: SharedClusterOptions = {}) {
    this.#nodes = new ExaminedNodes(cluster, { ...defaultLimits, ...limits }, signal, voters);
    this.#signal = signal;
  }

  /** The features that all nodes listed in their last status. */
  get features(): readonly Feature[] {
    return featuresIn(this.#nodes.records.latestStatuses);
  }

  /**
   * Resolves with undefined if the check is aborted. Throws only if the lab cannot launch the nodes at all, for example
   * if the command does not exist. A later error in the lab makes the check inconclusive.
   */
  async run(check: ApiCheck): Promise<ApiResult | undefined> {
    const { cluster, names } = this.#nodes;
    const [end] = await Promise.allSettled([killOnAbort(cluster, names, this.#signal, this.#run(check))]);
    if (this.#signal?.aborted === true) return undefined;
    if (end.status === 'rejected') throw end.reason;
    return end.value;
  }

  async #run(check: ApiCheck): Promise<ApiResult> {
    const blocker = (this.#blocker ??= await this.#prepareNodes());
    const runsWithNodesDown = check.runsWithNodesDown === true && blocker?.skipCause === 'earlier-failure';
    if (blocker !== undefined && !runsWithNodesDown) return untriedResult(check, blocker);
    this.#nodes.faults = [];
    const result = await runCheck(this.#nodes, check);
    if (result.outcome === 'inconclusive' && result.isUnmapped === true)
      this.#blocker = new SkipError('unmapped', result.reason);
    return result;
  }

  /** Returns a reason to skip the remaining checks, if there is one. */
  async #prepareNodes(): Promise<SkipError | undefined> {
    const nodes = this.#nodes;
    const { clock } = nodes.cluster;
    const blocker = await (this.#untilNs === undefined ? startCluster(nodes) : recoverNodes(nodes));
    this.#untilNs ??= clock.nowNs() + (nodes.guarantees.keepsTimeLimits ? Infinity : storeChecksMs * 1e6);
    if (blocker !== undefined || clock.nowNs() <= this.#untilNs) return blocker;
    return new SkipError('earlier-failure', `the earlier checks took more than ${storeChecksMs / 1_000} s`);
  }
}

/** Runs checks on a cluster that no load can disturb, such as a simulated one. The default is all checks. */
export async function runOnCluster(
  cluster: Cluster,
  {
    checks = catalogue,
    ...options
  }: { readonly checks?: readonly ApiCheck[] } & SharedClusterOptions & RunOptions<ApiResult> = {},
): Promise<{ readonly results: readonly ApiResult[]; readonly features: readonly Feature[] }> {
  const shared = new SharedCluster(cluster, options);
  const results = await runChecks(
    apiKind,
    checks,
    () => [{ checks, run: (check) => shared.run(check) }],
    options,
  );
  return { results, features: shared.features };
}

/** Starts all nodes. If any fails to start, returns the reason to skip the checks that need all nodes. */
async function startCluster(nodes: ExaminedNodes): Promise<SkipError | undefined> {
  await nodes.startAll();
  const missing = nodes.names.filter((node) => nodes.starts.get(node) !== 'up');
  if (missing.length === 0) return undefined;
  return new SkipError('earlier-failure', `failed to start: ${missing.join(', ')} (see the check "starts")`);
}

/**
 * Restarts crashed or unresponsive nodes before the next check. Returns a reason to skip the remaining
 * checks, if there is one.
 */
async function recoverNodes(nodes: ExaminedNodes): Promise<SkipError | undefined> {
  const exits = nodes.records.exits.length;
  if (exits >= exitsMax) {
    return new SkipError('earlier-failure', `nodes have exited unexpectedly ${exits} times so far`);
  }
  const { timeouts } = nodes.records;
  // A store may block requests during every election.
  if (timeouts >= timeoutsMax && (nodes.guarantees.keepsTimeLimits || nodes.leaderMs < nodes.limits.leaderMs))
    return new SkipError(
      'earlier-failure',
      `${timeouts} requests have timed out so far, after ${nodes.limits.callMs / 1_000} s each`,
    );
  try {
    await nodes.end(await nodes.unresponsive(), 'kill');
    await nodes.restart(nodes.down);
    return undefined;
  } catch (error) {
    if (!(error instanceof Mismatch)) return SkipError.from(error);
    return new SkipError('earlier-failure', `a restart failed: ${error.seen}`);
  }
}
