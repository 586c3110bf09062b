// A node without consensus, for testing what a cluster offers to adapters. Its arguments are its name, its
// data directory, and the addresses for HTTP, for peers and for one extra port. Each of the last two responds
// to a connection's first bytes with the node's name and the kind of port.
import { createSocket } from 'node:dgram';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

const [id, data, client, peer, extra] = process.argv.slice(2);
const parse = (address) => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) });

function listen(kind, address) {
  const { host, port } = parse(address);
  const datagrams = createSocket('udp4').bind(port, host);
  datagrams.on('message', (bytes) => received.push(`${bytes}`));
  createServer((socket) => {
    socket
      .on('error', () => undefined)
      .once('data', (bytes) => {
        caller = socket.remoteAddress;
        socket.end(bytes.includes('HTTP') ? `HTTP/1.0 200 OK\r\n\r\n${id} ${kind}` : `${id} ${kind}`);
      });
  }).listen({ host, port });
}

const received = [];
let caller;
listen('peer', peer);
if (extra) listen('extra', extra);

const routes = {
  status: () => '',
  listen: (address) => listen('late', address),
  caller: () => caller,
  received: () => [...new Set(received)].join(),
  /** Sends a datagram, given as `HOST:PORT:TEXT`. */
  send: (target) =>
    new Promise((resolve) => {
      const [host, port, text] = target.split(':');
      const socket = createSocket('udp4');
      socket.send(text, Number(port), host, () => socket.close(resolve));
    }),
  dial: (address) =>
    new Promise((resolve) => {
      const socket = connect(parse(address)).on(
        'error',
        ({ code }) => code === 'ECONNREFUSED' && resolve('refused'),
      );
      socket.once('data', resolve).once('close', () => resolve('closed'));
      socket.write('hello');
    }),
  /** Appends a byte, which shows that the file is writable, and returns what the file contained before. */
  touch(path) {
    const content = readFileSync(join(data, path));
    appendFileSync(join(data, path), '+');
    return content;
  },
};

createHttpServer(async (request, response) => {
  const [, route, ...argument] = request.url.split('/');
  response.end(await routes[route](argument.join('/')));
}).listen(parse(client));
