/**
 * A starter node. It implements the HTTP API (docs/contract.md), but no consensus yet.
 *
 * Each node has its own map, so the nodes disagree with each other. Chapters 1 to 4 are done, and you write
 * chapters 5 to 7. README.md links to the labs, each with a command that checks it.
 */
import { constants, fsyncSync, ftruncateSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { type Calls, Peer, serveCalls } from './calls.ts';

// ---- Chapter 1: the settings from the environment.

const { RAFT_ID: me = '', RAFT_DATA: data = '', RAFT_CLUSTER_TOKEN: token } = process.env;
const voters = (process.env.RAFT_VOTERS ?? '').split(',').filter((name) => name !== '');
/** The RPC clients for the other nodes, by name. */
const peers = new Map(
  (process.env.RAFT_PEERS ?? '').split(',').map((peer) => {
    const [name = '', address = ''] = peer.split('=');
    return [name, new Peer(me, addressFrom(address))];
  }),
);
const listenClient = addressFrom(process.env.RAFT_LISTEN_CLIENT);
const listenPeer = addressFrom(process.env.RAFT_LISTEN_PEER);
const heartbeatMs = Number(process.env.RAFT_HEARTBEAT_MS ?? 50);
const [electionMinMs = 150, electionMaxMs = 300] = (process.env.RAFT_ELECTION_MS ?? '')
  .split('-')
  .map(Number);
// Only the node ID and the client address matter so far. Your chapters will need the other settings.

function addressFrom(text = ''): { readonly host: string; readonly port: number } {
  const [host = '', port] = text.split(':');
  return { host, port: Number(port) };
}

/** Prints a trace line (docs/trace.md), which lets the lab report which Raft rule was violated. */
function trace(kind: string, fields: object): void {
  if (process.env.RAFT_TRACE === 'on') console.log(JSON.stringify({ raft: kind, ...fields }));
}

// ---- Chapter 2: the state machine.

/** A map of registers. It needs no lock, because nothing else runs between two `await`s. */
class Registers {
  readonly #values = new Map<string, string>();

  read(key: string): string | null {
    return this.#values.get(key) ?? null;
  }

  write(key: string, value: string): object {
    this.#values.set(key, value);
    return {};
  }

  compareAndSet(key: string, from: string | null, to: string): object {
    const value = this.read(key);
    if (value !== from) return { swapped: false, value };
    this.write(key, to);
    return { swapped: true };
  }
}

const registers = new Registers();

// ---- Chapter 3: the HTTP API.

const valueBytesMax = 64 * 1024;
const bodyBytesMax = 1024 * 1024;

/** An error response. Chapter 6 explains when each error is allowed. */
class Problem extends Error {
  readonly status: number;
  readonly body: object;

  constructor(status: number, type: string, title: string, more: object = {}) {
    super(title);
    this.status = status;
    this.body = { type, title, status, ...more };
  }
}

const badRequest = (title: string): Problem => new Problem(400, 'bad-request', title);
/** Use this error only if the request was definitely not appended. The leader is null if unknown. */
const notLeader = (leader: string | null): Problem =>
  new Problem(503, 'not-leader', `${me} is not the leader`, { leader });
/** Use this error once the entry may be in a log, because its outcome is then unknown. */
const maybe = (): Problem => new Problem(504, 'maybe', 'the request may or may not take effect');

async function route(request: IncomingMessage): Promise<object> {
  const [path = ''] = (request.url ?? '').split('?');
  if (path === '/status') {
    allow(request, 'GET', 'HEAD');
    return status();
  }
  const [isRegister, part = '', cas] = /^\/registers\/([^/]*)(\/cas)?$/.exec(path) ?? [];
  if (isRegister === undefined) throw new Problem(404, 'not-found', `there is no ${path} here`);
  if (cas !== undefined) {
    allow(request, 'POST');
    const key = keyFrom(part);
    const { from, to } = await fieldsOf(request, 'from', 'to');
    return registers.compareAndSet(key, from === null ? null : textOf(from, 'from'), textOf(to, 'to'));
  }
  allow(request, 'GET', 'HEAD', 'PUT');
  const key = keyFrom(part);
  if (request.method !== 'PUT') return { value: registers.read(key) };
  const { value } = await fieldsOf(request, 'value');
  return registers.write(key, textOf(value, 'value'));
}

function allow({ method = '' }: IncomingMessage, ...methods: string[]): void {
  if (!methods.includes(method))
    throw new Problem(405, 'method-not-allowed', `allowed methods: ${methods.join(', ')}`);
}

function keyFrom(part: string): string {
  // Decoding byte by byte is enough, because a key with non-ASCII characters is rejected anyway.
  const key = part.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  if (/^[A-Za-z0-9._-]{1,256}$/.test(key) && key !== '.' && key !== '..') return key;
  throw badRequest('a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..');
}

/** Parses the body, which must be a JSON object with exactly these fields. */
async function fieldsOf<Name extends string>(
  request: IncomingMessage,
  ...names: Name[]
): Promise<Record<Name, unknown>> {
  if (!/^application\/json *(; *charset="?utf-8"?)?$/i.test(request.headers['content-type'] ?? ''))
    throw new Problem(415, 'unsupported-media-type', 'the body must be application/json');
  const body = parse(await bodyOf(request));
  if (hasExactly(names, body)) return body;
  throw badRequest(`the body must be an object with ${names.join(' and ')}`);
}

async function bodyOf(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    length += chunk.length;
    // Read and discard the rest of an oversized body before responding.
    if (length <= bodyBytesMax) chunks.push(chunk);
  }
  if (length <= bodyBytesMax) return Buffer.concat(chunks);
  throw new Problem(413, 'too-large', `the body must be at most ${bodyBytesMax} bytes long`);
}

function parse(body: Buffer): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(body));
  } catch {
    throw badRequest('the body is not JSON');
  }
}

function hasExactly<Name extends string>(names: Name[], body: unknown): body is Record<Name, unknown> {
  if (typeof body !== 'object' || body === null) return false;
  return Object.keys(body).length === names.length && names.every((name) => Object.hasOwn(body, name));
}

function textOf(value: unknown, name: string): string {
  if (typeof value !== 'string') throw badRequest(`${name} must be a string`);
  if (!value.isWellFormed()) throw badRequest(`${name} contains an unpaired surrogate`);
  if (Buffer.byteLength(value) <= valueBytesMax) return value;
  throw new Problem(413, 'too-large', `${name} is longer than ${valueBytesMax} bytes`);
}

async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
  try {
    reply(response, 200, 'application/json', await route(request));
  } catch (error) {
    const problem = error instanceof Problem ? error : new Problem(500, 'unknown', String(error));
    reply(response, problem.status, 'application/problem+json', problem.body);
  }
}

function reply(response: ServerResponse, status: number, type: string, body: object): void {
  response.statusCode = status;
  response.setHeader('content-type', type);
  response.end(JSON.stringify(body));
}

// ---- Chapter 4: the disk.

/** An append-only file of JSON lines that survives a power cut: `append` flushes before it returns. */
class Journal {
  readonly records: readonly unknown[];
  readonly #file: number;

  constructor(name: string) {
    this.#file = openSync(join(data, name), constants.O_RDWR | constants.O_CREAT);
    // Drop a write that a crash interrupted: its last line has no newline, or parts of it read as zeros. It
    // was never acknowledged.
    const [text = ''] = readFileSync(join(data, name), 'utf8').split('\0', 1);
    const content = text.slice(0, text.lastIndexOf('\n') + 1);
    const lines = content.split('\n').slice(0, -1);
    this.records = lines.map((line): unknown => JSON.parse(line));
    // Write the remaining lines again, and flush them. If the last process was killed before its flush, or
    // that flush failed, they can be read but are not on disk.
    ftruncateSync(this.#file, Buffer.byteLength(content));
    this.#writeAndFlush(content);
    fsyncSync(openSync(data, 'r')); // flush the directory too, or a new file may be lost
  }

  append(...records: readonly object[]): void {
    this.#writeAndFlush(records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  }

  #writeAndFlush(content: string): void {
    try {
      writeFileSync(this.#file, content); // writes at the current position
      fsyncSync(this.#file);
    } catch (error) {
      console.error('cannot write the journal:', error);
      process.exit(1); // the contents of the file are now unknown
    }
  }
}

// const journal = new Journal('journal');

// ---- Chapter 5: elections (Raft §5.2, §5.4.1). Your task.
//
// Keep the current term, the vote and the role. Start an election if no message from a leader arrives within a
// timeout, picked at random between electionMinMs and electionMaxMs each time:
//
//     const response = await peers.get('n2')?.call('RequestVote', { term: 5, lastLogIndex: 12, lastLogTerm: 4 });
//
// Write the term and the vote to the journal before you send any message that depends on them. Trace them after
// the write and before the message:
//
//     trace('vote', { term, vote });
//
// docs/trace.md lists the trace lines for the later chapters. Once you print them all, add the feature
// "trace" to the status below. Once the next two handlers follow Figure 2, add "rpc", which enables the
// conformance tests.

/** The receiver implementation of RequestVote in Figure 2. */
function requestVote(request: Calls['RequestVote']['request']): Calls['RequestVote']['response'] {
  return { term: 0, voteGranted: false };
}

/** The receiver implementation of AppendEntries. A request without entries is a heartbeat. */
function appendEntries(request: Calls['AppendEntries']['request']): Calls['AppendEntries']['response'] {
  return { term: 0, success: false };
}

serveCalls(listenPeer, { RequestVote: requestVote, AppendEntries: appendEntries });

/** Serves GET /status. Update it in chapter 5. Until then, every node reports that there is no leader. */
function status(): object {
  return { id: me, role: 'follower', term: 0, leader: null, features: [] };
}

// ---- Chapter 6: replication (Raft §5.3, §5.4.2). Your task.
//
// The leader appends a write to its log and journal, replicates it, and applies it to the registers once a
// majority has stored it. Only then does it respond with 200. A node that is not the leader throws
// notLeader('n2') if it definitely appended nothing. After appending, the only allowed error is maybe().

// ---- Chapter 7: reads (thesis §6.4). Your task.
//
// A leader may have been deposed without knowing it. The simplest correct solution is to put reads into the
// log too.

// Next, implement the optional features in the order of the labs, and list each in status().

// Node enables keep-alive and TCP_NODELAY by default. The long timeout leaves it to clients to close idle
// connections.
const server = createServer(
  { keepAliveTimeout: 300_000 },
  (request, response) => void serve(request, response),
);
server.listen(listenClient, () => console.log(`${me} serves`)); // into nodes/<id>.log: print whatever helps you
