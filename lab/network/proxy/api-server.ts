/**
 * Serves `api.ts` over HTTP. One collection of proxies is at the root, as in Toxiproxy. `POST /collections/N` opens
 * another below that path, with its own names, faults and capture, and `DELETE` closes it.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { captureOf, errorResponse, noContent, respond, type ApiResponse } from './api.ts';
import { ApiError, ProxyCollection } from './collection.ts';
import type { Sockets } from './sockets.ts';
import { trafficWatch, trafficWatchSchema } from './traffic-watch.ts';

const bodyLengthMax = 1024 * 1024;
/** A reader of `/messages` that falls this far behind misses messages. */
const unreadBytesMax = 1024 * 1024;

export class ApiServer implements Disposable {
  readonly #sockets: Sockets;
  /** By the prefix of their paths. */
  readonly #collections: Map<string, ProxyCollection>;

  constructor(sockets: Sockets) {
    this.#sockets = sockets;
    this.#collections = new Map([['', new ProxyCollection(sockets)]]);
  }

  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const result = await this.#route(request, response).catch(errorResponse);
    if (result === undefined) return;
    response.statusCode = result.status;
    response.setHeader('content-type', 'application/json').end(JSON.stringify(result.body));
  }

  /** Writes the messages of the collections that are still open. */
  [Symbol.dispose](): void {
    using captures = new DisposableStack();
    for (const { messageCapture } of this.#collections.values()) captures.use(messageCapture);
  }

  /** Resolves with undefined if the response is a stream. */
  async #route(request: IncomingMessage, response: ServerResponse): Promise<ApiResponse | undefined> {
    const { method = '', url = '', headers } = request;
    // Reject browsers, so that a web page cannot control the proxy.
    if (headers['user-agent']?.startsWith('Mozilla/') === true)
      throw new ApiError(403, 'user agent not allowed');
    const text = await bodyOf(request);
    const prefix = /^\/collections\/\d+/.exec(url)?.[0] ?? '';
    const path = url.slice(prefix.length);
    const collection = this.#collections.get(prefix);
    if (collection === undefined) {
      if (method !== 'POST' || path !== '') throw new ApiError(404, 'collection not found');
      this.#collections.set(prefix, new ProxyCollection(this.#sockets));
      return noContent;
    }
    if (method === 'DELETE' && path === '') {
      this.#collections.delete(prefix);
      await collection.close();
      return noContent;
    }
    if (method === 'POST' && path === '/next-traffic')
      return nextTraffic(collection, JSON.parse(text), response);
    if (method !== 'GET' || path !== '/messages')
      return respond(collection, { method, path, body: text === '' ? undefined : JSON.parse(text) });
    streamMessages(collection, response);
    return undefined;
  }
}

function bodyOf(request: IncomingMessage): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    request.setEncoding('utf8').on('data', (chunk: string) => {
      if (text.length + chunk.length <= bodyLengthMax) text += chunk;
      else reject(new ApiError(413, 'request body too large'));
    });
    request.on('error', reject).on('end', () => resolve(text));
  });
}

/** Responds once the traffic has passed. The caller ends the wait by closing its connection. */
function nextTraffic(
  { chunkListeners }: ProxyCollection,
  body: unknown,
  response: ServerResponse,
): Promise<ApiResponse> {
  return new Promise((resolve) => {
    const watch = trafficWatch(trafficWatchSchema.parse(body), (position) =>
      resolve({ status: 200, body: { position } }),
    );
    chunkListeners.add(watch);
    response.once('close', () => chunkListeners.delete(watch));
  });
}

function streamMessages(collection: ProxyCollection, response: ServerResponse): void {
  let hasGap = false;
  captureOf(collection).follow((line) => {
    if (response.writableLength < unreadBytesMax) response.write(`${JSON.stringify(line)}\n`);
    else if (!hasGap) {
      hasGap = true;
      response.write(`${JSON.stringify({ time: line.time, unheard: 'the reader is too slow' })}\n`);
    }
  });
  response.setHeader('content-type', 'application/jsonl').flushHeaders();
  void collection.closed.then(() => response.destroy());
}
