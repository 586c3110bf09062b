/**
 * Peers for a member of etcd. Both ends of a link ask each other for a stream of messages, and keep it open. Snapshots
 * go by requests of their own.
 */
import {
  Agent,
  createServer,
  get,
  request,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../lab-error.ts';
import type { Answer, Call } from '../history/rpc.ts';
import { parseAddress } from '../links/built-in/address.ts';
import type { NodeId } from '../links/links.ts';
import { readAnswer, readCall, writeAnswer, writeCall } from '../wires/etcd/messages.ts';
import { PlayedMembers } from '../wires/etcd/played-members.ts';
import { readMessage, writeMessage, type Message } from '../wires/etcd/raftpb.ts';
import {
  openEach,
  type PeerAddresses,
  type PeerEvents,
  type PeersCluster,
  type PlayedPeer,
  type PlayedPeers,
} from './played-peers.ts';

/** Before it asks again for the stream of a member that is down. */
const againMs = 20;
/** Members of all later versions take this one for compatible. */
const version = '3.4.0';

export function openEtcdPeers(
  addresses: PeerAddresses,
  events: PeerEvents,
  { voters, names, token }: PeersCluster,
): Promise<PlayedPeers> {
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

interface Open {
  readonly call: Call;
  readonly isHeartbeat: boolean;
  readonly resolve: (answer: Answer | undefined) => void;
}

class EtcdPeer implements PlayedPeer {
  readonly #name: NodeId;
  readonly #way: Way;
  readonly #events: PeerEvents;
  readonly #server: Server;
  #open: Open[] = [];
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
    this.#server = createServer((incoming, answer) => this.#serve(incoming, answer));
  }

  async listen(address: string): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(parseAddress(address), () => resolve());
    });
    if (this.#way.isMember) this.#ask();
  }

  call(call: Call, isHeartbeat: boolean): Promise<Answer | undefined> {
    if (this.#isOver) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const message = writeCall(this.#way.members.write(call), isHeartbeat);
      this.#open.push({ call, isHeartbeat, resolve });
      if (call.type === 'InstallSnapshot') this.#post('/raft/snapshot', this.#framed(message, call.data));
      else this.#send(message);
      // It answers none, and an answer that the lab made up would tell a term that it may have left.
      if (call.type === 'TimeoutNow') this.#close(({ call: open }) => open === call, undefined);
    });
  }

  hangUp(): void {
    this.#fromMember?.destroy();
    this.#agent.destroy();
    this.#server.closeAllConnections();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.hangUp();
    this.#close(() => true, undefined);
    await closed;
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
      const snapshot = incoming.url === '/raft' ? undefined : firstIn(body);
      if (snapshot !== undefined) this.#hear(snapshot.message, snapshot.rest.toString('latin1'));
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
    const leaveUnanswered = (): void => this.#close(() => true, undefined);
    this.#fromMember.on('error', leaveUnanswered);
    this.#fromMember.once('close', () => setTimeout(() => this.#ask(), againMs).unref());
    this.#fromMember.once('response', (stream) => {
      let rest: Buffer = Buffer.of();
      stream.on('error', () => undefined);
      // It refuses peers that it does not know, and may answer them by requests of its own.
      if (stream.statusCode !== 200) return void stream.resume();
      stream.once('close', leaveUnanswered);
      stream.on('data', (data: Buffer) => {
        rest = Buffer.concat([rest, data]);
        for (let first = firstIn(rest); first !== undefined; first = firstIn(rest)) {
          this.#hear(first.message);
          rest = first.rest;
        }
      });
    });
  }

  #hear(bytes: Buffer, database?: string): void {
    if (this.#isOver) return;
    try {
      const message = readMessage(bytes);
      // Some only keep the stream open.
      if (message.from === '0') return;
      this.#way.members.isCalled(this.#name, message.to);
      const call = readCall(message, database);
      if (call === undefined) this.#answered(message);
      else
        this.#events.onCall(this.#name, this.#way.members.read(call), (given) => {
          const answer = writeAnswer(message, given);
          if (answer !== undefined) this.#send(answer);
        });
    } catch (error) {
      this.#events.onBadLine(this.#name, messageOf(error));
    }
  }

  #answered(message: Message): void {
    for (const open of this.#open) {
      const answer = readAnswer(message, open.call, open.isHeartbeat);
      if (answer === undefined) continue;
      // It gives one answer to appends that came together. If the open ones took each later answer in turn, a call
      // that is repeated would never get its own.
      const isRepeated = (one: Open): boolean =>
        one.isHeartbeat === open.isHeartbeat && isDeepStrictEqual(one.call, open.call);
      this.#close(isRepeated, answer);
      return;
    }
  }

  #close(isMeant: (open: Open) => boolean, answer: Answer | undefined): void {
    const closed = this.#open.filter(isMeant);
    this.#open = this.#open.filter((open) => !closed.includes(open));
    for (const { resolve } of closed) resolve(answer);
  }

  #send(message: Partial<Message>): void {
    if (this.#toMember === undefined) this.#post('/raft', writeMessage({ ...this.#ends, ...message }));
    else this.#toMember.write(this.#framed(message));
  }

  #post(path: string, body: Buffer): void {
    const options = { method: 'POST', headers: this.#headers, agent: this.#agent };
    const sent = request(`http://${this.#way.node}${path}`, options);
    sent.on('response', (answer) => answer.resume());
    // The node is down.
    sent.on('error', () => this.#close(() => true, undefined));
    sent.end(body);
  }

  /** A message behind its length, and a file after it. */
  #framed(message: Partial<Message>, file = ''): Buffer {
    const written = writeMessage({ ...this.#ends, ...message });
    const length = Buffer.alloc(lengthBytes);
    length.writeBigUInt64BE(BigInt(written.length));
    return Buffer.concat([length, written, Buffer.from(file, 'latin1')]);
  }
}

/** Takes the first message from `bytes`, with the rest behind it; undefined unless it is whole. */
function firstIn(bytes: Buffer): { readonly message: Buffer; readonly rest: Buffer } | undefined {
  if (bytes.length < lengthBytes) return undefined;
  const end = lengthBytes + Number(bytes.readBigUInt64BE());
  return bytes.length < end
    ? undefined
    : { message: bytes.subarray(lengthBytes, end), rest: bytes.subarray(end) };
}

const lengthBytes = 8;
