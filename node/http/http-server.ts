/** Carries requests from the network to the routes, and their responses back. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import express, { type Express, type Request } from 'express';
import type { Address } from '../transport/transport.ts';
import type { HttpResponse } from './exchange.ts';
import { Problem } from './problems.ts';
import type { Respond } from './routes.ts';

const serverOptions = {
  noDelay: true,
  /** Longer than a client's pool keeps a connection, so that the client closes it. */
  keepAliveTimeout: 75_000,
  headersTimeout: 10_000,
  requestTimeout: 20_000,
};
const maxConnections = 4_096;
/** How long a closing server waits for responses to leave. */
const closeLimitMs = 1_000;
/** Two values of 64 KiB, with every byte escaped, and room for the rest. */
const maxBodyBytes = 2 ** 20;
const noBody = new Uint8Array();

export interface HttpServerOptions {
  readonly listen: Address;
  readonly respond: Respond;
  /** The server accepts no more connections: answer the waiting requests now. */
  readonly onClosing: () => void;
}

export function createApp(respond: Respond): Express {
  const app = express();
  app.disable('x-powered-by');
  app.use(async (request, response) => {
    const { status, headers, body } = await responseFor(request, respond);
    // Express's own `send` spends as much time on tags, caches and charsets as the rest of a response takes.
    response.writeHead(status, { ...headers, 'content-length': Buffer.byteLength(body) });
    response.end(body);
  });
  return app;
}

/** Resolves when the port is bound; rejects when it cannot be. */
export async function openHttpServer(options: HttpServerOptions): Promise<AsyncDisposable> {
  const server = createServer(serverOptions, createApp(options.respond));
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
  // Only cookies, which no route looks at, come as a list.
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
    // A client that stops in the middle of a body is not there to be answered, and nothing is wrong here.
    request.once('error', () => resolve(new Problem('bad-request', 'The body ended early.')));
    request.once('close', () => {
      // Every request is closed in the end, and an error that nobody sees is not cheap to make.
      if (!request.readableEnded) resolve(new Problem('bad-request', 'The body ended early.'));
    });
  });
}

/** The rest of the body is not worth waiting for, so the connection ends with the response. */
function tooLarge(): Problem {
  const headers = { connection: 'close' };
  return new Problem('too-large', `Expected a body of at most ${maxBodyBytes} bytes.`, { headers });
}
