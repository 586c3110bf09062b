import { MemberConnection } from '../../../adapters/protocols/etcd/member-connection.ts';
import { callInferredFrom, readCall, types } from '../../../adapters/protocols/etcd/messages.ts';
import { writeMessage, type RaftpbMessage } from '../../../adapters/protocols/etcd/raftpb.ts';
import { faultOn } from './message-fault.ts';
import { Interceptor } from './interceptor.ts';

/**
 * Made-up HTTP response headers. A parser that starts in the middle of a stream has missed the real headers,
 * and gets these instead.
 */
const streamHead = Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n');

/**
 * Whether a faithful copy of the message can be sent on its own. A snapshot would lack its database. An append
 * without entries lacks its term and index if parsing began in the middle of its stream.
 */
function canPost({ type, term }: RaftpbMessage): boolean {
  return type !== types.snap && (type !== types.app || term > 0);
}

/**
 * Intercepts a connection between etcd members. It parses the traffic only while a message fault is active.
 * Dropping or holding a message also drops or holds everything after it on the connection.
 */
export class EtcdInterceptor extends Interceptor {
  #reader: MemberConnection | undefined;

  write(bytes: Buffer): void {
    const { connection, side } = this.options;
    const { faults } = connection;
    if (side === 'request') connection.opening ??= bytes.toString('latin1');
    for (const message of this.#messagesIn(bytes)) {
      const call = readCall(message);
      const about = call ?? callInferredFrom(message);
      if (about === undefined) continue;
      const applicable = canPost(message)
        ? faults
        : new Map([...faults].filter(([, { how }]) => how !== 'repeat'));
      const fault = faultOn(applicable, this.flow, about, call === undefined);
      if (fault?.how === 'repeat') fault.onLifted(() => this.#post(message));
      else if (fault !== undefined) this.inject(fault);
    }
    this.forward(bytes);
  }

  #messagesIn(bytes: Buffer): readonly RaftpbMessage[] {
    const { connection, side } = this.options;
    if (connection.faults.size === 0) return this.#forget();
    try {
      if (this.#reader === undefined) {
        this.#reader = new MemberConnection();
        if (side === 'response') {
          this.#reader.read('request', Buffer.from(connection.opening ?? '', 'latin1'));
          if (!bytes.toString('latin1', 0, 5).startsWith('HTTP/')) this.#reader.read('response', streamHead);
        }
      }
      return this.#reader.read(side, bytes);
    } catch {
      // Parsing starts when a fault is injected, which can be in the middle of a message. Try again with the
      // next chunk, which may begin at a message boundary.
      return this.#forget();
    }
  }

  #forget(): readonly RaftpbMessage[] {
    this.#reader = undefined;
    return [];
  }

  /** Sends a duplicate of a message as a separate POST request. */
  #post(message: RaftpbMessage): void {
    const { connection, side } = this.options;
    const address = connection.addresses.get(this.flow.to);
    const headers = (connection.opening ?? '').split('\r\n').filter((line) => /^x-/i.test(line));
    const idIn = (name: string): string => {
      const [, id = '0'] = new RegExp(`^${name}: *(\\w+)`, 'im').exec(headers.join('\n')) ?? [];
      return BigInt(`0x${id}`).toString();
    };
    const [caller, other] = [idIn('x-server-from'), idIn('x-raft-to')];
    const ends = side === 'request' ? {} : { from: other, to: caller };
    const body = writeMessage({ ...message, ...ends });
    const head = ['POST /raft HTTP/1.1', `Host: ${address}`, `Content-Length: ${body.length}`, ...headers];
    const request = Buffer.concat([Buffer.from(`${head.join('\r\n')}\r\n\r\n`), body]);
    this.sendAgain(request, address);
  }
}
