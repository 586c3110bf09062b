/** Filters that decide what happens to each RPC that the node sends. */
import type { Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries, isVoteRequest } from './calls.ts';

/**
 * - `delivered`: the peer handles the request and responds.
 * - `held`: the peer handles it, but the response is delayed until `FakePeers.release`.
 * - `lost`: the peer never receives it.
 * - `refused`: the peer rejects a vote request, as if it had voted for itself in that term.
 * - `discarded`: the peer discards a snapshot, and asks for it again.
 */
export type Delivery = 'delivered' | 'held' | 'lost' | 'refused' | 'discarded';
export type DeliveryFilter = (to: NodeId, call: Call) => Delivery;

export const allDelivered: DeliveryFilter = () => 'delivered';
export const allLost: DeliveryFilter = () => 'lost';
export const votesRefused: DeliveryFilter = (_, call) => (isVoteRequest(call) ? 'refused' : 'delivered');

/** Drops all RPCs to these peers. */
export function lostTo(...peers: readonly NodeId[]): DeliveryFilter {
  return (to) => (peers.includes(to) ? 'lost' : 'delivered');
}

/**
 * Delivers vote requests to these peers only. Pre-votes reach all peers, so that the node does start an
 * election.
 */
export function onlyVotesOf(...voters: readonly NodeId[]): DeliveryFilter {
  return (to, call) => (isVoteRequest(call) && !voters.includes(to) ? 'lost' : 'delivered');
}

/** Delivers entries to these peers only. Heartbeats reach all peers. */
export function onlyAppendsTo(...receivers: readonly NodeId[]): DeliveryFilter {
  return (to, call) => (carriesEntries(call) && !receivers.includes(to) ? 'lost' : 'delivered');
}

/** Applies `delivery` to the first matching RPC to each peer, and delivers all others. */
export function once(delivery: Delivery, matches: (call: Call) => boolean): DeliveryFilter {
  const affected = new Set<NodeId>();
  return (to, call) => {
    if (affected.has(to) || !matches(call)) return 'delivered';
    affected.add(to);
    return delivery;
  };
}
