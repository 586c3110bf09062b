/** The lab in the place of all peers of one node: they call the node, and answer its calls. */
import { once } from 'node:events';
import type { Server } from 'node:net';
import { parseAddress } from './proxy/address.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { Answer, Call } from '../formats/history/rpc.ts';

export interface PeerEvents {
  /**
   * The node calls `to`. `answer` may be called at once, later, or never; only its first call counts.
   * @param lose tells that no answer will come, for protocols in which a connection ends with each lost message
   */
  onCall(to: NodeId, call: Call, answer: (answer: Answer) => void, lose?: () => void): void;
  /** The node sent something that is not as its protocol says. */
  onBadLine(to: NodeId, problem: string): void;
}

export interface PeerSimulator extends AsyncDisposable {
  /**
   * `from` calls the node. Resolves with the answer, or with undefined if the connection ended before it came.
   * Calls of one peer arrive in the order in which they were made.
   * @param isHeartbeat whether the call only shows that its leader is there
   */
  call(from: NodeId, call: Call, isHeartbeat?: boolean): Promise<Answer | undefined>;
  /** Ends every connection between a peer and the node. The next call dials again. */
  hangUp(peer: NodeId): void;
}

export interface PeerAddresses {
  /** The node's addresses for its peers, at which the lab listens. */
  readonly peers: ReadonlyMap<NodeId, string>;
  /** The node's own address for its peers. */
  readonly node: string;
  /** The node's name. */
  readonly name: NodeId;
}

/** By this the members of some systems know each other. */
export interface PeersCluster {
  readonly voters: readonly NodeId[];
  /** By node, the address at which every node reaches it. */
  readonly names: ReadonlyMap<NodeId, string>;
  readonly token: string;
}

/** One peer, which makes and takes calls in the node's protocol. */
export interface PlayedPeer {
  /** Takes the node's connections. `openEach` has it listen, and closes it. */
  readonly server: Server;
  call(call: Call, isHeartbeat: boolean): Promise<Answer | undefined>;
  hangUp(): void;
  /** Hangs up for good: another node may listen at this node's address by the next call. */
  end(): void;
}

/** Resolves when the lab listens in the place of every peer. */
export async function openEach(
  peers: PeerAddresses['peers'],
  make: (name: NodeId) => PlayedPeer,
): Promise<PeerSimulator> {
  await using opened = new AsyncDisposableStack();
  const played = new Map<NodeId, PlayedPeer>();
  for (const [name, address] of peers) {
    const peer = make(name);
    played.set(name, peer);
    opened.defer(async () => {
      const closed = new Promise((resolve) => peer.server.close(resolve));
      peer.end();
      await closed;
    });
    // An error in accepting one connection must not end the lab. One in listening rejects the next line.
    peer.server.on('error', () => undefined).listen(parseAddress(address));
    await once(peer.server, 'listening');
  }
  const resources = opened.move();
  const peerOf = (name: NodeId): PlayedPeer => {
    const peer = played.get(name);
    if (peer === undefined)
      throw new Error(`${name} is not one of the peers ${[...played.keys()].join(', ')}`);
    return peer;
  };
  return {
    call: (from, call, isHeartbeat = false) => peerOf(from).call(call, isHeartbeat),
    hangUp: (name) => peerOf(name).hangUp(),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
