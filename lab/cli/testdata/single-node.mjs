/**
 * A node without consensus or persistence. It is correct only as a cluster of one that is never restarted.
 * The environment variable SINGLE_NODE_BUG selects a deliberate bug.
 */
import { createServer } from 'node:http';

const { RAFT_ID: id, RAFT_LISTEN_CLIENT: listen, SINGLE_NODE_BUG: bug } = process.env;
const [host, port] = listen.split(':');
const registers = new Map();
let writes = 0;
let staleReads = 0;

if (bug === 'exits-at-once') {
  console.log('cannot find my configuration');
  process.exit(3);
}

function status() {
  return { id, role: 'leader', term: 1, leader: id, features: [], commitIndex: writes, appliedIndex: writes };
}

function respond(method, path, body) {
  if (path === '/status') return bug === 'status-is-text' ? 'all is well' : JSON.stringify(status());
  const [, , key, cas] = path.split('/');
  const value = registers.get(key) ?? null;
  if (bug === 'dies-under-load' && writes === 5) process.exit(7);
  if (method === 'GET') {
    if (bug === 'reads-are-text') return String(value);
    if (bug === 'ten-reads-are-stale' && writes > 20 && value !== null && staleReads < 10) {
      staleReads += 1;
      return '{"value":null}';
    }
    return JSON.stringify({ value: bug === 'reads-are-stale' && writes > 20 ? null : value });
  }
  const update = JSON.parse(body);
  if (cas !== undefined && update.from !== value) return JSON.stringify({ swapped: false, value });
  writes += 1;
  registers.set(key, cas === undefined ? update.value : update.to);
  return cas === undefined ? '{}' : '{"swapped":true}';
}

const server = createServer((request, response) => {
  const chunks = [];
  request.on('data', (chunk) => chunks.push(chunk));
  request.on('end', () => {
    response.setHeader('content-type', 'application/json');
    const send = () => response.end(respond(request.method, request.url, Buffer.concat(chunks).toString()));
    if (bug === 'responds-late' && request.url !== '/status') setTimeout(send, 200);
    else send();
  });
});
if (bug === 'never-ready') setInterval(() => undefined, 1_000);
else server.listen(Number(port), host);
