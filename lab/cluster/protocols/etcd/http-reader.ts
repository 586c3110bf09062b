/** Takes one direction of an HTTP/1.1 connection apart, in whatever pieces it comes (RFC 9112). */
const lineEnd = '\r\n';
const headEnd = '\r\n\r\n';
/** A head, or the length of a chunk, that is longer than this is something else. */
const headBytesMax = 64 * 1024;
/** Answers of these kinds have no body, whatever their heads say. */
const bodiless = /^HTTP\/1\.1 (1\d\d|204|304) /;

/** Takes the bytes of one message's body as they come. */
export type BodyReader = (piece: Buffer) => void;

export class HttpReader {
  readonly #bodyReaderFor: (head: string) => BodyReader | undefined;
  #readBody: BodyReader | undefined;
  #rest: Buffer = Buffer.of();
  #state: 'head' | 'body' | 'chunk' | 'end of chunk' | 'end' = 'head';
  #isChunked = false;
  /** Bytes of the body, or of the chunk, that are still to come. */
  #left = 0;

  /** @param bodyReaderFor is called with each message's head; undefined skips the body */
  constructor(bodyReaderFor: (head: string) => BodyReader | undefined) {
    this.#bodyReaderFor = bodyReaderFor;
  }

  push(bytes: Buffer): void {
    this.#rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    while (this.#step());
  }

  /** @returns whether there may be more to read */
  #step(): boolean {
    switch (this.#state) {
      case 'head': {
        const head = this.#upTo(headEnd);
        if (head === undefined) return false;
        this.#isChunked = /^transfer-encoding: *chunked/im.test(head);
        this.#left = bodiless.test(head) ? 0 : Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? 0);
        this.#state = this.#isChunked ? 'chunk' : this.#left > 0 ? 'body' : 'head';
        this.#readBody = this.#bodyReaderFor(head);
        return true;
      }
      case 'chunk': {
        const length = this.#upTo(lineEnd);
        if (length === undefined) return false;
        this.#left = Number.parseInt(length, 16);
        if (Number.isNaN(this.#left)) throw new Error('a body is not as HTTP has it');
        this.#state = this.#left === 0 ? 'end' : 'body';
        return true;
      }
      case 'body': {
        const body = this.#rest.subarray(0, this.#left);
        this.#rest = this.#rest.subarray(body.length);
        this.#left -= body.length;
        if (this.#left === 0) this.#state = this.#isChunked ? 'end of chunk' : 'head';
        if (body.length > 0) this.#readBody?.(body);
        return this.#left === 0;
      }
      case 'end of chunk':
      case 'end':
        if (this.#upTo(lineEnd) === undefined) return false;
        this.#state = this.#state === 'end' ? 'head' : 'chunk';
        return true;
    }
  }

  /** Takes the text before `end`, and `end` with it. */
  #upTo(end: string): string | undefined {
    const at = this.#rest.indexOf(end);
    if (at < 0 && this.#rest.length > headBytesMax) throw new Error('the connection does not speak HTTP');
    if (at < 0) return undefined;
    const text = this.#rest.toString('latin1', 0, at);
    this.#rest = this.#rest.subarray(at + end.length);
    return text;
  }
}
