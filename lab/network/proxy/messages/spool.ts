import { closeSync, openSync, readSync, unlinkSync, writeFileSync } from 'node:fs';
import { messageOf } from '../../../support/lab-error.ts';

/**
 * The kinds of traffic on a connection: requests, responses, and responses to requests that a fault has
 * duplicated.
 */
const sides = ['request', 'response', 'repeat-response'] as const;
export type Side = (typeof sides)[number];

/** A chunk of bytes captured on a link. */
export interface Chunk {
  /** Nanoseconds since the run began. */
  readonly time: number;
  readonly connection: number;
  readonly side: Side;
  /** Whether a fault prevents the delivery of these bytes. */
  readonly lost: boolean;
  readonly bytes: Buffer;
}

/**
 * The size of the header before each chunk in the file: time (8), connection (4), side (1), lost (1), length
 * (4).
 */
const headerBytes = 18;
const writeEveryMs = 200;
const waitingBytesMax = 256 * 1024;
const blockBytes = 1024 * 1024;

/**
 * Stores the raw traffic between nodes in a file until the end of the run. Parsing each message during the
 * run would cost the nodes a quarter of their throughput.
 */
export class Spool implements Disposable {
  readonly #file: number | undefined;
  readonly #bytesMax: number;
  readonly #timer: NodeJS.Timeout;
  #waiting: Buffer[] = [];
  #waitingBytes = 0;
  #bytes = 0;
  /** Why capturing stopped early, if it did. */
  #end: string | undefined;

  /** @param path the spool file. It is unlinked as soon as it is open, so it never outlives this process. */
  constructor(path: string, bytesMax: number) {
    try {
      this.#file = openSync(path, 'w+');
      unlinkSync(path);
    } catch (error) {
      this.#end = `the capture file cannot be written: ${messageOf(error)}`;
    }
    this.#bytesMax = bytesMax;
    this.#timer = setInterval(() => this.#write(), writeEveryMs).unref();
  }

  get end(): string | undefined {
    return this.#end;
  }

  add({ time, connection, side, lost, bytes }: Chunk): void {
    if (this.#end !== undefined) return;
    const header = Buffer.allocUnsafe(headerBytes);
    header.writeDoubleLE(time, 0);
    header.writeUInt32LE(connection, 8);
    header.writeUInt8(sides.indexOf(side), 12);
    header.writeUInt8(Number(lost), 13);
    header.writeUInt32LE(bytes.length, 14);
    this.#waiting.push(header, bytes);
    this.#waitingBytes += headerBytes + bytes.length;
    if (this.#waitingBytes > waitingBytesMax) this.#write();
  }

  *read(): Generator<Chunk> {
    this.#write();
    if (this.#file === undefined) return;
    let rest = Buffer.alloc(0);
    for (let at = 0; at < this.#bytes;) {
      const block = Buffer.allocUnsafe(Math.min(blockBytes, this.#bytes - at));
      at += readSync(this.#file, block, 0, block.length, at);
      rest = Buffer.concat([rest, block]);
      for (let chunk = first(rest); chunk !== undefined; chunk = first(rest)) {
        yield chunk;
        rest = rest.subarray(headerBytes + chunk.bytes.length);
      }
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    if (this.#file !== undefined) closeSync(this.#file);
  }

  #write(): void {
    if (this.#waitingBytes === 0 || this.#end !== undefined || this.#file === undefined) return;
    const bytes = Buffer.concat(this.#waiting);
    this.#waiting = [];
    this.#waitingBytes = 0;
    try {
      writeFileSync(this.#file, bytes);
      this.#bytes += bytes.length;
    } catch (error) {
      this.#end = `the capture file cannot be written: ${messageOf(error)}`;
    }
    if (this.#bytes > this.#bytesMax) this.#end = `the nodes have sent more than ${this.#bytesMax} bytes`;
  }
}

/** Returns the first chunk in `bytes`, or undefined if it is incomplete. */
function first(bytes: Buffer): Chunk | undefined {
  if (bytes.length < headerBytes) return undefined;
  const end = headerBytes + bytes.readUInt32LE(14);
  if (bytes.length < end) return undefined;
  return {
    time: bytes.readDoubleLE(0),
    connection: bytes.readUInt32LE(8),
    side: sides[bytes.readUInt8(12)] ?? 'request',
    lost: bytes.readUInt8(13) === 1,
    bytes: bytes.subarray(headerBytes, end),
  };
}
