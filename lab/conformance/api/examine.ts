/**
 * The stage `api`: starts a cluster, checks each requirement of the contract, and reports every violation.
 * It always terminates, because every wait has a timeout. Nodes that crash are restarted between
 * checks.
 */
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/plan/features.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { NodeOutput } from '../../results/report/node-output.ts';
import { killOnAbort } from '../../cluster/kill-on-abort.ts';
import { catalogue } from './catalogue.ts';
import type { ApiCheck } from './check.ts';
import { ExaminedNodes } from './examined-nodes.ts';
import { exchange, featuresIn, jsonObjectOf } from './exchange.ts';
import type { CheckFinding } from './finding.ts';
import { defaultLimits, storeChecksMs, type DoctorLimits } from './limits.ts';
import { Mismatch, SkipError } from './mismatch.ts';
import { clearLogs, readLogs } from '../../results/run-store/node-logs.ts';
import { runCheck, skippedFinding } from './run-check.ts';
import { examinedCluster } from '../../stages/testbed/examined-cluster.ts';

/** After this many unexpected node exits, the remaining checks are skipped. Each would only cost another restart. */
const exitsMax = 10;
/**
 * After this many request timeouts, the remaining checks are skipped, because each timeout costs `callMs`.
 */
const timeoutsMax = 20;

/**
 * The environment variables that make a node use the RPCs of `docs/reference/rpc.md`, if the node supports those RPCs.
 */
export const examinedEnvironment = { RAFT_RPC: 'on' };

/**
 * Creates the cluster on which the checks run.
 * @param cleanup the stack whose disposal removes the cluster
 */
export async function clusterToExamine(
  cleanup: AsyncDisposableStack,
  { create, source }: BuiltNode,
  options: Pick<ClusterOptions, 'runId' | 'env' | 'readyTimeoutMs' | 'logDirectory'>,
): Promise<Cluster> {
  await clearLogs(options.logDirectory);
  const env = { ...examinedEnvironment, ...options.env };
  return cleanup.use(await create({ ...examinedCluster, ...options, source, env }));
}

/** Reads what the nodes printed. Call this after the cluster was disposed of, which completes the files. */
export function examinedOutput(logDirectory: string): Promise<NodeOutput> {
  return readLogs(logDirectory);
}

/** Returns the features that all responding nodes list, and whether every request for them timed out. */
export async function examinedFeatures(
  cluster: Cluster,
  timeoutMs: number,
  voters = cluster.nodes,
): Promise<{ readonly features: readonly Feature[]; readonly hasTimedOut: boolean }> {
  const request = { method: 'GET', path: '/status', timeoutMs } as const;
  const statuses = await Promise.all(
    voters.map((name) => exchange(name, cluster.endpoint(name, 'observer'), request)),
  );
  return {
    features: [...featuresIn(statuses.filter((status) => jsonObjectOf(status) !== undefined))],
    hasTimedOut: statuses.every(({ outcome }) => outcome.kind === 'none' && outcome.code === 'timeout'),
  };
}

export interface ExamineOptions {
  readonly limits?: Partial<DoctorLimits>;
  /** On abort, the nodes are killed, and the current and the remaining checks are reported as skipped. */
  readonly signal?: AbortSignal;
  /** The checks to run. The default is all checks. */
  readonly checks?: readonly ApiCheck[] | undefined;
  /** The nodes to examine, if the cluster also has spares. */
  readonly voters?: Cluster['nodes'];
}

/**
 * Runs the checks, and yields one finding for each. Starts and stops nodes as needed; the caller disposes of
 * the cluster. Throws only if the lab cannot launch the nodes at all, for example if the command does not
 * exist. Later errors in the lab are reported as skipped checks.
 */
export async function* examine(cluster: Cluster, options: ExamineOptions = {}): AsyncGenerator<CheckFinding> {
  const { signal } = options;
  const nodes = new ExaminedNodes(cluster, { ...defaultLimits, ...options.limits }, signal, options.voters);
  const interruption = new SkipError('lab', 'the examination was interrupted');
  const unlessInterrupted = async <T>(work: () => Promise<T>, otherwise: T): Promise<T> => {
    const isAborted = (): boolean => signal?.aborted === true;
    if (isAborted()) return otherwise;
    const [end] = await Promise.allSettled([killOnAbort(cluster, nodes.names, signal, work())]);
    if (isAborted()) return otherwise;
    if (end.status === 'rejected') throw end.reason;
    return end.value;
  };
  let blocker = await unlessInterrupted(() => startCluster(nodes), interruption);
  const untilNs = cluster.clock.nowNs() + (nodes.guarantees.keepsTimeLimits ? Infinity : storeChecksMs * 1e6);
  for (const check of options.checks ?? catalogue) {
    if (cluster.clock.nowNs() > untilNs)
      blocker ??= new SkipError(
        'earlier-failure',
        `the earlier checks took more than ${storeChecksMs / 1_000} s`,
      );
    if (signal?.aborted) blocker = interruption;
    const runsWithNodesDown = check.runsWithNodesDown === true && blocker?.skipCause === 'earlier-failure';
    if (blocker !== undefined && !runsWithNodesDown) {
      yield skippedFinding(check, blocker);
      continue;
    }
    nodes.faults = [];
    const finding = await unlessInterrupted(
      () => runCheck(nodes, check),
      skippedFinding(check, interruption),
    );
    yield finding;
    if (finding.outcome === 'skipped' && finding.cause === 'unmapped')
      blocker = new SkipError(finding.cause, finding.reason);
    blocker ??= await unlessInterrupted(() => recoverNodes(nodes), interruption);
  }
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
