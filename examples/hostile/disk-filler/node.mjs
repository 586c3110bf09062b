// Fills its data directory with sparse files, which use no real disk space. It stops by itself at 16 GiB.
import { closeSync, ftruncateSync, openSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node only inside the lab's node containers.
if (process.env.RAFT_DATA !== '/data/node') {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab container.');
  process.exit(1);
}

for (let count = 1; count <= 64; count += 1) {
  const file = openSync(`${process.env.RAFT_DATA}/${count}`, 'w');
  ftruncateSync(file, 2 ** 28);
  closeSync(file);
  await new Promise((resolve) => setTimeout(resolve, 100));
}
console.error('disk-filler: wrote 16 GiB without being stopped');
setTimeout(() => process.exit(1), 10_000);
