/** Assertions about when the node votes, campaigns and steps down. */
import type { RpcResponse } from '../../../formats/history/rpc.ts';

import { isAppend, isCampaign } from '../calls.ts';
import { violation, type Claim } from '../outcome.ts';
import { heartbeatMs } from '../settings.ts';
import type { Harness } from '../harness.ts';
import { isGrant } from '../witness.ts';
import { succeed } from './liveness.ts';

/** The node counts as having stepped down once it misses this many heartbeats in a row. */
const missedHeartbeats = 4;

/** On an overloaded machine, heartbeats that the node sent before it stepped down can arrive this late. */
const lateDeliveryMs = 2_000;

/** Asserts that the vote was not granted. */
export function notVote(response: RpcResponse | undefined, why: string, claim: Claim): void {
  if (isGrant(response))
    throw violation({ granted: response }, 'no vote', `n1 voted for a candidate ${why}`, claim);
}

/**
 * Stops the fake leader, then calls `interfere` repeatedly, and asserts that the node still starts an
 * election.
 */
export async function campaignDespite(
  harness: Harness,
  expected: string,
  seen: string,
  interfere: () => unknown,
  claim?: Claim,
): Promise<void> {
  harness.stopLeader();
  const since = harness.peers.received.length;
  const hasCampaigned = async (): Promise<boolean> => {
    await interfere();
    return harness.peers.rpcsSince(since).some(isCampaign);
  };
  await succeed(harness, hasCampaigned, expected, seen, claim);
}

/** Asserts that the node stops sending heartbeats in `term`. */
export async function notLead(harness: Harness, term: number, why: string, claim: Claim): Promise<void> {
  const endMs = harness.time.nowMs + lateDeliveryMs;
  for (;;) {
    const since = harness.peers.received.length;
    await harness.time.wait(missedHeartbeats * heartbeatMs);
    const sent = harness.peers.rpcsSince(since).find((call) => isAppend(call) && call.term === term);
    if (sent === undefined) return;
    if (harness.time.nowMs >= endMs)
      throw violation({ sent }, `no heartbeat of term ${term}, ${why}`, 'n1 kept sending them', claim);
  }
}
