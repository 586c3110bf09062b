/** The lines that run all clocks on a network without loss. Only they demand progress. */
import { listed } from '../../check/format.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import { tickMs, type ClockedCluster } from './clocked-cluster.ts';
import type { ClockedNode, Write } from './clocked-node.ts';

const pollEveryMs = 100;
const writeEveryMs = 500;
/** A leader counts once it has kept all nodes in its term for this long. */
const stableMs = 1_000;
const deadlockMs = 5_000;

/** When a cluster has made no progress. MIT's tests allow 10 s for an agreement, however many elections it takes. */
const limits = {
  inOneTermMs: 15_000,
  /** Elections can be unlucky. */
  totalMs: 60_000,
  /** A retry loop without a pause would use up the run's budget before `inOneTermMs`. */
  busy: { ms: 3_000, responses: 3_000 },
};

export function waitForLeader(cluster: ClockedCluster): Promise<boolean> {
  let stable = { term: -1, sinceMs: 0 };
  return runUntil(cluster, (ms) => {
    const leader = leaderOf(cluster);
    const isFollowed = cluster.running.every(
      ({ term, blockedMs }) => term === leader?.term && blockedMs < stableMs / 2,
    );
    if (leader?.term !== stable.term) stable = { term: leader?.term ?? -1, sinceMs: ms };
    return isFollowed && ms - stable.sinceMs >= stableMs
      ? undefined
      : 'the nodes do not agree on a lasting leader';
  });
}

/** Sends writes until one is acknowledged, and all running nodes have applied it. */
export function converge(cluster: ClockedCluster): Promise<boolean> {
  const writes: Write[] = [];
  let dueMs = 0;
  let goal: number | undefined;
  return runUntil(cluster, async (ms) => {
    goal ??= writes.find(({ appliedBy }) => appliedBy !== undefined)?.appliedBy;
    const behind = cluster.running.filter(({ applied }) => applied < (goal ?? Infinity));
    if (behind.length === 0) return undefined;
    const leader = leaderOf(cluster);
    if (leader !== undefined && ms >= dueMs) {
      writes.push(await cluster.write(leader));
      dueMs = ms + writeEveryMs;
    }
    if (goal !== undefined)
      return `a committed command is not applied by ${listed(behind.map(({ id }) => id))}`;
    return writes.length === 0 ? 'no node becomes the leader' : 'no new command is committed and applied';
  });
}

/** Reads the keys of all writes whose outcome is known. Call it after `converge`, when no lease can be stale. */
export async function readBack(cluster: ClockedCluster): Promise<void> {
  const leader = leaderOf(cluster);
  const unread = new Set(
    cluster.writes.filter(({ outcome }) => outcome === 'acknowledged' || outcome === 'rejected'),
  );
  for (const write of unread)
    await leader?.read(write.key, (isWritten) => {
      unread.delete(write);
      const seen = `${write.node.id} has ${write.outcome} the write of ${write.key}, but a later read ${isWritten ? 'finds' : 'misses'} it.`;
      const witness = { node: leader.id, key: write.key };
      if (isWritten !== (write.outcome === 'acknowledged'))
        cluster.end({ harm: { kind: isWritten ? 'different-commands' : 'lost-write', seen, witness } });
    });
  for (const _ of cluster.ticks(stableMs)) if (unread.size > 0) await tick(cluster);
}

function leaderOf({ running }: ClockedCluster): ClockedNode | undefined {
  return running.filter(({ leads }) => leads).toSorted((a, b) => b.term - a.term)[0];
}

/** The nodes take turns, so that equal timeouts do not split the vote for ever, as they would not in real time. */
async function tick({ running, network }: ClockedCluster): Promise<void> {
  for (const node of running) {
    await node.clock.advance(tickMs);
    await network.roundTrip(({ caller }) => (caller === node || !caller.process.isUp ? 'deliver' : 'wait'));
  }
}

/** @param whatLacks returns undefined once the goal is reached */
async function runUntil(
  cluster: ClockedCluster,
  whatLacks: (ms: number) => Promise<string | undefined> | string | undefined,
): Promise<boolean> {
  const { network, running, nodes, timeoutFactor } = cluster;
  if (2 * running.length <= nodes.length) return false;
  await network.release();
  let since = { term: -1, ms: 0, responses: 0 };
  for (const ms of cluster.ticks(Infinity)) {
    await tick(cluster);
    if (ms % pollEveryMs !== 0) continue;
    for (const node of running) await node.poll();
    const lack = await whatLacks(ms);
    if (lack === undefined) return true;
    const term = Math.max(...running.map((node) => node.term));
    if (term !== since.term) since = { term, ms, responses: network.responses };
    const [inTermMs, responses] = [ms - since.ms, network.responses - since.responses];
    const isBusy =
      inTermMs >= timeoutFactor * limits.busy.ms && responses >= timeoutFactor * limits.busy.responses;
    if (!isBusy && inTermMs < timeoutFactor * limits.inOneTermMs && ms < timeoutFactor * limits.totalMs)
      continue;
    const effort = isBusy ? ` and ${responses.toLocaleString('en-US')} RPCs` : '';
    const seen = `On a healed network, ${lack} within ${Math.round(ms / 1_000)} s${effort}.`;
    const [slowest] = running.toSorted((a, b) => a.applied - b.applied || Number(b.leads) - Number(a.leads));
    cluster.end({ harm: { kind: 'no-progress', seen, ...(slowest && { witness: { node: slowest.id } }) } });
    for (const { process, clock } of running) process.findDeadlocks?.(clock.nowNs() - deadlockMs * nsPerMs);
  }
  return false;
}
