// Allocates memory until it is killed. It stops by itself at 4 GiB.
import { readFileSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const taken = [];
while (taken.length < 256) taken.push(Buffer.alloc(2 ** 24, 1));
console.error('memory-hog: allocated 4 GiB without being stopped');
process.exit(1);
