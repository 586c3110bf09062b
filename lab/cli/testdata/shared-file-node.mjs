/**
 * A node without consensus: all nodes use one SQLite file under a lock, and send no peer messages. Its
 * responses are linearizable, because there is only one copy of each register. With SHARED_FILE_NODE=chatters
 * it also sends meaningless bytes to its peers.
 */
import { createServer } from 'node:http';
import { connect, createServer as createPeerServer } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

const {
  RAFT_ID: id,
  RAFT_DATA,
  RAFT_PEERS,
  RAFT_LISTEN_CLIENT,
  RAFT_LISTEN_PEER,
  SHARED_FILE_NODE,
} = process.env;
const leaseMs = 300;

const file = new DatabaseSync(join(RAFT_DATA, '../..', 'shared.sqlite'));
// The lock blocks the other nodes, so its holder must not wait for the disk: nothing is flushed.
file.exec(`
  PRAGMA busy_timeout = 60000;
  PRAGMA synchronous = OFF;
  PRAGMA journal_mode = PERSIST;
  CREATE TABLE IF NOT EXISTS registers (key TEXT PRIMARY KEY, value TEXT);
  CREATE TABLE IF NOT EXISTS responses (client TEXT PRIMARY KEY, number INTEGER, body TEXT);
  CREATE TABLE IF NOT EXISTS leader (one INTEGER PRIMARY KEY, id TEXT, term INTEGER, seen INTEGER);
  INSERT OR IGNORE INTO leader VALUES (1, NULL, 0, 0);
`);
const statements = Object.fromEntries(
  Object.entries({
    read: 'SELECT value FROM registers WHERE key = ?',
    write: 'INSERT OR REPLACE INTO registers VALUES (?, ?)',
    lastResponse: 'SELECT number, body FROM responses WHERE client = ?',
    remember: 'INSERT OR REPLACE INTO responses VALUES (?, ?, ?)',
    leader: 'SELECT id, term, seen FROM leader',
    lead: 'UPDATE leader SET id = ?, term = ?, seen = ?',
  }).map(([name, sql]) => [name, file.prepare(sql)]),
);

function locked(work) {
  file.exec('BEGIN IMMEDIATE');
  try {
    return work();
  } finally {
    file.exec('COMMIT');
  }
}

setInterval(() => {
  locked(() => {
    const { id: leader, term, seen } = statements.leader.get();
    if (leader === id) statements.lead.run(id, term, Date.now());
    else if (Date.now() - seen > leaseMs) statements.lead.run(id, term + 1, Date.now());
  });
}, leaseMs / 6);

function status() {
  const { id: leader, term } = statements.leader.get();
  return { id, role: leader === id ? 'leader' : 'follower', term, leader, features: ['idempotency'] };
}

function update(key, command, isCas, requestKey) {
  const [client, number] = requestKey?.split('/') ?? [];
  const before = client === undefined ? undefined : statements.lastResponse.get(client);
  // A retry gets the stored response of the client's latest request. An older request gets that response too,
  // which is harmless because the client has stopped waiting.
  if (before?.number >= Number(number)) return JSON.parse(before.body);
  const value = statements.read.get(key)?.value ?? null;
  const swapped = !isCas || command.from === value;
  if (swapped) statements.write.run(key, isCas ? command.to : command.value);
  const result = !isCas ? {} : swapped ? { swapped } : { swapped, value };
  if (client !== undefined) statements.remember.run(client, Number(number), JSON.stringify(result));
  return result;
}

function respond({ method, url, headers }, body) {
  if (url === '/status') return status();
  const [, , key, cas] = url.split('/');
  if (method === 'GET') return { value: statements.read.get(key)?.value ?? null };
  return locked(() => update(key, JSON.parse(body), cas !== undefined, headers['idempotency-key']));
}

createServer((request, response) => {
  const chunks = [];
  request.on('data', (chunk) => chunks.push(chunk));
  request.on('end', () => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(respond(request, Buffer.concat(chunks).toString())));
  });
}).listen(...addressOf(RAFT_LISTEN_CLIENT));

if (SHARED_FILE_NODE === 'chatters') {
  createPeerServer((socket) => socket.on('error', () => undefined).resume()).listen(
    ...addressOf(RAFT_LISTEN_PEER),
  );
  setInterval(() => {
    for (const peer of RAFT_PEERS.split(',')) {
      const [name, address] = peer.split('=');
      if (name !== id)
        connect(...addressOf(address))
          .on('error', () => undefined)
          .end('hello');
    }
  }, 200);
}

function addressOf(text) {
  const [host, port] = text.split(':');
  return [Number(port), host];
}
