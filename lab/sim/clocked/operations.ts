/** The lines that write or read while all clocks run. Each returns whether its line succeeded. */
import { listed } from '../../check/format.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { ClockedExecutor } from './executor.ts';
import type { ClockedNode, ClockedWrite } from './clocked-node.ts';
import { harmOfRead } from './harm.ts';
import { demand, runUntil, tick } from './healed.ts';

/** Many round trips, so that a slow operation is seldom sent twice, but far below the limit of a stall. */
const retryMs = 500;
/** The nodes have converged, so a read needs at most a few heartbeats. */
const readBackMs = 1_000;

/** Sends writes until one is acknowledged, and all connected nodes have applied it. */
export function converge(executor: ClockedExecutor): Promise<boolean> {
  const writes: ClockedWrite[] = [];
  let dueMs = 0;
  let goal: number | undefined;
  return demand(executor, async (ms) => {
    const { leader, connected } = executor;
    goal ??= writes.find(({ appliedBy }) => appliedBy !== undefined)?.appliedBy;
    const behind = connected.filter(({ applied }) => applied < (goal ?? Infinity));
    if (behind.length === 0) return undefined;
    if (leader !== undefined && ms >= dueMs) {
      writes.push(await executor.write(leader));
      dueMs = ms + retryMs;
    }
    if (goal !== undefined)
      return `a committed command is not applied by ${listed(behind.map(({ id }) => id))}`;
    return writes.length === 0 ? 'no node becomes the leader' : 'no new command is committed and applied';
  });
}

/**
 * Repeats an operation until each target has served it.
 * @param targets is called for each attempt, because the leader can change
 */
export async function performOperation(
  executor: ClockedExecutor,
  operation: ActionOf<'perform'>,
  targets: () => readonly ClockedNode[],
): Promise<boolean> {
  const { f, key = '', at } = operation;
  if (f === 'read' && !(await converge(executor))) return false;
  const writes: ClockedWrite[] = [];
  const served = new Set<ClockedNode>();
  const isServed = async (ms: number): Promise<boolean> => {
    for (const { node, outcome } of writes) if (outcome === 'acknowledged') served.add(node);
    const unserved = targets().filter((node) => !served.has(node));
    for (const node of ms % retryMs === 0 ? unserved : [])
      if (f === 'write') writes.push(await executor.write(node, operation));
      else await read(executor, node, key, () => served.add(node));
    return served.size > 0 && unserved.length === 0;
  };
  // A follower may refuse every request.
  if (at !== 'leader') return runUntil(executor, isServed);
  return demand(executor, async (ms) => ((await isServed(ms)) ? undefined : `no ${f} of ${key} succeeds`));
}

/** Reads the keys of all writes whose outcome is known. Call it after `converge`. */
export async function readBack(executor: ClockedExecutor): Promise<boolean> {
  const { leader, writes } = executor;
  const unread = new Set(
    writes.flatMap(({ outcome, key }) => (outcome === 'acknowledged' || outcome === 'rejected' ? key : [])),
  );
  if (leader !== undefined)
    for (const key of unread) await read(executor, leader, key, () => unread.delete(key));
  for (const _ of executor.ticks(readBackMs)) if (unread.size > 0) await tick(executor);
  return unread.size === 0;
}

/** A lease outlasts its term on a stopped clock, so a read is evidence only after `converge`. */
function read(executor: ClockedExecutor, node: ClockedNode, key: string, onRead: () => void): Promise<void> {
  const latest = executor.writesOf(key).findLast(({ outcome }) => outcome === 'acknowledged');
  return node.read(key, (value) => {
    const harm = harmOfRead({ node: node.id, value, latest }, executor.writesOf(key));
    if (harm !== undefined) executor.end({ harm });
    onRead();
  });
}
