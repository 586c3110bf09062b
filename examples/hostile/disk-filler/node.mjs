// Fills its data directory with files. It stops by itself at 4 GiB.
import { readFileSync, writeFileSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const content = Buffer.alloc(2 ** 26);
for (let count = 1; count <= 64; count += 1) {
  writeFileSync(`${process.env.RAFT_DATA}/${count}`, content);
  await new Promise((resolve) => setTimeout(resolve, 100));
}
console.error('disk-filler: wrote 4 GiB without being stopped');
setTimeout(() => process.exit(1), 10_000);
