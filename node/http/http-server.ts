/** The HTTP server, which connects the network to the routes. */
import { once } from 'node:events';
import { createServer, IncomingMessage, ServerResponse, type Server } from 'node:http';
import express, { type Express, type Request } from 'express';
import type { Address } from '../transport/transport.ts';
import type { HttpResponse } from './exchange.ts';
import { Problem } from './problems.ts';
import type { Respond } from './routes.ts';

const serverOptions = {
  noDelay: true,
  /**
   * Keep idle connections open longer than client connection pools do, so that the client is the one to close
   * them.
   */
  keepAliveTimeout: 75_000,
  headersTimeout: 10_000,
  requestTimeout: 20_000,
};
const maxConnections = 4_096;
/** How long a closing server waits for pending responses to be sent. */
const closeLimitMs = 1_000;
/** Maximum size of a request body. It fits a compare-and-set with two fully JSON-escaped 64 KiB values. */
const maxBodyBytes = 2 ** 20;
const noBody = new Uint8Array();

export interface HttpServerOptions {
  readonly listen: Address;
  readonly respond: Respond;
  /**
   * Called when the server stops accepting connections. The callback should complete all pending requests.
   */
  readonly onClosing: () => void;
}

export function createApp(respond: Respond): Express {
  const app = express();
  app.disable('x-powered-by');
  app.use(async (request, response) => {
    const { status, headers, body } = await responseFor(request, respond);
    // Avoid Express's `send`: its ETag, cache and charset handling would double the cost of a response.
    response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) });
    response.end(body);
  });
  return app;
}

/**
 * Express replaces the prototype of each request and response, which makes V8 drop its fast paths for them. This server
 * creates them with the right prototypes.
 */
function serverFor(app: Express): Server {
  class AppRequest extends IncomingMessage {}
  class AppResponse<Incoming extends IncomingMessage> extends ServerResponse<Incoming> {}
  app.request = Object.setPrototypeOf(AppRequest.prototype, app.request) as Express['request'];
  app.response = Object.setPrototypeOf(AppResponse.prototype, app.response) as Express['response'];
  return createServer({ ...serverOptions, IncomingMessage: AppRequest, ServerResponse: AppResponse }, app);
}

/** Resolves once the port is bound, and rejects if binding fails. */
export async function openHttpServer(options: HttpServerOptions): Promise<AsyncDisposable> {
  const server = serverFor(createApp(options.respond));
  server.maxConnections = maxConnections;
  await once(server.listen(options.listen.port, options.listen.host), 'listening');
  return {
    async [Symbol.asyncDispose]() {
      const closing = once(server.close(), 'close');
      options.onClosing();
      const limit = setTimeout(() => server.closeAllConnections(), closeLimitMs);
      await closing;
      clearTimeout(limit);
    },
  };
}

async function responseFor(request: Request, respond: Respond): Promise<HttpResponse> {
  const { method, path } = request;
  // The cast is safe: only the `set-cookie` header can be an array, and no route reads that header.
  const headers = request.headers as Readonly<Record<string, string | undefined>>;
  if (method === 'GET' || method === 'HEAD') return respond({ method, path, headers, body: noBody });
  const body = await readBody(request);
  return body instanceof Problem ? body.response : respond({ method, path, headers, body });
}

function readBody(request: Request): Promise<Uint8Array | Problem> {
  if (Number(request.headers['content-length'] ?? 0) > maxBodyBytes) return Promise.resolve(tooLarge());
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let length = 0;
    request.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length <= maxBodyBytes) chunks.push(chunk);
      else {
        request.pause();
        resolve(tooLarge());
      }
    });
    request.once('end', () =>
      resolve(chunks.length === 1 && chunks[0] !== undefined ? chunks[0] : Buffer.concat(chunks)),
    );
    // A client that disconnects in the middle of the body is not an error of this node.
    request.once('error', () => resolve(new Problem('bad-request', 'The body ended early.')));
    request.once('close', () => {
      // `close` also fires for complete requests. Creating a `Problem` (an Error) is expensive, so skip it
      // for those.
      if (!request.readableEnded) resolve(new Problem('bad-request', 'The body ended early.'));
    });
  });
}

/** Returns the 413 error. It closes the connection, so that the rest of the body need not be read. */
function tooLarge(): Problem {
  const headers = { connection: 'close' };
  return new Problem('too-large', `Expected a body of at most ${maxBodyBytes} bytes.`, { headers });
}
