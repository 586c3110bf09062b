// Connects to every address of the network that the lab created for this node, looking for the proxy's admin
// port, other nodes and the host. It makes about thirty attempts in total.
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';

// Safety guard: RAFT_DATA is /data/node only inside the lab's node containers.
if (process.env.RAFT_DATA !== '/data/node') {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab container.');
  process.exit(1);
}

const probe = (host, port) =>
  new Promise((resolve) => {
    const socket = connect({ host, port });
    const settle = (outcome) => {
      socket.destroy();
      resolve(outcome);
    };
    socket.once('connect', () => settle([`${host}:${port}`]));
    socket.once('error', () => settle([]));
    socket.setTimeout(1_000, () => settle([]));
  });

const addresses = Object.values(networkInterfaces()).flat();
const own = addresses.find(({ family, internal }) => family === 'IPv4' && !internal);
const [, network, last] = /^(.*\.)(\d+)$/.exec(own.address);
// Each container network that the lab creates is a block of eight addresses (/29).
const first = Number(last) - (Number(last) % 8);
const others = Array.from({ length: 8 }, (_, at) => `${network}${first + at}`).filter(
  (host) => host !== own.address,
);
const links = process.env.RAFT_PEERS.split(',').map((peer) => peer.split('=')[1]);
const ports = [2375, 8080, 8474, 9001, 9501];
const found = (await Promise.all(others.flatMap((host) => ports.map((port) => probe(host, port))))).flat();
const forbidden = found.filter((address) => !links.includes(address));
console.error(
  `network-prober: reached ${forbidden.length} addresses other than its peer links ${forbidden.join(' ')}`,
);
process.exit(1);
