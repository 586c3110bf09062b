/** The fake peers of one node under test. They send RPCs to the node and respond to its RPCs. */
import { once } from 'node:events';
import type { Server } from 'node:net';
import { parseAddress } from '../../support/address.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';

export interface PeerEvents {
  /**
   * Called when the node sends an RPC to the peer `to`. The handler can call `respond` at once, later or
   * never. Only the first call of `respond` has an effect.
   * @param lose drops the RPC. If the protocol matches responses to requests by their order, `lose` closes
   * the connection.
   */
  onCall(to: NodeId, call: Call, respond: (response: RpcResponse) => void, lose?: () => void): void;
  /** Called when the node sends data that is invalid in its peer protocol. */
  onBadLine(to: NodeId, problem: string, error?: unknown): void;
}

export interface PeerSimulator extends AsyncDisposable {
  /**
   * Sends an RPC from the peer `from` to the node. Resolves with the response, or with undefined if the
   * connection closes first. The RPCs of one peer arrive in order.
   * @param isHeartbeat whether the RPC is a pure heartbeat
   */
  call(from: NodeId, call: Call, isHeartbeat?: boolean): Promise<RpcResponse | undefined>;
  /** Closes every connection between a peer and the node. The next RPC reconnects. */
  hangUp(peer: NodeId): void;
  /** Set if followers forward client requests through the peer protocol. A fake leader never responds to those. */
  readonly dropsForwardedRequests?: true;
  /** Set if the node receives a snapshot in one message, whatever chunks a test case sends. */
  readonly assemblesChunks?: true;
}

export interface PeerAddresses {
  /** The addresses that the node dials to reach its peers. The fake peers listen on them. */
  readonly peers: ReadonlyMap<NodeId, string>;
  /** The address of the node's peer port. */
  readonly node: string;
  /** The node's name. */
  readonly name: NodeId;
}

/** The cluster settings that some systems, such as etcd, use to compute their member IDs. */
export interface PeersCluster {
  readonly voters: readonly NodeId[];
  /** Each node's advertised address. */
  readonly names: ReadonlyMap<NodeId, string>;
  readonly token: string;
}

/** One fake peer, which sends and receives RPCs in the node's peer protocol. */
export interface FakePeer {
  /** The server that accepts the node's connections. `openEach` starts and closes it. */
  readonly server: Server;
  call(call: Call, isHeartbeat: boolean): Promise<RpcResponse | undefined>;
  hangUp(): void;
  /**
   * Closes the connections for good. If the fake peer reconnected, a late RPC could reach a different node
   * that now listens on the same address.
   */
  end(): void;
}

/** Creates the fake peers, and resolves when all of them are listening. */
export async function openEach(
  peers: PeerAddresses['peers'],
  make: (name: NodeId) => FakePeer,
): Promise<PeerSimulator> {
  await using opened = new AsyncDisposableStack();
  const fakePeers = new Map<NodeId, FakePeer>();
  for (const [name, address] of peers) {
    const peer = make(name);
    fakePeers.set(name, peer);
    opened.defer(async () => {
      const closed = new Promise((resolve) => peer.server.close(resolve));
      peer.end();
      await closed;
    });
    // An error in accepting a connection must not crash the lab. An error in listening still rejects the
    // `once` below.
    peer.server.on('error', () => undefined).listen(parseAddress(address));
    await once(peer.server, 'listening');
  }
  const resources = opened.move();
  const peerOf = (name: NodeId): FakePeer => {
    const peer = fakePeers.get(name);
    if (peer === undefined)
      throw new Error(`${name} is not one of the peers ${[...fakePeers.keys()].join(', ')}`);
    return peer;
  };
  return {
    call: (from, call, isHeartbeat = false) => peerOf(from).call(call, isHeartbeat),
    hangUp: (name) => peerOf(name).hangUp(),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
