/**
 * Fake peers for a real etcd member. In etcd's peer protocol, the receiver of messages opens a long-lived
 * HTTP request, and the sender streams its messages in the response. Snapshots are sent as separate HTTP
 * requests.
 */
import { Agent, createServer, get, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../support/lab-error.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { frameAt, frameOf, keepAliveSender } from '../protocols/etcd/framings.ts';
import { readResponse, readCall, types, writeResponse, writeCall } from '../protocols/etcd/messages.ts';
import { FakeMembers } from '../protocols/etcd/fake-members.ts';
import { readMessage, writeMessage, type RaftpbMessage } from '../protocols/etcd/raftpb.ts';
import {
  openEach,
  type PeerAddresses,
  type PeerEvents,
  type PeersCluster,
  type FakePeer,
} from './peer-simulator.ts';

/** The delay before requesting the stream again from a member that is down. */
const retryIntervalMs = 20;
/** The etcd version that the fake peers claim. All later versions accept it as compatible. */
const version = '3.4.0';

export function openEtcdPeers(addresses: PeerAddresses, events: PeerEvents, cluster: PeersCluster) {
  const { voters, names, token } = cluster;
  const members = new FakeMembers(addresses.name, voters, names, token);
  return openEach(addresses.peers, (name) => {
    const link = { node: addresses.node, to: addresses.name, url: `http://${names.get(name)}`, members };
    return new EtcdPeer(name, { ...link, isMember: voters.includes(name) }, events);
  });
}

const hexadecimal = (member: string): string => BigInt(member).toString(16);

interface PeerLink {
  /** The address and the name of the real member. */
  readonly node: string;
  readonly to: NodeId;
  /** The fake peer's advertised URL. */
  readonly url: string;
  readonly members: FakeMembers;
  /**
   * Whether the fake peer is in the initial configuration. If not, the real member initially does not know
   * this peer.
   */
  readonly isMember: boolean;
}

interface OpenCall {
  readonly call: Call;
  readonly isHeartbeat: boolean;
  readonly resolve: (response: RpcResponse | undefined) => void;
}

/** Whether the message has the term and the index with which etcd normally responds to this RPC. */
function isExactResponse({ type, term, index, reject }: RaftpbMessage, call: Call): boolean {
  if (type !== types.appResp || term !== call.term || index === 0) return false;
  if (call.type === 'InstallSnapshot') return !reject && index === call.lastIncludedIndex;
  return call.type === 'AppendEntries' && index === call.prevLogIndex + (reject ? 0 : call.entries.length);
}

class EtcdPeer implements FakePeer {
  readonly server = createServer((incoming, response) => this.#serve(incoming, response));
  readonly #name: NodeId;
  readonly #link: PeerLink;
  readonly #events: PeerEvents;
  #open: OpenCall[] = [];
  /** The stream on which this peer sends to the member, once the member has requested it. */
  #toMember: ServerResponse | undefined;
  /**
   * The agent for POST requests to the member. It uses a single connection, so that messages stay in order.
   */
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  #fromMember: ReturnType<typeof get> | undefined;
  /** The proposal in which the member has published its client URL, until this peer has forwarded it. */
  #publication: RaftpbMessage['entries'] | undefined;
  #isOver = false;

  constructor(name: NodeId, link: PeerLink, events: PeerEvents) {
    this.#name = name;
    this.#link = link;
    this.#events = events;
    if (link.isMember) this.server.once('listening', () => this.#openStream());
  }

  call(call: Call, isHeartbeat: boolean): Promise<RpcResponse | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const message = writeCall(this.#link.members.write(call), isHeartbeat);
      this.#open.push({ call, isHeartbeat, resolve });
      if (call.type === 'InstallSnapshot') this.#sendSnapshot(message, call.data);
      else this.#send(message);
      // etcd does not respond to TimeoutNow, so resolve the RPC without a response. An invented response
      // could carry an outdated term.
      if (call.type === 'TimeoutNow') this.#close(({ call: open }) => open === call, undefined);
    });
  }

  hangUp(): void {
    this.#fromMember?.destroy();
    this.#agent.destroy();
    this.server.closeAllConnections();
  }

  end(): void {
    this.#isOver = true;
    this.hangUp();
    this.#abandonCalls();
  }

  get #ends(): Pick<RaftpbMessage, 'from' | 'to'> {
    const { members, to } = this.#link;
    return { from: members.idOf(this.#name), to: members.idOf(to) };
  }

  get #headers() {
    const { from, to } = this.#ends;
    return {
      'x-server-from': hexadecimal(from),
      'x-raft-to': hexadecimal(to),
      'x-etcd-cluster-id': this.#link.members.cluster,
      'x-server-version': version,
      'x-min-cluster-version': '3.0.0',
      // This header gives the member the fake peer's URL. A member that has lost its log knows no peers, and
      // could not respond otherwise.
      'x-peerurls': this.#link.url,
    };
  }

  #serve(incoming: IncomingMessage, response: ServerResponse): void {
    response.setHeader('x-server-version', version);
    if (incoming.method === 'GET' && incoming.url?.startsWith('/raft/stream/') === true) {
      response.flushHeaders();
      // The member also requests a `msgapp` stream for appends. Leave that stream idle, because etcd accepts
      // appends on the `message` stream too.
      if (!incoming.url.startsWith('/raft/stream/message/')) return;
      this.#toMember = response;
      response.once('close', () => {
        if (this.#toMember === response) this.#toMember = undefined;
      });
      return;
    }
    const parts: Buffer[] = [];
    incoming.on('data', (part: Buffer) => parts.push(part));
    incoming.once('end', () => {
      const isMessage =
        incoming.method === 'POST' && (incoming.url === '/raft' || incoming.url === '/raft/snapshot');
      response.writeHead(isMessage ? 204 : 404).end();
      if (!isMessage) return;
      const body = Buffer.concat(parts);
      if (incoming.url === '/raft') this.#onMessage(body);
      else {
        const frame = frameAt(body, 0);
        if (frame !== undefined) this.#onMessage(frame.content, body.toString('latin1', frame.end));
      }
    });
  }

  /** Requests the member's message stream, and retries whenever it closes. */
  #openStream(): void {
    if (this.#isOver) return;
    const [{ node }, headers] = [this.#link, this.#headers];
    this.#fromMember = get(`http://${node}/raft/stream/message/${headers['x-server-from']}`, {
      headers,
      agent: false,
    });
    this.#fromMember.on('error', this.#abandonCalls);
    this.#fromMember.once('close', () => setTimeout(() => this.#openStream(), retryIntervalMs).unref());
    this.#fromMember.once('response', (stream) => {
      let rest: Buffer = Buffer.of();
      stream.on('error', () => undefined);
      // The member refuses the stream if it does not know this peer. Keep waiting for responses to the RPCs
      // already sent, because the member may send those responses as POST requests.
      if (stream.statusCode !== 200) return void stream.resume();
      stream.once('close', this.#abandonCalls);
      stream.on('data', (data: Buffer) => {
        rest = Buffer.concat([rest, data]);
        for (let frame = frameAt(rest, 0); frame !== undefined; frame = frameAt(rest, 0)) {
          this.#onMessage(frame.content);
          rest = rest.subarray(frame.end);
        }
      });
    });
  }

  #onMessage(bytes: Buffer, database?: string): void {
    if (this.#isOver) return;
    try {
      const message = readMessage(bytes);
      if (message.from === keepAliveSender) return;
      this.#link.members.setId(this.#name, message.to);
      this.#forwardPublication(message);
      const call = readCall(message, database);
      if (call === undefined) this.#matchResponse(message);
      else
        this.#events.onCall(this.#name, this.#link.members.read(call), (reply) => {
          const response = writeResponse(message, reply);
          if (response !== undefined) this.#send(response);
        });
    } catch (error) {
      this.#events.onBadLine(this.#name, messageOf(error));
    }
  }

  /**
   * After each start, a member serves no client until a proposal with its client URL is committed. A fake leader
   * appends no proposals, and the member would repeat it only after more than five seconds. So this peer treats
   * the proposal as delayed until the member leads, and then forwards it, as every etcd follower does.
   */
  #forwardPublication({ type, entries }: RaftpbMessage): void {
    if (type === types.prop && entries.some(({ data }) => data.includes(`http://${this.#link.to}:`)))
      this.#publication = entries;
    if (type !== types.app || this.#publication === undefined) return;
    this.#send({ type: types.prop, entries: this.#publication });
    this.#publication = undefined;
  }

  #matchResponse(message: RaftpbMessage): void {
    // A member drops messages while it installs a snapshot. If the oldest RPC always came first, a dropped one
    // would take the response to its successor, and so would every later RPC.
    const exact = this.#open.filter(({ call }) => isExactResponse(message, call));
    for (const open of [...exact, ...this.#open]) {
      const response = readResponse(message, open.call, open.isHeartbeat);
      if (response === undefined) continue;
      // etcd sends only one response for appends that arrive together. So use this response for every
      // identical RPC that is still waiting. Otherwise a retransmitted RPC would wait forever.
      const isRepeated = (pending: OpenCall): boolean =>
        pending.isHeartbeat === open.isHeartbeat && isDeepStrictEqual(pending.call, open.call);
      this.#close(isRepeated, response);
      return;
    }
  }

  readonly #abandonCalls = (): void => this.#close(() => true, undefined);

  #close(isMeant: (open: OpenCall) => boolean, response: RpcResponse | undefined): void {
    const closed = this.#open.filter(isMeant);
    this.#open = this.#open.filter((open) => !closed.includes(open));
    for (const { resolve } of closed) resolve(response);
  }

  #send(message: Partial<RaftpbMessage>): void {
    const bytes = writeMessage({ ...this.#ends, ...message });
    if (this.#toMember === undefined) this.#post('/raft', bytes);
    else this.#toMember.write(frameOf(bytes));
  }

  #sendSnapshot(message: Partial<RaftpbMessage>, database: string): void {
    const frame = frameOf(writeMessage({ ...this.#ends, ...message }));
    this.#post('/raft/snapshot', Buffer.concat([frame, Buffer.from(database, 'latin1')]));
  }

  #post(path: string, body: Buffer): void {
    const options = { method: 'POST', headers: this.#headers, agent: this.#agent };
    const outgoing = request(`http://${this.#link.node}${path}`, options);
    outgoing.on('response', (response) => response.resume());
    // A connection error means that the node is down, so the pending RPCs will get no response.
    outgoing.on('error', this.#abandonCalls);
    outgoing.end(body);
  }
}
