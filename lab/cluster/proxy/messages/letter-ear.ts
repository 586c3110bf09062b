import { MemberConnection } from '../../protocols/etcd/member-connection.ts';
import { callAnsweredBy, readCall } from '../../protocols/etcd/messages.ts';
import { writeMessage, type Message } from '../../protocols/etcd/raftpb.ts';
import { faultOn } from './message-fault.ts';
import { StrikingEar } from './striking-ear.ts';

/** A stream that goes on, for a reader that comes in the middle. */
const streamGoesOn = Buffer.from('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n');

/**
 * An ear between members of etcd, each of whose messages stands for itself. While faults are in force it takes apart
 * what comes, and strikes a message with its connection.
 */
export class LetterEar extends StrikingEar {
  #reader: MemberConnection | undefined;

  write(bytes: Buffer): void {
    const { connection, side } = this.options;
    const { faults } = connection;
    if (side === 'request') connection.opening ??= bytes.toString('latin1');
    for (const message of this.#messagesIn(bytes)) {
      const call = readCall(message);
      const about = call ?? callAnsweredBy(message);
      if (about === undefined) continue;
      const fault = faultOn(faults, this.flow, about, call === undefined);
      if (fault?.how === 'repeat') fault.whenOver(() => this.#post(message));
      else if (fault !== undefined) this.strike(fault);
    }
    this.handOn(bytes);
  }

  #messagesIn(bytes: Buffer): readonly Message[] {
    const { connection, side } = this.options;
    if (connection.faults.size === 0) return this.#forget();
    try {
      if (this.#reader === undefined) {
        this.#reader = new MemberConnection();
        if (side === 'answer') {
          this.#reader.read('request', Buffer.from(connection.opening ?? '', 'latin1'));
          if (!bytes.toString('latin1', 0, 5).startsWith('HTTP/')) this.#reader.read('answer', streamGoesOn);
        }
      }
      return this.#reader.read(side, bytes);
    } catch {
      // The faults have begun in the middle of a message. The next piece may begin with one.
      return this.#forget();
    }
  }

  #forget(): readonly Message[] {
    this.#reader = undefined;
    return [];
  }

  /** Repeats a message as a request of its own, which members take as well. */
  #post(message: Message): void {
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
