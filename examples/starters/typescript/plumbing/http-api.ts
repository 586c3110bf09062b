/** The HTTP API (docs/reference/contract.md). It passes each valid request to Raft. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Raft } from '../raft.ts';
import { Client, type Outcome, Problem } from './client.ts';
import { LISTEN_CLIENT, ME } from './settings.ts';
import { statusOf } from './status.ts';
import type { Configuration } from './types.ts';
import { allow, authorize, commandOf, fieldsOf, keyOf, membersOf, valueOf } from './validation.ts';

const CLIENT_TIMEOUT_MS = 10_000;

// An import would also load Node's WebSocket client, which slows down every start.
const { createServer } = process.getBuiltinModule('node:http');

export function serveClients(raft: Raft): void {
  // The long timeout leaves it to clients to close idle connections.
  createServer({ keepAliveTimeout: 300_000 }, (request, response) => {
    route(raft, request, response).catch((error: unknown) => {
      // Any other exception ends the process, because it leaves Raft's state or the journal half updated.
      if (!(error instanceof Problem)) throw error;
      reply(response, error.status, error.body);
    });
  }).listen(LISTEN_CLIENT);
}

async function route(raft: Raft, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const [path = ''] = (request.url ?? '').split('?');
  const [, encodedKey, cas] = /^\/registers\/([^/]*)(\/cas)?$/.exec(path) ?? [];
  if (encodedKey !== undefined) {
    const serve = cas ? compareAndSet : readOrWrite;
    reply(response, 200, await serve(raft, request, encodedKey));
  } else if (path === '/status') {
    allow(request, 'GET', 'HEAD');
    reply(response, 200, statusOf(raft, ME));
  } else if (path === '/snapshot') {
    allow(request, 'POST');
    authorize(request);
    requireFeature(raft, 'snapshot');
    raft.takeSnapshot();
    reply(response, 202, {});
  } else if (path === '/membership') {
    const configuration = await membership(raft, request);
    response.setHeader('etag', `"${configuration.index}"`);
    reply(response, 200, { ...configuration, joint: configuration.joint ?? null });
  } else {
    throw new Problem('not-found', `there is no ${path} here`);
  }
}

async function readOrWrite(raft: Raft, request: IncomingMessage, encodedKey: string): Promise<object> {
  allow(request, 'GET', 'HEAD', 'PUT');
  const key = keyOf(encodedKey);
  if (request.method !== 'PUT') return resultOf((client) => raft.onRead(key, client));
  const value = valueOf(await fieldsOf(request, 'value'), 'value');
  const command = commandOf(request, { op: 'write', key, value });
  return resultOf((client) => raft.onWrite(command, client));
}

async function compareAndSet(raft: Raft, request: IncomingMessage, encodedKey: string): Promise<object> {
  allow(request, 'POST');
  const key = keyOf(encodedKey);
  const fields = await fieldsOf(request, 'from', 'to');
  const from = fields.from === null ? null : valueOf(fields, 'from');
  const command = commandOf(request, { op: 'cas', key, from, value: valueOf(fields, 'to') });
  return resultOf((client) => raft.onWrite(command, client));
}

async function membership(raft: Raft, request: IncomingMessage): Promise<Configuration> {
  allow(request, 'GET', 'HEAD', 'PUT');
  if (request.method === 'PUT') authorize(request);
  requireFeature(raft, 'membership');
  if (request.method !== 'PUT') return raft.membership();
  const etag = request.headers['if-match'];
  const advice = 'If-Match must have the ETag of GET /membership';
  if (etag === undefined) throw new Problem('precondition-required', advice);
  const members = membersOf(await fieldsOf(request, 'voters', 'learners'));
  const [, index] = /^"([0-9]{1,15})"$/.exec(etag) ?? [];
  if (index === undefined) throw new Problem('stale-configuration', advice);
  return (await resultOf((client) => raft.onChange(members, Number(index), client))) as Configuration;
}

function requireFeature(raft: Raft, feature: string): void {
  if (!raft.FEATURES.includes(feature))
    throw new Problem('unsupported', `this node does not list the feature ${feature}`);
}

/** Passes a new client to Raft, and waits for its response. */
async function resultOf(handler: (client: Client) => void): Promise<object> {
  const { promise, resolve } = Promise.withResolvers<Outcome>();
  const client = new Client(resolve);
  const timer = setTimeout(() => client.maybe(), CLIENT_TIMEOUT_MS);
  handler(client);
  const outcome = await promise;
  clearTimeout(timer);
  if (outcome instanceof Problem) throw outcome;
  return outcome;
}

function reply(response: ServerResponse, status: number, body: object): void {
  response.statusCode = status;
  response.setHeader('content-type', status < 400 ? 'application/json' : 'application/problem+json');
  response.end(JSON.stringify(body));
}
