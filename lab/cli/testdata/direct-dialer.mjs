/**
 * Runs a node that connects to its peers directly and so bypasses the lab's proxies, like a system whose
 * nodes advertise their own addresses. The arguments are a folder that the nodes share, the node's script,
 * and that script's arguments. With LINKS_TOO=1, the node also sends a few bytes through each proxy.
 */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';

const { RAFT_ID, RAFT_LISTEN_PEER, RAFT_PEERS, LINKS_TOO } = process.env;
const [shared] = process.argv.splice(2, 1);
process.argv.splice(1, 1);
const peers = RAFT_PEERS.split(',').map((peer) => peer.split('='));

writeFileSync(join(shared, `${RAFT_ID}.new`), RAFT_LISTEN_PEER);
renameSync(join(shared, `${RAFT_ID}.new`), join(shared, RAFT_ID));
while (!peers.every(([name]) => existsSync(join(shared, name)))) await sleep(20);
process.env.RAFT_PEERS = peers
  .map(([name]) => `${name}=${readFileSync(join(shared, name), 'utf8')}`)
  .join(',');

if (LINKS_TOO === '1')
  setInterval(() => {
    for (const [name, address] of peers) {
      const [host, port] = address.split(':');
      if (name !== RAFT_ID)
        connect(Number(port), host)
          .on('error', () => undefined)
          .end('hello');
    }
  }, 500);

await import(pathToFileURL(process.argv[1]).href);
