// A node without consensus, for testing what a cluster offers to adapters. Its arguments are its name, its
// data directory, and the addresses for HTTP, for peers and for one extra port. Each of the last two responds
// to a connection's first bytes with the node's name and the kind of port.
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';

const [id, data, client, peer, extra] = process.argv.slice(2);
const parse = (address) => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) });

for (const [kind, address] of Object.entries({ peer, extra }))
  createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.end(`${id} ${kind}`));
  }).listen(parse(address));

const routes = {
  status: () => '',
  dial: (address) =>
    new Promise((resolve) => {
      const socket = connect(parse(address)).on('error', () => undefined);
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
