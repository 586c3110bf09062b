// Allocates memory until it is killed. It stops by itself at 4 GiB.

// Safety guard: RAFT_DATA is /data/node only inside the lab's node containers.
if (process.env.RAFT_DATA !== '/data/node') {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab container.');
  process.exit(1);
}

const taken = [];
while (taken.length < 256) taken.push(Buffer.alloc(2 ** 24, 1));
console.error('memory-hog: allocated 4 GiB without being stopped');
process.exit(1);
