/** Peers that speak the protocol of the node's library. */
import type { Answer, Call } from '../formats/history/rpc.ts';
import type { NodeId } from '../formats/history/history.ts';
import { wireFor, type KnownWire } from './protocols/wire-for.ts';
import type { PeerAddresses, PeerEvents, PeersCluster, PeerSimulator } from './played-peers.ts';
import { openTcpPeers } from './tcp-peers.ts';

export async function openPeers(
  wire: KnownWire | undefined,
  addresses: PeerAddresses,
  events: PeerEvents,
  cluster: PeersCluster,
): Promise<PeerSimulator> {
  if (wire === undefined || wire === 'rpc') return openTcpPeers(addresses, events);
  if (wire !== 'etcd')
    return withWholeSnapshots(await openTcpPeers(addresses, events, wireFor(wire, cluster.names)));
  const { openEtcdPeers } = await import('./etcd-peers.ts');
  return withWholeSnapshots(await openEtcdPeers(addresses, events, cluster));
}

/** These libraries send a snapshot whole. So its pieces wait here for the last one, and a heartbeat goes in their place. */
function withWholeSnapshots(peers: PeerSimulator): PeerSimulator {
  const begun = new Map<NodeId, string>();
  const call = async (from: NodeId, call: Call, isHeartbeat = false): Promise<Answer | undefined> => {
    if (call.type !== 'InstallSnapshot') return peers.call(from, call, isHeartbeat);
    const before = call.offset === 0 ? '' : (begun.get(from) ?? '');
    const isNext = call.offset === before.length;
    if (isNext) begun.set(from, before + call.data);
    if (isNext && call.done) return peers.call(from, { ...call, offset: 0, data: before + call.data });
    const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    const answer = await peers.call(from, { type: 'AppendEntries', term: call.term, ...nothing }, true);
    return answer && { term: answer.term, ...(!isNext && { nextOffset: before.length }) };
  };
  return { ...peers, call };
}
