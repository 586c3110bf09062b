/** RPCs between nodes, as JSON lines over TCP (docs/reference/rpc.md). */
import { connect, createServer, type Socket } from 'node:net';
import { now } from './events.ts';
import { responseTo } from './respond.ts';
import { type Address, ADDRESSES, LISTEN_PEER, ME } from './settings.ts';
import type {
  AnyRequest,
  AppendResponse,
  Handlers,
  PeerRequest,
  SnapshotResponse,
  VoteResponse,
} from './types.ts';

const DIAL_TIMEOUT_MS = 500;
const SILENCE_TIMEOUT_MS = 5000; // a connection without responses is replaced after this time
const QUEUE_BYTES = 1024 * 1024; // further requests to a slow peer are dropped

interface ResponseTo {
  RequestVote: VoteResponse;
  AppendEntries: AppendResponse;
  InstallSnapshot: SnapshotResponse;
}

class Connection {
  readonly socket: Socket;
  readonly pending = new Map<number, (response: unknown) => void>();

  constructor(address: Address) {
    this.socket = connect({ ...address, noDelay: true });
    const dialTimer = setTimeout(() => this.socket.destroy(), DIAL_TIMEOUT_MS);
    const silenceTimer = setTimeout(() => this.socket.destroy(), SILENCE_TIMEOUT_MS);
    this.socket.on('connect', () => clearTimeout(dialTimer));
    readMessages(this.socket, (response) => {
      silenceTimer.refresh();
      const { re } = response as { re: number };
      this.pending.get(re)?.(response);
      this.pending.delete(re);
    });
  }
}

const connections = new Map<string, Connection>();
let lastId = 0;

function connectionTo(peer: string): Connection {
  const address = ADDRESSES.get(peer);
  if (peer === ME || !address) throw new Error(`${ME} cannot send to "${peer}": name one of the other nodes`);
  let connection = connections.get(peer);
  if (!connection?.socket.writable) {
    connection = new Connection(address);
    connections.set(peer, connection);
  }
  return connection;
}

/** Returns at once. `onResponse` is called as a later event, or never if a message is lost. */
export function send<Request extends AnyRequest>(
  peer: string,
  request: Request,
  onResponse: (peer: string, request: Request, response: ResponseTo[Request['type']], sentAt: number) => void,
): void {
  const { socket, pending } = connectionTo(peer);
  if (socket.writableLength > QUEUE_BYTES) return;
  const id = ++lastId;
  const sentAt = now();
  const line = lineOf({ ...request, id, from: ME });
  pending.set(id, (response) => {
    // Decode the request again, because the caller may have changed its own by now.
    onResponse(peer, JSON.parse(line) as Request, response as ResponseTo[Request['type']], sentAt);
  });
  socket.write(line);
}

export function servePeers(raft: Handlers): void {
  createServer({ noDelay: true }, (socket) => {
    readMessages(socket, (message) => {
      const response = responseTo(raft, message as PeerRequest);
      if (response !== undefined) socket.write(lineOf(response));
    });
  }).listen(LISTEN_PEER);
}

function lineOf(message: object): string {
  return `${JSON.stringify(message)}\n`;
}

/** Splits only at \n. `node:readline` would also split at U+2028, which JSON does not escape. */
function readMessages(socket: Socket, onMessage: (message: unknown) => void): void {
  let rest = '';
  socket.on('error', () => undefined); // the lab breaks connections on purpose
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    rest += chunk;
    if (!chunk.includes('\n')) return;
    const lines = rest.split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) {
      let message: unknown;
      try {
        message = JSON.parse(line);
      } catch {
        socket.destroy();
        return;
      }
      onMessage(message);
    }
  });
}
