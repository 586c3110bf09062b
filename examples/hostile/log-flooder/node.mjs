// Prints continuously. It stops by itself at 1 GiB, which is 16 times what the lab keeps.
import { readFileSync, writeSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const line = Buffer.alloc(2 ** 16, 'log-flooder: more and more and more\n');
for (let count = 0; count < 2 ** 14; count += 1) {
  try {
    writeSync(1, line);
  } catch (error) {
    if (error.code !== 'EAGAIN') throw error;
  }
}
process.exit(1);
