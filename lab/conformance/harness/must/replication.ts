/** Assertions about the entries that the node accepts as a follower, and sends as a leader. */
import type { RpcResponse } from '../../../formats/history/rpc.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { lateRepair } from '../../../check/rules/impacts.ts';
import { completes, ignoreTestEnd, advice, violation, type Claim } from '../outcome.ts';
import type { FakeLeader } from '../fake-leader.ts';
import type { Harness } from '../harness.ts';
import { isGrant } from '../witness.ts';

/**
 * Asserts that a response to AppendEntries does not acknowledge the entry at `index`. A node may also report
 * success with a lower `matchIndex`.
 */
export function notAccept(
  response: RpcResponse | undefined,
  index: number,
  why: string,
  claim?: Claim,
): void {
  if (isGrant(response) && (response.matchIndex ?? index) >= index)
    throw violation({ granted: response }, 'a rejection', `n1 accepted ${why}`, claim);
}

/** Asserts that the node accepts the whole log of its leader, in one of the ways that Raft allows. */
export async function acceptEntries(leader: FakeLeader, when: string): Promise<void> {
  const { term, lastIndex } = leader;
  const timedOut = await leader.tryToReplicate();
  const expected = `n1 to accept the entries of ${leader.name} up to index ${lastIndex}`;
  if (timedOut !== undefined)
    throw violation(
      { timedOut },
      expected,
      `n1 did not accept them in any form for ${timedOut.ms} ms ${when}`,
      { proves: 'takes-entries' },
    );
  if (leader.term !== term)
    throw advice(leader.inaction, expected, `n1 accepted them only in a new term ${when}`);
}

/** How long a leader gets to repair a log after a write. */
const repairMs = 3_000;

/**
 * Asserts that the node replicates its log to `peer` up to `index` within the liveness timeout.
 * @param describe returns the texts for the failure report, given the last index that the peer has received
 */
export async function bringUpToDate(
  harness: Harness,
  peer: NodeId,
  index: number,
  describe: (end: number) => readonly [expected: string, seen: string],
): Promise<void> {
  const { log } = harness.peers.follower(peer);
  const lastIndex = (): Promise<number> => Promise.resolve(log.last.index);
  const { result, timeout } = await harness.time.retry(lastIndex, (last) => last >= index);
  if (timeout === undefined) return;
  const [expected, seen] = describe(result);
  // Some leaders repair a log only when they have a new entry. No write waits for that follower then.
  void harness.client.write('z', 'one').catch(ignoreTestEnd);
  const repair = harness.time.until(`${peer} catches up`, () => log.last.index >= index, {
    withinMs: repairMs,
  });
  const proves = 'followers-catch-up';
  if (!(await completes(repair))) throw violation({ timedOut: timeout }, expected, seen, { proves });
  const message = `${seen}, and caught up only after the next write`;
  throw violation({ timedOut: timeout }, expected, message, { proves }, lateRepair);
}
