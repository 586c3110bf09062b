/**
 * Serves `api.ts` over HTTP. One collection of proxies is at the root, as in Toxiproxy. `POST /collections/N` opens
 * another below that path, with its own names, faults and capture, and `DELETE` closes it.
 */
import { hash, timingSafeEqual } from 'node:crypto';
import express, {
  type ErrorRequestHandler,
  type Express,
  type Request,
  type RequestHandler,
  type Response,
} from 'express';
import { captureOf, errorResponse, noContent, respond, type ApiResponse } from './api.ts';
import { ApiError, ProxyCollection } from './collection.ts';
import type { Sockets } from './sockets.ts';
import { trafficWatch, trafficWatchSchema } from './traffic-watch.ts';

/** A reader of `/messages` that falls this far behind misses messages. */
const unreadBytesMax = 1024 * 1024;

/** @param collections the open collections, by the prefix of their paths */
export function createApi(
  collections: Map<string, ProxyCollection>,
  sockets: Sockets,
  token: string,
): Express {
  const collectionOf = ({ baseUrl }: Request): ProxyCollection => {
    const collection = collections.get(baseUrl);
    if (collection === undefined) throw new ApiError(404, 'collection not found');
    return collection;
  };
  const calls = express.Router();
  calls.post('/', ({ baseUrl }, response) => {
    if (collections.has(baseUrl)) throw new ApiError(409, 'collection already exists');
    collections.set(baseUrl, new ProxyCollection(sockets));
    send(response, noContent);
  });
  calls.delete('/', async (request, response) => {
    const collection = collectionOf(request);
    collections.delete(request.baseUrl);
    await collection.close();
    send(response, noContent);
  });
  calls.get('/messages', (request, response) => streamMessages(collectionOf(request), response));
  calls.post('/next-traffic', async (request, response) =>
    send(response, await nextTraffic(collectionOf(request), request.body, response)),
  );
  // The other calls can also arrive in a batch.
  calls.use(async (request, response) => send(response, await respond(collectionOf(request), request)));

  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.use(requireToken(token));
  // Reject browsers, so that a web page cannot control the proxy.
  app.use((request, response, next) => {
    if (request.get('user-agent')?.startsWith('Mozilla/') === true)
      response.status(403).type('text').send('User agent not allowed\n');
    else next();
  });
  app.use(express.json({ type: () => true, limit: '1mb' }));
  app.use('/collections/:id', calls);
  app.use(calls);
  app.use(sendError);
  return app;
}

function requireToken(token: string): RequestHandler {
  const expected = hash('sha256', `Bearer ${token}`, 'buffer');
  return (request, _response, next) => {
    const given = hash('sha256', request.get('authorization') ?? '', 'buffer');
    next(timingSafeEqual(given, expected) ? undefined : new ApiError(401, 'missing or invalid auth token'));
  };
}

function send(response: Response, { status, body }: ApiResponse): void {
  response.status(status).json(body);
}

const sendError: ErrorRequestHandler = (error: unknown, _request, response, _next) =>
  send(response, errorResponse(error));

/** Responds once the traffic has passed. The caller ends the wait by closing its connection. */
function nextTraffic(
  { chunkListeners }: ProxyCollection,
  body: unknown,
  response: Response,
): Promise<ApiResponse> {
  return new Promise((resolve) => {
    const watch = trafficWatch(trafficWatchSchema.parse(body), (position) =>
      resolve({ status: 200, body: { position } }),
    );
    chunkListeners.add(watch);
    response.once('close', () => chunkListeners.delete(watch));
  });
}

function streamMessages(collection: ProxyCollection, response: Response): void {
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
