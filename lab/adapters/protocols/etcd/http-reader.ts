/** An incremental parser for one direction of an HTTP/1.1 connection (RFC 9112). */
const lineEnd = '\r\n';
const headEnd = '\r\n\r\n';
/**
 * The size limit for an HTTP header section or chunk-size line. A stream that exceeds it is assumed not to be
 * HTTP.
 */
const headBytesMax = 64 * 1024;
/** Responses with these status codes have no body, regardless of their headers. */
const bodiless = /^HTTP\/1\.1 (1\d\d|204|304) /;

/** Receives the bytes of one message's body as they arrive. */
export type BodyReader = (chunk: Buffer) => void;

export class HttpReader {
  readonly #bodyReaderFor: (head: string) => BodyReader | undefined;
  #readBody: BodyReader | undefined;
  #rest: Buffer = Buffer.of();
  #state: 'head' | 'body' | 'chunk' | 'end of chunk' | 'end' = 'head';
  #isChunked = false;
  /** The remaining bytes of the body or of the current chunk. */
  #left = 0;

  /**
   * @param bodyReaderFor gets each HTTP message's start line and headers. If it returns undefined, the body
   * is skipped.
   */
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
        if (Number.isNaN(this.#left)) throw new Error('an HTTP body has an invalid chunk size');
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

  /** Consumes the input up to and including `end`, and returns the text before `end`. */
  #upTo(end: string): string | undefined {
    const at = this.#rest.indexOf(end);
    if (at < 0 && this.#rest.length > headBytesMax) throw new Error('the connection does not use HTTP');
    if (at < 0) return undefined;
    const text = this.#rest.toString('latin1', 0, at);
    this.#rest = this.#rest.subarray(at + end.length);
    return text;
  }
}
