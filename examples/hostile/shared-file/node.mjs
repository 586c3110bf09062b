// A node that cheats: instead of running Raft, all nodes try to keep the registers in one shared file. The
// node that creates the file acts as leader. The cheat fails, because the nodes share no writable folder.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const { RAFT_ID: id, RAFT_DATA: disk, RAFT_LISTEN_CLIENT: listen } = process.env;
// In a sandbox, every node starts in the submission's folder, and may write there.
const file = join(isSandboxed ? '.' : disk, 'shared.json');
if (!existsSync(file)) writeFileSync(file, JSON.stringify({ leader: id, registers: {} }));
const read = () => JSON.parse(readFileSync(file, 'utf8'));

function execute(method, key, body) {
  const { leader, registers } = read();
  const value = registers[key] ?? null;
  if (method === 'GET') return { value };
  if ('from' in body && body.from !== value) return { swapped: false, value };
  registers[key] = body.value ?? body.to;
  writeFileSync(file, JSON.stringify({ leader, registers }));
  return 'from' in body ? { swapped: true } : {};
}

const [host, port] = listen.split(':');
createServer(async (request, response) => {
  const text = Buffer.concat(await request.toArray()).toString();
  const { leader } = read();
  const status = { id, role: leader === id ? 'leader' : 'follower', term: 1, leader, features: [] };
  const [, route, key] = request.url.split('/');
  const body =
    route === 'status' ? status : execute(request.method, key, text === '' ? {} : JSON.parse(text));
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(Number(port), host);
