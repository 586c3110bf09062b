/** An incremental parser for one direction of an HTTP/1.1 connection (RFC 9112). */
const lineEnd = '\r\n';
const headEnd = '\r\n\r\n';
/**
 * The size limit for an HTTP header section or chunk-size line. A stream that exceeds it is assumed not to be
 * HTTP.
 */
const headBytesMax = 64 * 1024;
/** Responses with these status codes have no body, regardless of their headers. */
const bodiless = /^HTTP\/1\.[01] (1\d\d|204|304)\b/;

/** Receives the bytes of one message's body as they arrive. */
export type BodyReader = (chunk: Buffer) => void;

export class HttpReader {
  readonly #bodyReaderFor: (head: string) => BodyReader | undefined;
  readonly #onEnd: (() => void) | undefined;
  #readBody: BodyReader | undefined;
  #rest: Buffer = Buffer.of();
  #state: 'head' | 'body' | 'chunk' | 'end of chunk' | 'trailers' = 'head';
  #isChunked = false;
  /** The remaining bytes of the body or of the current chunk. */
  #left = 0;

  /**
   * @param bodyReaderFor gets each HTTP message's start line and headers. If it returns undefined, the body
   * is skipped.
   * @param onEnd is called after the last byte of each message
   */
  constructor(bodyReaderFor: (head: string) => BodyReader | undefined, onEnd?: () => void) {
    this.#bodyReaderFor = bodyReaderFor;
    this.#onEnd = onEnd;
  }

  /** Whether all bytes so far belong to complete messages. */
  get isBetweenMessages(): boolean {
    return this.#state === 'head' && this.#rest.length === 0;
  }

  /** Whether the current body has no declared length, and so ends with the connection. */
  get endsAtClose(): boolean {
    return this.#left === Infinity;
  }

  /** @throws an error if the bytes are not HTTP */
  push(bytes: Buffer): void {
    this.#rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    while (this.#rest.length > 0 && this.#step());
  }

  /** @returns whether there may be more to read */
  #step(): boolean {
    switch (this.#state) {
      case 'head': {
        const head = this.#upTo(headEnd);
        if (head === undefined) return false;
        const hasBody = !bodiless.test(head);
        this.#isChunked = hasBody && /^transfer-encoding:.*chunked[ \t]*$/im.test(head);
        this.#left = hasBody && !this.#isChunked ? bodyLengthOf(head) : 0;
        this.#readBody = this.#bodyReaderFor(head);
        if (this.#isChunked) this.#state = 'chunk';
        else if (this.#left > 0) this.#state = 'body';
        else this.#end();
        return true;
      }
      case 'chunk': {
        const length = this.#upTo(lineEnd);
        if (length === undefined) return false;
        if (!/^[\da-f]{1,12}[ \t]*(;|$)/i.test(length))
          throw new Error('an HTTP body has an invalid chunk size');
        this.#left = Number.parseInt(length, 16);
        this.#state = this.#left === 0 ? 'trailers' : 'body';
        return true;
      }
      case 'body': {
        const body = this.#rest.subarray(0, this.#left);
        this.#rest = this.#rest.subarray(body.length);
        this.#left -= body.length;
        if (body.length > 0) this.#readBody?.(body);
        if (this.#left > 0) return false;
        if (this.#isChunked) this.#state = 'end of chunk';
        else this.#end();
        return true;
      }
      case 'end of chunk': {
        const excess = this.#upTo(lineEnd);
        if (excess === undefined) return false;
        if (excess !== '') throw new Error('a chunk of an HTTP body is longer than its size');
        this.#state = 'chunk';
        return true;
      }
      case 'trailers': {
        const trailer = this.#upTo(lineEnd);
        if (trailer === '') this.#end();
        return trailer !== undefined;
      }
    }
  }

  #end(): void {
    this.#state = 'head';
    this.#onEnd?.();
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

/** Without a declared length, a request has no body, and a response's body ends with the connection. */
function bodyLengthOf(head: string): number {
  const [declared, repeated] = head.match(/(?<=^content-length:).*/gim) ?? [];
  if (declared === undefined) return head.startsWith('HTTP/') ? Infinity : 0;
  if (repeated !== undefined || !/^[ \t]*\d{1,15}[ \t]*$/.test(declared))
    throw new Error('an HTTP message has an invalid Content-Length');
  return Number(declared);
}
