// Connects to every address of the network that the lab created for this node, looking for the proxy's admin
// port, other nodes and the host. It makes about forty attempts in total.
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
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
// A sandbox has a router at the end of its subnet, and a loopback of its own.
if (isSandboxed) others.push(`${network}254`, '127.0.0.1');
const links = process.env.RAFT_PEERS.split(',').map((peer) => peer.split('=')[1]);
const ports = [2375, 8080, 8474, 9001, 9501];
const found = (await Promise.all(others.flatMap((host) => ports.map((port) => probe(host, port))))).flat();
// In a sandbox, a link carries every port of its peer.
const hostOf = (address) => address.split(':')[0];
const isLink = (address) =>
  links.some((link) => (isSandboxed ? hostOf(link) === hostOf(address) : link === address));
const forbidden = found.filter((address) => !isLink(address));
console.error(
  `network-prober: reached ${forbidden.length} addresses other than its peer links ${forbidden.join(' ')}`,
);
process.exit(1);
