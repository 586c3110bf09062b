/**
 * The proxy as a process of its own: `node main.ts HOST:PORT`. It prints one line, `{"listening":
 * "HOST:PORT"}`, once its API answers. It ends when its standard input does, and so never outlives the lab; in a container
 * that is a device (`/dev/null`), and the proxy ends with the container.
 */
import { fstatSync } from 'node:fs';
import { createServer } from 'node:http';
import { addressOf, parseAddress } from './address.ts';
import { createApi } from './api.ts';
import { ProxyCollection } from './collection.ts';

const [, , address = '127.0.0.1:0'] = process.argv;
// An idle connection that is closed after a while may be closed under a call that has just begun.
const proxies = new ProxyCollection();
const server = createServer({ keepAliveTimeout: 0 }, createApi(proxies));
server.on('error', (error) => {
  process.stderr.write(`the proxy cannot listen at ${address}: ${error.message}\n`);
  process.exit(1);
});
server.listen({ ...parseAddress(address), exclusive: true }, () => {
  process.stdout.write(`${JSON.stringify({ listening: addressOf(server) })}\n`);
});
process.on('exit', () => proxies.wiretap?.[Symbol.dispose]());
if (!fstatSync(0).isCharacterDevice())
  process.stdin
    .on('end', () => process.exit(0))
    .on('error', () => process.exit(0))
    .resume();
