/**
 * `raft-lab doctor`: goes through the contract point by point on a cluster that has not been started yet, and
 * names each difference. The examination always ends: every wait has a limit, and a node that dies is started
 * again.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ChosenCluster } from '../../cluster/choose-cluster.ts';
import type { Cluster, ClusterOptions } from '../../cluster/cluster.ts';
import { catalogue } from './catalogue.ts';
import type { Check } from './check.ts';
import type { CheckFinding } from './finding.ts';
import { judge, notTried } from './judge.ts';
import { defaultLimits, type DoctorLimits } from './limits.ts';
import { Mismatch, NotTriedError } from './mismatch.ts';
import { ExaminedNodes } from './examined-nodes.ts';
import { drawPlan } from '../../formats/plan/draw-plan.ts';

/** When nodes have ended by themselves this many times, the rest is not tried. */
const exitsMax = 10;
/** After this many calls without a whole answer, the rest is not tried: each call takes `callMs`. */
const timeoutsMax = 20;

/** Three nodes show everything that the contract asks of one, and of one among others. */
const examinedNodes = 3;
const { nodes, voters, heartbeatMs, electionMs, snapshotEntries } = drawPlan({
  seed: 0,
  nodes: examinedNodes,
  durationMs: 1_000,
  kinds: [],
  rate: 1,
});
/** The options of a cluster to examine that do not depend on the node. */
export const examinedCluster = { nodes, voters, heartbeatMs, electionMs, snapshotEntries };
/** The environment of its nodes: those that can are to talk in the calls of `docs/rpc.md`. */
export const examinedEnvironment = { RAFT_RPC: 'on' };

/** @param cleanup removes the cluster and its logs */
export async function clusterToExamine(
  cleanup: AsyncDisposableStack,
  { create, source }: ChosenCluster,
  options: Pick<ClusterOptions, 'runId' | 'env' | 'readyTimeoutMs'>,
): Promise<Cluster> {
  const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-doctor-'));
  cleanup.defer(() => rm(logDirectory, { recursive: true, force: true }));
  const env = { ...examinedEnvironment, ...options.env };
  return cleanup.use(await create({ ...examinedCluster, ...options, source, logDirectory, env }));
}

export interface ExamineOptions {
  readonly limits?: Partial<DoctorLimits>;
  /** When it is aborted, the check under way is finished, and the others are reported as not tried. */
  readonly signal?: AbortSignal;
  /** The checks to try, instead of all. */
  readonly checks?: readonly Check[] | undefined;
}

/**
 * Yields one finding for each check, as they come. Starts and stops nodes as needed; the caller disposes of
 * the cluster. Throws if the lab cannot start the nodes at all, as with a command that is no program. From
 * then on it never throws: a failure of the lab becomes findings that were not tried.
 */
export async function* examine(cluster: Cluster, options: ExamineOptions = {}): AsyncGenerator<CheckFinding> {
  const nodes = new ExaminedNodes(cluster, { ...defaultLimits, ...options.limits });
  let obstacle = await admit(nodes);
  for (const check of options.checks ?? catalogue) {
    if (options.signal?.aborted) obstacle = new NotTriedError('lab', 'the examination was interrupted');
    const triesAnyway = check.triesAnyway === true && obstacle?.why !== 'lab';
    if (obstacle !== undefined && !triesAnyway) {
      yield notTried(check, obstacle);
      continue;
    }
    yield await judge(nodes, check);
    obstacle ??= await revive(nodes);
  }
}

/** The first start. Returns the obstacle to most checks, if there is one. */
async function admit(nodes: ExaminedNodes): Promise<NotTriedError | undefined> {
  await nodes.startAll();
  const missing = nodes.names.filter((node) => nodes.starts.get(node) !== 'up');
  if (missing.length === 0) return undefined;
  return new NotTriedError('earlier-failure', `not up: ${missing.join(', ')} (see the check "starts")`);
}

/** Brings back nodes that ended or fell silent, so that the next check finds all of them. */
async function revive(nodes: ExaminedNodes): Promise<NotTriedError | undefined> {
  const exits = nodes.records.exits.length;
  if (exits >= exitsMax) {
    return new NotTriedError('earlier-failure', `nodes have ended by themselves ${exits} times so far`);
  }
  const { timeouts } = nodes.records;
  if (timeouts >= timeoutsMax)
    return new NotTriedError(
      'earlier-failure',
      `${timeouts} calls have waited in vain so far, ${nodes.limits.callMs / 1_000} s each`,
    );
  try {
    await nodes.end(await nodes.silent(), 'kill');
    await nodes.restart(nodes.down);
    return undefined;
  } catch (error) {
    if (!(error instanceof Mismatch)) return NotTriedError.from(error);
    return new NotTriedError('earlier-failure', `${error.seen}, when it was to be started again`);
  }
}
