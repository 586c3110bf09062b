/** The lines that wait for a state, while all clocks run. Each returns whether its line succeeded. */
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { ClockedExecutor } from './executor.ts';
import type { ClockedNode } from './clocked-node.ts';
import { demand, runUntil } from './healed.ts';

/**
 * A leader counts once it has kept all nodes in its term for this long. It must exceed an election timeout, so
 * that a follower without heartbeats would have campaigned.
 */
const stableMs = 1_000;

export function waitForLeader(executor: ClockedExecutor): Promise<boolean> {
  const lastingMs = executor.cluster.elections?.timeoutMsMax ?? stableMs;
  let stable = { term: -1, sinceMs: 0 };
  return demand(executor, (ms) => {
    const { leader, connected } = executor;
    const isFollowed = connected.every(
      ({ term, blockedMs }) => term === leader?.term && blockedMs < stableMs / 2,
    );
    if (leader?.term !== stable.term) stable = { term: leader?.term ?? -1, sinceMs: ms };
    return isFollowed && ms - stable.sinceMs >= lastingMs
      ? undefined
      : 'the nodes do not agree on a lasting leader';
  });
}

export async function waitFor(
  executor: ClockedExecutor,
  { until, withinMs }: ActionOf<'wait'>,
  nodes: readonly ClockedNode[],
): Promise<boolean> {
  if (until === 'leader' && withinMs === undefined) return waitForLeader(executor);
  const applied = Math.max(...executor.nodes.map((node) => node.applied));
  const states: Partial<Record<typeof until, () => boolean>> = {
    leader: () => executor.leader !== undefined,
    'no-leader': () => executor.leader === undefined,
    leads: () => nodes.some((node) => node === executor.leader),
    'catches-up': () => nodes.every((node) => node.isUp && node.applied >= applied),
    'has-snapshot': () => nodes.every((node) => (node.status?.snapshotIndex ?? -1) >= node.applied),
    'has-uncommitted': () =>
      nodes.every(({ status }) => (status?.lastLogIndex ?? 0) > (status?.commitIndex ?? Infinity)),
    responses: () => executor.writes.every(({ outcome }) => outcome !== 'open'),
  };
  const holds = states[until];
  if (holds === undefined) throw new TypeError(`"wait ${until}" needs one clock`);
  return holds() || runUntil(executor, holds, withinMs);
}
