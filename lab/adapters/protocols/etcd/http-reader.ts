/** Reads one direction of an HTTP/1.1 connection, as its bytes arrive. */
import { HTTPParser } from 'http-parser-js';

export interface HttpHead {
  /** The method and path of a request, such as `POST /raft`, or the status code of a response. */
  readonly start: string;
  readonly contentLength: number;
}

/** Receives the bytes of one message's body as they arrive. */
export type BodyReader = (chunk: Buffer) => void;

/** The parser counts all the bytes of a call towards its limit for headers, which is 80 KiB. */
const sliceBytes = 16 * 1024;

/**
 * Returns a function that takes the next bytes, and throws if they are not HTTP.
 * @param bodyReaderFor if it returns undefined, the body is skipped
 */
export function httpReader(
  type: 'REQUEST' | 'RESPONSE',
  bodyReaderFor: (head: HttpHead) => BodyReader | undefined,
): (bytes: Buffer) => void {
  const parser = new HTTPParser(type);
  let readBody: BodyReader | undefined;
  parser[HTTPParser.kOnHeadersComplete] = ({ method, url, statusCode, headers }) => {
    const length = headers.find((_, at) => at % 2 === 1 && /^content-length$/i.test(headers[at - 1] ?? ''));
    const start = type === 'REQUEST' ? `${HTTPParser.methods[method]} ${url}` : String(statusCode);
    readBody = bodyReaderFor({ start, contentLength: Number(length ?? 0) });
  };
  parser[HTTPParser.kOnBody] = (chunk) => readBody?.(chunk);
  return (bytes) => {
    for (let at = 0; at < bytes.length; at += sliceBytes) {
      const result = parser.execute(bytes.subarray(at, at + sliceBytes));
      if (typeof result !== 'number') throw new Error('the connection does not use HTTP', { cause: result });
    }
  };
}
