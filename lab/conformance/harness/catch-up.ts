/**
 * Brings the node up to date with a fake leader. The leader assumes nothing about which requests a follower
 * accepts, and gives up only after it has tried every way that Raft allows.
 */
import { showsLeader } from './calls.ts';
import { fillerWrite } from './commands.ts';
import { findLostEntry, requireEntry } from './log-end.ts';
import { Inconclusive } from './outcome.ts';
import type { FakePeers, HarnessContext } from './peers.ts';
import { heartbeatMs } from './settings.ts';
import { startingPoints } from './starting-points.ts';
import type { FakeLog } from './fake-log.ts';
import type { Timeout } from './witness.ts';
import type { RpcResponse } from '../../formats/history/rpc.ts';

type Context = HarnessContext & { readonly peers: FakePeers };

/** The part of `FakeLeader` that catching up needs. */
interface Leader {
  readonly name: string;
  readonly term: number;
  readonly log: FakeLog;
  readonly matchIndex: number;
  readonly lastIndex: number;
  readonly isReplicated: boolean;
  readonly resendSnapshot: (() => Promise<unknown>) | undefined;
  isSilent: boolean;
  sendBatch(previous: number): Promise<RpcResponse | undefined>;
  write(key: string, value: string): unknown;
  startNewTerm(): void;
}

/** How long to wait for the response to each further attempt. A response that comes later still counts. */
const attemptMs = 3 * heartbeatMs;

/**
 * Sends the node the leader's log. Returns a `Timeout` if the node does not acknowledge all of it, and throws
 * `ViolationError` if the node turns out to have lost an entry.
 */
export async function catchUp(harness: Context, leader: Leader): Promise<Timeout | undefined> {
  const { time, peers, settings } = harness;
  // At first the leader does not resend acknowledged entries, because that would repair a lost entry unseen.
  const endMs = time.nowMs + settings.electionMs[1];
  do {
    if (await tryEveryWay(harness, leader)) return undefined;
    await time.wait(heartbeatMs);
  } while (time.nowMs < endMs);
  return peers.whileIsolated(async () => {
    await lookForLostEntry(harness, leader);
    const { timeout } = await time.retry(
      () => {
        requireNoOtherLeader(harness, leader);
        leader.startNewTerm();
        return tryEveryWay(harness, leader);
      },
      (isDone) => isDone,
    );
    return timeout;
  });
}

/** Returns whether the node has acknowledged the whole log. */
async function tryEveryWay(harness: Context, leader: Leader): Promise<boolean> {
  if (await sendEntries(harness, leader)) return true;
  await leader.resendSnapshot?.();
  // Only a new entry can get an acknowledgement from a node that has committed the whole log, and that rejects
  // both empty requests and requests that start before its commit index.
  if (leader.lastIndex <= harness.judge.index.commits.highestIndex)
    leader.write(fillerWrite.key, fillerWrite.value);
  return sendEntries(harness, leader);
}

async function sendEntries(harness: Context, leader: Leader): Promise<boolean> {
  while (!leader.isReplicated) if (!(await advance(harness, leader))) return false;
  return true;
}

/** Sends entries from one starting point after another. Returns whether the node acknowledged any new entry. */
async function advance({ time, judge }: Context, leader: Leader): Promise<boolean> {
  const { matchIndex, lastIndex, log, name, term } = leader;
  const lowest = Math.max(matchIndex, log.base.index);
  for (const previous of startingPoints(lowest, lastIndex - 1, [lowest, judge.index.commits.highestIndex])) {
    const sending = leader.sendBatch(previous);
    const response = await (previous === lowest ? sending : time.within(sending, attemptMs));
    judge.throwIfViolated();
    if (response !== undefined && response.term > term)
      throw new Inconclusive(`n1 follows its leader ${name}`, `it had moved on to term ${response.term}`);
    if (leader.matchIndex > matchIndex) return true;
  }
  return false;
}

/** A node that rejects every request may have lost an entry. Its vote request shows whether it has. */
async function lookForLostEntry(harness: Context, leader: Leader): Promise<void> {
  leader.isSilent = true;
  const request = await findLostEntry(harness);
  leader.isSilent = false;
  const acknowledged = { index: leader.matchIndex, term: leader.log.termAt(leader.matchIndex) ?? 0 };
  if (request !== undefined)
    requireEntry(request, acknowledged, `after it rejected entries of ${leader.name}`);
}

/** If the node has led in the meantime, it may have committed entries that the fake leader does not have. */
function requireNoOtherLeader({ peers }: Context, { name, term }: Leader): void {
  if (peers.rpcsSince(0).some((call) => showsLeader(call) && call.term > term))
    throw new Inconclusive(`n1 follows its leader ${name}`, 'it became leader itself');
}
