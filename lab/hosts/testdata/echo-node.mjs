// A node without consensus, for testing clusters. It starts as docs/reference/contract.md requires. It sends a numbered
// `hello` message to every peer twenty times a second, responds to the peers' `hello` messages, and reports
// over HTTP what it has received. It has no dependencies, so it runs as a process and in any image with
// Node.js.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

const helloIntervalMs = 50;
const redialMs = 100;
const { RAFT_ID: id, RAFT_DATA: dataDirectory } = process.env;
const peers = process.env.RAFT_PEERS.split(',').map((entry) => entry.split('='));

/**
 * Statistics on the messages from each peer. `hello` messages arrive on connections that the peer opened, and
 * `response` messages on connections that this node opened.
 */
const inbound = Object.fromEntries(
  peers.map(([peer]) => [peer, { hello: newTally(), response: newTally(), connections: 0, refused: 0 }]),
);

function newTally() {
  return { count: 0, lastNumber: 0, missing: 0, disordered: 0, agoMs: null, lastAt: null };
}

function note(tally, number) {
  tally.count += 1;
  if (number > tally.lastNumber) {
    // Do not count a gap before the first message: after this node restarts, the peer's numbers do not start
    // at 1.
    if (tally.lastNumber > 0) tally.missing += number - tally.lastNumber - 1;
    tally.lastNumber = number;
  } else tally.disordered += 1;
  tally.lastAt = performance.now();
}

function readLines(socket, onLine) {
  let rest = '';
  socket.setEncoding('utf8').on('data', (text) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop();
    lines.forEach(onLine);
  });
}

function dial(peer, address) {
  const [host, port] = address.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true });
  let timer;
  socket.once('connect', () => {
    inbound[peer].connections += 1;
    timer = setInterval(() => {
      numbers[peer] += 1;
      socket.write(`hello ${id} ${numbers[peer]}\n`);
    }, helloIntervalMs);
  });
  readLines(socket, (line) => {
    const [, from, number] = line.split(' ');
    note(inbound[from].response, Number(number));
  });
  socket.on('error', (error) => {
    if (error.code === 'ECONNREFUSED') inbound[peer].refused += 1;
  });
  socket.once('close', () => {
    clearInterval(timer);
    setTimeout(() => dial(peer, address), redialMs);
  });
}

// Sequence numbers continue across connections, so that messages lost during a reconnect are detected.
const numbers = Object.fromEntries(peers.map(([peer]) => [peer, 0]));

const [peerHost, peerPort] = process.env.RAFT_LISTEN_PEER.split(':');
createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => socket.destroy());
  readLines(socket, (line) => {
    const [, from, number] = line.split(' ');
    note(inbound[from].hello, Number(number));
    socket.write(`response ${id} ${number}\n`);
  });
}).listen(Number(peerPort), peerHost, () => {
  for (const [peer, address] of peers) if (peer !== id) dial(peer, address);
});

const counterFile = join(dataDirectory, 'counter');
const readCounter = () => (existsSync(counterFile) ? Number(readFileSync(counterFile, 'utf8')) : 0);

const routes = {
  'GET /status': () => ({ id, role: 'follower', term: 0, leader: null, features: [], inbound: report() }),
  'GET /environment': () =>
    Object.fromEntries(Object.entries(process.env).filter(([name]) => name.startsWith('RAFT_'))),
  'GET /counter': () => ({ counter: readCounter() }),
  'POST /counter': () => {
    const counter = readCounter() + 1;
    writeFileSync(`${counterFile}.new`, String(counter));
    renameSync(`${counterFile}.new`, counterFile);
    return { counter };
  },
  'POST /flush': () => {
    const file = openSync(counterFile, 'r');
    fsyncSync(file);
    closeSync(file);
    return {};
  },
  'POST /fill': (bytes) => {
    writeFileSync(join(dataDirectory, `filling-${performance.now()}`), Buffer.alloc(Number(bytes), 1));
    return {};
  },
  'POST /exit': () => {
    console.log(`${id} exits`);
    setTimeout(() => process.exit(3), 10);
    return {};
  },
};

function report() {
  const now = performance.now();
  for (const { hello, response } of Object.values(inbound)) {
    for (const tally of [hello, response]) tally.agoMs = tally.lastAt === null ? null : now - tally.lastAt;
  }
  return inbound;
}

const [clientHost, clientPort] = process.env.RAFT_LISTEN_CLIENT.split(':');
createHttpServer((request, response) => {
  request.resume();
  request.once('end', () => {
    const [, name, argument] = request.url.split('/');
    const route = routes[`${request.method} /${name}`];
    response.writeHead(route === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(route === undefined ? { type: 'not-found' } : route(argument)));
  });
}).listen(Number(clientPort), clientHost, () => console.log(`${id} is listening`));

process.on('SIGTERM', () => {
  console.log(`${id} stops`);
  process.exit(0);
});
