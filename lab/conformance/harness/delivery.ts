/** Which calls of the node its peers answer. */
import type { Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries, isVoteRequest } from './calls.ts';

/** How a call of the node ends. A vote is `refused` by a peer that has voted for itself in that term. */
export type Delivery = 'answered' | 'held' | 'lost' | 'refused';
export type DeliveryFilter = (to: NodeId, call: Call) => Delivery;

export const allDelivered: DeliveryFilter = () => 'answered';
export const allLost: DeliveryFilter = () => 'lost';
/** Each peer refuses its vote at once. */
export const votesRefused: DeliveryFilter = (_, call) => (isVoteRequest(call) ? 'refused' : 'answered');

/** These peers hear nothing, and the others answer. */
export function lostTo(...peers: readonly NodeId[]): DeliveryFilter {
  return (to) => (peers.includes(to) ? 'lost' : 'answered');
}

/** Only these peers answer requests for votes. All answer pre-votes, so that the node gets to ask. */
export function onlyVotesOf(...voters: readonly NodeId[]): DeliveryFilter {
  return (to, call) => (isVoteRequest(call) && !voters.includes(to) ? 'lost' : 'answered');
}

/** Appends with entries reach these peers only. Heartbeats reach everyone. */
export function onlyAppendsTo(...receivers: readonly NodeId[]): DeliveryFilter {
  return (to, call) => (carriesEntries(call) && !receivers.includes(to) ? 'lost' : 'answered');
}

/** The first such call to each peer has this fate, and all later ones are answered. */
export function once(fate: Delivery, isMeant: (call: Call) => boolean): DeliveryFilter {
  const struck = new Set<NodeId>();
  return (to, call) => {
    if (struck.has(to) || !isMeant(call)) return 'answered';
    struck.add(to);
    return fate;
  };
}
