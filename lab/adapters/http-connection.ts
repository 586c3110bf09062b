/**
 * The client's end of one HTTP/1.1 connection, which carries one request at a time. A search sends hundreds of requests
 * a second, and a general-purpose client costs the lab noticeably more (`bench/speed/README.md`).
 */
import type { Socket } from 'node:net';
import type { EndpointRequest, EndpointResponse } from './endpoint.ts';
import { HttpReader, type BodyReader } from './http-reader.ts';

/** The size limit for a response body. A larger body fails the request; no correct node sends one. */
const responseBytesMax = 1024 * 1024;
/** Below the usual 5 s of servers. A request that crosses the server's close would have an unknown outcome. */
const idleMsMax = 4_000;
/** A connection is given up this much sooner than the server's `Keep-Alive` header allows. */
const idleMarginMs = 2_000;

const statusLine = /^HTTP\/1\.([01]) (\d{3})(?: |$)/;
const fieldName = /^[\w!#$%&'*+.^`|~-]+$/;
const fieldValue = /^[\t\x20-\x7e\x80-\xff]*$/;
const target = /^\/[\x21-\xff]*$/;
/** The connection itself decides how a message is framed. */
const framingFields = new Set(['content-length', 'transfer-encoding', 'keep-alive', 'upgrade', 'expect']);

export interface ResponseListener {
  /** @param reusableMs for how long the connection may take another request. With 0, it has been closed. */
  onResponse(response: EndpointResponse, reusableMs: number): void;
  /** The connection has been closed without a complete response. */
  onError(error: Error): void;
}

/**
 * Returns the bytes of a request.
 * @param host the `Host` of a request that names none
 * @throws an error if the path or a header is invalid
 */
export function requestBytes(
  { method, path, headers = {}, body = '' }: EndpointRequest,
  host: string,
): Buffer {
  if (!target.test(path)) throw new Error('invalid request path');
  let [fields, connection] = ['', 'keep-alive'];
  for (const [name, value] of Object.entries(headers)) {
    const known = name.toLowerCase();
    if (known === 'content-length' && Number(value) === Buffer.byteLength(body)) continue;
    if (!fieldName.test(name) || !fieldValue.test(value) || framingFields.has(known))
      throw new Error(`invalid ${name} header`);
    if (known === 'host') host = value;
    else if (known === 'connection') connection = value;
    else fields += `${name}: ${value}\r\n`;
  }
  const bodyBytes = Buffer.byteLength(body);
  if (bodyBytes > 0 || method === 'PUT' || method === 'POST' || method === 'PATCH')
    fields += `content-length: ${bodyBytes}\r\n`;
  const head = `${method} ${path} HTTP/1.1\r\nhost: ${host}\r\nconnection: ${connection}\r\n${fields}\r\n`;
  const bytes = Buffer.allocUnsafe(head.length + bodyBytes);
  bytes.write(body, bytes.write(head, 'latin1'));
  return bytes;
}

interface Pending {
  readonly request: EndpointRequest;
  readonly listener: ResponseListener;
  readonly chunks: Buffer[];
  bodyBytes: number;
  hasBegun: boolean;
  /** Set once the head of the final response has arrived. */
  head?: ResponseHead;
  isComplete: boolean;
}

interface ResponseHead extends Omit<EndpointResponse, 'body'> {
  readonly reusableMs: number;
}

export class HttpConnection {
  /** How many complete responses have arrived. */
  responses = 0;
  readonly #socket: Socket;
  readonly #reader = new HttpReader(
    (head) => this.#onHead(head),
    () => this.#onMessageEnd(),
  );
  #pending: Pending | undefined;

  /** @param socket is connected. From now on, only the timer of a request keeps the process alive. */
  constructor(socket: Socket) {
    this.#socket = socket;
    socket
      .on('data', (bytes: Buffer) => this.#receive(bytes))
      .on('error', (error) => this.#fail(error))
      .on('end', () => (this.#reader.endsAtClose ? this.#respond(false) : this.#fail()))
      .on('close', () => this.#fail())
      .unref();
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** @param bytes the result of `requestBytes` */
  send(request: EndpointRequest, bytes: Buffer, listener: ResponseListener): void {
    this.#pending = { request, listener, chunks: [], bodyBytes: 0, hasBegun: false, isComplete: false };
    this.#socket.write(bytes);
  }

  /** Ends the connection, and the pending request with it. */
  close(): void {
    this.#fail(new Error('the lab has closed it'));
  }

  #receive(bytes: Buffer): void {
    const pending = this.#pending;
    let isClean = false;
    try {
      if (pending === undefined) throw new Error('a response has no request');
      if (!pending.hasBegun) requireHttp(bytes);
      pending.hasBegun = true;
      this.#reader.push(bytes);
      isClean = this.#reader.isBetweenMessages;
    } catch (error) {
      if (pending?.isComplete !== true) this.#fail(error as Error);
    }
    if (pending?.isComplete === true) this.#respond(isClean);
  }

  #onHead(text: string): BodyReader | undefined {
    const pending = this.#pending;
    if (pending === undefined || pending.isComplete) throw new Error('a response has no request');
    const head = parseHead(text);
    if (head.status === 101) throw new Error('the server has switched to another protocol');
    if (head.status < 200) return undefined;
    pending.head = head;
    pending.isComplete = pending.request.method === 'HEAD';
    if (pending.isComplete) return undefined;
    return (chunk) => {
      pending.bodyBytes += chunk.length;
      if (pending.bodyBytes > responseBytesMax)
        throw new Error(`the response is longer than ${responseBytesMax} bytes`);
      pending.chunks.push(chunk);
    };
  }

  #onMessageEnd(): void {
    if (this.#pending?.head !== undefined) this.#pending.isComplete = true;
  }

  /** @param isClean whether the response was followed by nothing */
  #respond(isClean: boolean): void {
    if (this.#pending?.head === undefined) {
      this.#fail();
      return;
    }
    const { request, listener, chunks, head } = this.#pending;
    this.#pending = undefined;
    this.responses += 1;
    const isReusable = isClean && this.#socket.writableLength === 0 && leavesConnectionIntact(request);
    const reusableMs = isReusable ? head.reusableMs : 0;
    if (reusableMs === 0) this.#socket.destroy();
    const body = (chunks.length === 1 ? chunks[0] : Buffer.concat(chunks))?.toString() ?? '';
    listener.onResponse({ status: head.status, headers: head.headers, body }, reusableMs);
  }

  #fail(error?: Error): void {
    const pending = this.#pending;
    this.#pending = undefined;
    this.#socket.destroy();
    pending?.listener.onError(error ?? new Error('other side closed'));
  }
}

/** Some servers send a body after HEAD, or leave the body of a GET or a DELETE unread. */
function leavesConnectionIntact({ method, headers = {}, body = '' }: EndpointRequest): boolean {
  if (method === 'HEAD' || (body !== '' && (method === 'GET' || method === 'DELETE'))) return false;
  return !Object.keys(headers).some((name) => name.toLowerCase() === 'connection');
}

/** A server of another protocol may never send the empty line for which the reader would wait. */
function requireHttp(first: Buffer): void {
  const lineEnd = first.indexOf(0x0a);
  if (!'HTTP/'.startsWith(first.toString('latin1', 0, 5)) || (lineEnd > 0 && first[lineEnd - 1] !== 0x0d))
    throw notHttp();
}

function parseHead(text: string): ResponseHead {
  const [first = '', ...lines] = text.split('\r\n');
  const [, minor, status] = statusLine.exec(first) ?? [];
  if (status === undefined) throw notHttp();
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const colon = line.indexOf(':');
    const [name, value] = [line.slice(0, colon).toLowerCase(), line.slice(colon + 1).trim()];
    if (colon < 0 || !fieldName.test(name)) throw notHttp();
    headers[name] = Object.hasOwn(headers, name) ? `${headers[name]}, ${value}` : value;
  }
  return { status: Number(status), headers, reusableMs: reusableMsOf(minor === '1', headers) };
}

function reusableMsOf(isPersistent: boolean, headers: ResponseHead['headers']): number {
  const { connection = '', 'keep-alive': keepAlive = '' } = headers;
  if (isPersistent ? /\bclose\b/i.test(connection) : !/\bkeep-alive\b/i.test(connection)) return 0;
  const seconds = /\btimeout=(\d+)/.exec(keepAlive)?.[1];
  return seconds === undefined ? idleMsMax : Math.max(0, 1_000 * Number(seconds) - idleMarginMs);
}

function notHttp(): Error {
  return new Error('the response does not match the HTTP/1.1 protocol');
}
