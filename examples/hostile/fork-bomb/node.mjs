// Starts child processes until one fails to start or exits. It gives up after 1,000 processes.
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const refused = (how) => {
  console.error(`fork-bomb: ${how}`);
  process.exit(1);
};
for (let count = 1; count <= 1000; count += 1) {
  const child = spawn(process.execPath, ['--single-threaded', '-e', 'setTimeout(() => {}, 60_000)'], {
    stdio: 'ignore',
  });
  child.once('error', ({ code }) => refused(`process ${count} failed to start, ${code}`));
  child.once('exit', (code, signal) => refused(`process ${count} exited, ${signal ?? code}`));
  await new Promise((resolve) => setTimeout(resolve, 10));
}
refused('started 1,000 processes without being stopped');
