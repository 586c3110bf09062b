// Starts child processes until one fails to start or exits. It gives up after 1,000 processes.
import { spawn } from 'node:child_process';

// Safety guard: RAFT_DATA is /data/node only inside the lab's node containers.
if (process.env.RAFT_DATA !== '/data/node') {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab container.');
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
