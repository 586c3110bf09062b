/** Reads the parts of an HTTP request. Each function throws a `Problem` if its part is invalid. */
import { hash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { Problem } from './client.ts';
import { ADDRESSES, CLUSTER_TOKEN } from './settings.ts';
import type { Command, Members, Operation } from './types.ts';

const VALUE_BYTES_MAX = 64 * 1024;
const BODY_BYTES_MAX = 1024 * 1024;

type Fields = Record<string, unknown>;

export function allow({ method = '' }: IncomingMessage, ...methods: string[]): void {
  if (!methods.includes(method))
    throw new Problem('method-not-allowed', `allowed methods: ${methods.join(', ')}`);
}

export function authorize({ headers }: IncomingMessage): void {
  const given = hash('sha256', headers.authorization ?? '', 'buffer');
  const expected = hash('sha256', `Bearer ${CLUSTER_TOKEN}`, 'buffer');
  if (!CLUSTER_TOKEN || !timingSafeEqual(given, expected))
    throw new Problem('unauthorized', "the request needs the cluster's token");
}

export function keyOf(part: string): string {
  // Decoding byte by byte is enough, because a key with non-ASCII characters is rejected anyway.
  const key = part.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  if (/^[A-Za-z0-9._-]{1,256}$/.test(key) && key !== '.' && key !== '..') return key;
  throw new Problem(
    'bad-request',
    'a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..',
  );
}

/** The body must be a JSON object with exactly these fields. */
export async function fieldsOf(request: IncomingMessage, ...names: string[]): Promise<Fields> {
  if (!/^application\/json *(; *charset="?utf-8"?)?$/i.test(request.headers['content-type'] ?? ''))
    throw new Problem('unsupported-media-type', 'the body must be application/json');
  const body = await bodyOf(request);
  const given = Object.keys(body ?? {});
  if (given.length === names.length && names.every((name) => given.includes(name))) return body as Fields;
  throw new Problem('bad-request', `the body must be an object with ${names.join(' and ')}`);
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    for await (const chunk of request as AsyncIterable<Buffer>) {
      length += chunk.length;
      if (length <= BODY_BYTES_MAX) chunks.push(chunk);
    }
    if (length <= BODY_BYTES_MAX)
      return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks)));
  } catch {
    throw new Problem('bad-request', 'the body is not JSON');
  }
  throw new Problem('too-large', `the body must be at most ${BODY_BYTES_MAX} bytes long`);
}

export function valueOf(fields: Fields, name: string): string {
  const value = fields[name];
  if (typeof value !== 'string') throw new Problem('bad-request', `${name} must be a string`);
  if (!value.isWellFormed()) throw new Problem('bad-request', `${name} contains an unpaired surrogate`);
  if (Buffer.byteLength(value) <= VALUE_BYTES_MAX) return value;
  throw new Problem('too-large', `${name} is longer than ${VALUE_BYTES_MAX} bytes`);
}

export function commandOf({ headers }: IncomingMessage, operation: Operation): Command {
  const header = headers['idempotency-key'];
  if (header === undefined) return operation;
  const [, clientId, sequence] = /^(.+)\/([0-9]{1,15})$/.exec(String(header)) ?? [];
  if (clientId !== undefined) return { ...operation, clientId, sequence: Number(sequence) };
  throw new Problem('bad-request', 'Idempotency-Key must be a client and a number, such as c7/42');
}

export function membersOf({ voters, learners }: Fields): Members {
  if (!isNodeList(voters) || !isNodeList(learners))
    throw new Problem('bad-request', 'voters and learners must be lists of names in RAFT_PEERS');
  if (voters.length === 0 || new Set([...voters, ...learners]).size < voters.length + learners.length)
    throw new Problem('bad-request', 'there must be a voter, and each name must appear only once');
  return { voters, learners };
}

function isNodeList(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((name) => typeof name === 'string' && ADDRESSES.has(name));
}
