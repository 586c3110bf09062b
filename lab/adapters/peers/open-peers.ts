/** Opens fake peers that use the peer protocol of the node under test. */
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { protocolFor, type KnownProtocol } from '../protocols/known-protocols.ts';
import type { PeerAddresses, PeerEvents, PeersCluster, PeerSimulator } from './peer-simulator.ts';
import { openTcpPeers } from './tcp-peers.ts';

export async function openPeers(
  protocol: KnownProtocol | undefined,
  addresses: PeerAddresses,
  events: PeerEvents,
  cluster: PeersCluster,
): Promise<PeerSimulator> {
  if (protocol === undefined || protocol === 'rpc') return openTcpPeers(addresses, events);
  if (protocol !== 'etcd')
    return withWholeSnapshots(await openTcpPeers(addresses, events, protocolFor(protocol, cluster.names)));
  const { openEtcdPeers } = await import('./etcd-peers.ts');
  const peers = withWholeSnapshots(await openEtcdPeers(addresses, events, cluster));
  return { ...peers, dropsForwardedRequests: true };
}

/**
 * Wraps the fake peers for etcd and hashicorp/raft. These libraries expect a whole snapshot in one message.
 * So the wrapper collects the `InstallSnapshot` chunks, and sends them together when the last chunk arrives.
 * For each earlier chunk, it sends a heartbeat instead.
 */
function withWholeSnapshots(peers: PeerSimulator): PeerSimulator {
  const partial = new Map<string, string>();
  const call = async (from: NodeId, call: Call, isHeartbeat = false): Promise<RpcResponse | undefined> => {
    if (call.type !== 'InstallSnapshot') return peers.call(from, call, isHeartbeat);
    const transfer = `${from} ${call.term} ${call.lastIncludedIndex}`;
    const before = call.offset === 0 ? '' : (partial.get(transfer) ?? '');
    const isNext = call.offset === before.length;
    if (isNext) partial.set(transfer, before + call.data);
    if (isNext && call.done) return peers.call(from, { ...call, offset: 0, data: before + call.data });
    const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    const response = await peers.call(from, { type: 'AppendEntries', term: call.term, ...nothing }, true);
    return response && { term: response.term, ...(!isNext && { nextOffset: before.length }) };
  };
  return { ...peers, call, assemblesChunks: true };
}
