/** The transport for the peer protocol of `docs/reference/rpc.md`: JSON lines over TCP. */
import type { NodeId } from '../../core/ids.ts';
import { type Accept, openPeers } from '../peers.ts';
import type { Transport, TransportOptions } from '../transport.ts';
import { MalformedLine } from './fields.ts';
import { LineReader } from './line-reader.ts';
import { fieldsOf, RpcPeer } from './rpc-peer.ts';

export function openRpcPeers(options: TransportOptions): Promise<Transport> {
  const { id, events } = options;
  const peers = new Map<NodeId, RpcPeer>();
  for (const [name, address] of options.peers) {
    peers.set(name, new RpcPeer(id, address, (messages) => events.onMessages(name, messages)));
  }
  return openPeers(options, peers, acceptRequests(peers));
}

/** The first request on a connection identifies the peer. */
function acceptRequests(peers: ReadonlyMap<NodeId, RpcPeer>): Accept {
  return (connection) => {
    const reader = new LineReader();
    return (chunk) => {
      for (const line of reader.push(chunk)) {
        const request = fieldsOf(line);
        const name = request.text('from');
        const peer = peers.get(name);
        if (peer === undefined) throw new MalformedLine(`${name.slice(0, 64)} is not in RAFT_PEERS`);
        connection.peer ??= name;
        if (connection.peer !== name)
          throw new MalformedLine(`expected requests from ${connection.peer}, saw ${name}`);
        peer.request(connection.socket, request);
      }
    };
  };
}
