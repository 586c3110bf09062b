/** The lines that write or read while all clocks run. Each returns whether its line succeeded. */
import { listed } from '../../check/format.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { ClockedExecutor } from './executor.ts';
import type { ClockedNode, ClockedWrite } from './clocked-node.ts';
import { harmOfRead } from './harm.ts';
import { demand, runUntil, tick } from './healed.ts';
import { Turn } from './turn.ts';

/** Many round trips, so that a slow operation is seldom sent twice, but far below the limit of a stall. */
const retryMs = 500;
/** The nodes have converged, so a read needs at most a few heartbeats. */
const readBackMs = 1_000;

/** Of a long log, each leader is asked for the first and the last writes, and for some between them. */
const sampled = { first: 10, last: 20, every: 8 };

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
  if (f === 'read') await outlastLeases(executor);
  const writes: ClockedWrite[] = [];
  const served = new Set<ClockedNode>();
  const isServed = async (ms: number): Promise<boolean> => {
    for (const { node, outcome } of writes) if (outcome === 'acknowledged') served.add(node);
    const unserved = targets().filter((node) => !served.has(node));
    for (const node of ms % retryMs === 0 ? unserved : [])
      if (f === 'write') writes.push(await executor.write(node, operation));
      else
        await read(
          executor,
          node,
          key,
          (hasSucceeded) => hasSucceeded && served.add(node),
          !executor.isolated.has(node),
        );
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
    for (const key of unread)
      await read(executor, leader, key, (hasSucceeded) => hasSucceeded && unread.delete(key));
  for (const _ of executor.ticks(readBackMs)) if (unread.size > 0) await tick(executor);
  return unread.size === 0;
}

/** Reads the keys at the leader. Unless hashes show the others' states, each of them leads in turn. Call it after `converge`. */
export async function readAtEachLeader(executor: ClockedExecutor): Promise<void> {
  await overtake(executor);
  const { connected, leader, writes } = executor;
  if (leader === undefined) return;
  await readAsLeader(executor, leader);
  // A snapshot may restore the hash, but not the state.
  if (!executor.hasCompacted && connected.every(({ status }) => status?.appliedHash !== undefined)) return;
  const unseen = writes.filter(({ seenAt }) => seenAt === undefined);
  for (const node of connected) if (node !== leader) await readAsLeader(executor, node);
  if (unseen.some(({ seenAt }) => seenAt !== undefined)) await readAsLeader(executor, leader);
}

/** Hashes can be compared only at equal indices. So the log must grow past a node that has applied more than the leader. */
async function overtake(executor: ClockedExecutor): Promise<void> {
  const { connected, leader } = executor;
  if (leader === undefined) return;
  const lead = Math.max(...connected.map(({ applied }) => applied)) - leader.applied;
  if (lead <= 0 || lead > executor.writes.length) return;
  for (let sent = 0; sent < lead; sent++) await executor.write(leader);
  await converge(executor);
}

async function readAsLeader(executor: ClockedExecutor, node: ClockedNode): Promise<void> {
  const { connected, writes } = executor;
  for (const each of connected) await each.refresh();
  const turn = new Turn(
    executor,
    node,
    connected.filter((peer) => peer !== node),
  );
  if (executor.ending() !== undefined || !(await turn.elect())) return;
  // This commits the earlier entries even without a no-op, and shows that no lease has outlasted its term.
  await executor.write(node);
  if (!(await turn.commit())) return;
  const unread = new Set(
    writes.flatMap(({ key }, at) =>
      at % sampled.every === 0 || at < sampled.first || at >= writes.length - sampled.last ? key : [],
    ),
  );
  for (const key of unread) await read(executor, node, key, () => unread.delete(key));
  await turn.serve(() => unread.size === 0);
  await turn.catchUp();
}

/** Executes a line that sends reads, and does not wait. By default, they are of the latest acknowledged write. */
export async function sendReads(
  executor: ClockedExecutor,
  node: ClockedNode,
  action: ActionOf<'send'>,
): Promise<boolean> {
  const { key = executor.writes.findLast(({ outcome }) => outcome === 'acknowledged')?.key } = action;
  if (key === undefined) return false;
  await outlastLeases(executor);
  for (let sent = 0; sent < action.count; sent++) await read(executor, node, key, () => undefined, false);
  return true;
}

/** Lets the clock of each leader that may have been deposed catch up (`clock-lags.ts`). */
async function outlastLeases(executor: ClockedExecutor): Promise<void> {
  for (const node of executor.running) await node.refresh();
  for (const holder of executor.running.filter(({ leads, term }) => leads && term < executor.highestTerm))
    await new Turn(executor, holder, []).passTime(executor.lags?.lagMs(holder) ?? 0);
}

/** A lease outlasts its term on a stopped clock, so the caller makes sure that no deposed leader has one. */
function read(
  executor: ClockedExecutor,
  node: ClockedNode,
  key: string,
  onEnd: (hasSucceeded: boolean) => void,
  isSettled = true,
): Promise<void> {
  const known = executor
    .writesOf(key)
    .filter(({ outcome, seenAt }) => outcome === 'acknowledged' || seenAt !== undefined);
  return node.read(key, (result) => {
    const writes = executor.writesOf(key);
    const harm =
      result && harmOfRead({ node: node.id, value: result.value, latest: known.at(-1), isSettled }, writes);
    if (harm !== undefined) executor.end({ harm });
    const [source, ...others] = writes.filter(({ value }) => value === result?.value);
    if (source !== undefined && others.length === 0) source.seenAt ??= node.id;
    onEnd(result !== undefined);
  });
}
