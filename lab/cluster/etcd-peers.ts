/**
 * Peers for a member of etcd. Both ends of a link ask each other for a stream of messages, and keep it open. Snapshots
 * go by requests of their own.
 */
import { Agent, createServer, get, request, type IncomingMessage, type ServerResponse } from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../support/lab-error.ts';
import type { Answer, Call } from '../formats/history/rpc.ts';
import type { NodeId } from '../formats/history/history.ts';
import { frameAt, frameOf, nobody } from './protocols/etcd/framings.ts';
import { readAnswer, readCall, writeAnswer, writeCall } from './protocols/etcd/messages.ts';
import { PlayedMembers } from './protocols/etcd/played-members.ts';
import { readMessage, writeMessage, type Message } from './protocols/etcd/raftpb.ts';
import {
  openEach,
  type PeerAddresses,
  type PeerEvents,
  type PeersCluster,
  type PlayedPeer,
} from './played-peers.ts';

/** Before it asks again for the stream of a member that is down. */
const againMs = 20;
/** Members of all later versions take this one for compatible. */
const version = '3.4.0';

export function openEtcdPeers(addresses: PeerAddresses, events: PeerEvents, cluster: PeersCluster) {
  const { voters, names, token } = cluster;
  const members = new PlayedMembers(addresses.name, voters, names, token);
  return openEach(addresses.peers, (name) => {
    const way = { node: addresses.node, to: addresses.name, url: `http://${names.get(name)}`, members };
    return new EtcdPeer(name, { ...way, isMember: voters.includes(name) }, events);
  });
}

const hexadecimal = (member: string): string => BigInt(member).toString(16);

interface Way {
  /** The address of the real member, and its name. */
  readonly node: string;
  readonly to: NodeId;
  /** The peer's own address. */
  readonly url: string;
  readonly members: PlayedMembers;
  /** Otherwise the node does not know it in the beginning. */
  readonly isMember: boolean;
}

interface OpenCall {
  readonly call: Call;
  readonly isHeartbeat: boolean;
  readonly resolve: (answer: Answer | undefined) => void;
}

class EtcdPeer implements PlayedPeer {
  readonly server = createServer((incoming, answer) => this.#serve(incoming, answer));
  readonly #name: NodeId;
  readonly #way: Way;
  readonly #events: PeerEvents;
  #open: OpenCall[] = [];
  /** The stream on which the member hears this peer, once it has asked for it. */
  #toMember: ServerResponse | undefined;
  /** One connection, so that messages keep their order. */
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  #fromMember: ReturnType<typeof get> | undefined;
  #isOver = false;

  constructor(name: NodeId, way: Way, events: PeerEvents) {
    this.#name = name;
    this.#way = way;
    this.#events = events;
    if (way.isMember) this.server.once('listening', () => this.#ask());
  }

  call(call: Call, isHeartbeat: boolean): Promise<Answer | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const message = writeCall(this.#way.members.write(call), isHeartbeat);
      this.#open.push({ call, isHeartbeat, resolve });
      if (call.type === 'InstallSnapshot') this.#sendSnapshot(message, call.data);
      else this.#send(message);
      // It answers none, and an answer that the lab made up would tell a term that it may have left.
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
    this.#leaveUnanswered();
  }

  get #ends(): Pick<Message, 'from' | 'to'> {
    const { members, to } = this.#way;
    return { from: members.idOf(this.#name), to: members.idOf(to) };
  }

  get #headers() {
    const { from, to } = this.#ends;
    return {
      'x-server-from': hexadecimal(from),
      'x-raft-to': hexadecimal(to),
      'x-etcd-cluster-id': this.#way.members.cluster,
      'x-server-version': version,
      'x-min-cluster-version': '3.0.0',
      // A member that has lost its log knows nobody. To this address it answers all the same.
      'x-peerurls': this.#way.url,
    };
  }

  #serve(incoming: IncomingMessage, answer: ServerResponse): void {
    answer.setHeader('x-server-version', version);
    if (incoming.method === 'GET' && incoming.url?.startsWith('/raft/stream/') === true) {
      answer.flushHeaders();
      // Appends may go on a stream of their own, but need not.
      if (!incoming.url.startsWith('/raft/stream/message/')) return;
      this.#toMember = answer;
      answer.once('close', () => {
        if (this.#toMember === answer) this.#toMember = undefined;
      });
      return;
    }
    const parts: Buffer[] = [];
    incoming.on('data', (part: Buffer) => parts.push(part));
    incoming.once('end', () => {
      const isMessage =
        incoming.method === 'POST' && (incoming.url === '/raft' || incoming.url === '/raft/snapshot');
      answer.writeHead(isMessage ? 204 : 404).end();
      if (!isMessage) return;
      const body = Buffer.concat(parts);
      if (incoming.url === '/raft') this.#hear(body);
      else {
        const frame = frameAt(body, 0);
        if (frame !== undefined) this.#hear(frame.content, body.toString('latin1', frame.end));
      }
    });
  }

  /** Asks the member for its messages, again and again until it is there. */
  #ask(): void {
    if (this.#isOver) return;
    const [{ node }, headers] = [this.#way, this.#headers];
    this.#fromMember = get(`http://${node}/raft/stream/message/${headers['x-server-from']}`, {
      headers,
      agent: false,
    });
    this.#fromMember.on('error', this.#leaveUnanswered);
    this.#fromMember.once('close', () => setTimeout(() => this.#ask(), againMs).unref());
    this.#fromMember.once('response', (stream) => {
      let rest: Buffer = Buffer.of();
      stream.on('error', () => undefined);
      // It refuses peers that it does not know, and may answer them by requests of its own.
      if (stream.statusCode !== 200) return void stream.resume();
      stream.once('close', this.#leaveUnanswered);
      stream.on('data', (data: Buffer) => {
        rest = Buffer.concat([rest, data]);
        for (let frame = frameAt(rest, 0); frame !== undefined; frame = frameAt(rest, 0)) {
          this.#hear(frame.content);
          rest = rest.subarray(frame.end);
        }
      });
    });
  }

  #hear(bytes: Buffer, database?: string): void {
    if (this.#isOver) return;
    try {
      const message = readMessage(bytes);
      if (message.from === nobody) return;
      this.#way.members.isCalled(this.#name, message.to);
      const call = readCall(message, database);
      if (call === undefined) this.#takeAnswer(message);
      else
        this.#events.onCall(this.#name, this.#way.members.read(call), (reply) => {
          const answer = writeAnswer(message, reply);
          if (answer !== undefined) this.#send(answer);
        });
    } catch (error) {
      this.#events.onBadLine(this.#name, messageOf(error));
    }
  }

  #takeAnswer(message: Message): void {
    for (const open of this.#open) {
      const answer = readAnswer(message, open.call, open.isHeartbeat);
      if (answer === undefined) continue;
      // It gives one answer to appends that came together. If the open ones took each later answer in turn, a call
      // that is repeated would never get its own.
      const isRepeated = (one: OpenCall): boolean =>
        one.isHeartbeat === open.isHeartbeat && isDeepStrictEqual(one.call, open.call);
      this.#close(isRepeated, answer);
      return;
    }
  }

  readonly #leaveUnanswered = (): void => this.#close(() => true, undefined);

  #close(isMeant: (open: OpenCall) => boolean, answer: Answer | undefined): void {
    const closed = this.#open.filter(isMeant);
    this.#open = this.#open.filter((open) => !closed.includes(open));
    for (const { resolve } of closed) resolve(answer);
  }

  #send(message: Partial<Message>): void {
    const bytes = writeMessage({ ...this.#ends, ...message });
    if (this.#toMember === undefined) this.#post('/raft', bytes);
    else this.#toMember.write(frameOf(bytes));
  }

  #sendSnapshot(message: Partial<Message>, database: string): void {
    const frame = frameOf(writeMessage({ ...this.#ends, ...message }));
    this.#post('/raft/snapshot', Buffer.concat([frame, Buffer.from(database, 'latin1')]));
  }

  #post(path: string, body: Buffer): void {
    const options = { method: 'POST', headers: this.#headers, agent: this.#agent };
    const outgoing = request(`http://${this.#way.node}${path}`, options);
    outgoing.on('response', (answer) => answer.resume());
    // The node is down.
    outgoing.on('error', this.#leaveUnanswered);
    outgoing.end(body);
  }
}
