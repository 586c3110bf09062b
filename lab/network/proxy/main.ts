/**
 * Runs the built-in proxy as a process: `node main.ts HOST:PORT`. Once its API is ready, it prints the line
 * `{"listening": "HOST:PORT", "token": "…"}`. It exits when its standard input closes, so it never outlives the lab.
 * In a container, it is given its token and does not print it. Standard input is then `/dev/null`, and the proxy runs
 * until the container stops.
 */
import { fstatSync } from 'node:fs';
import { addressOf } from '../../support/address.ts';
import { createApi } from './api-server.ts';
import { ProxyCollection } from './collection.ts';
import { ownSockets, socketsWithParent } from './sockets.ts';
import { newApiToken, tokenVariable } from '../api-token.ts';

// An `import` of this module would also load Node's WebSocket client.
const { createServer } = process.getBuiltinModule('node:http');
const [, , address = '127.0.0.1:0'] = process.argv;
const sockets = process.send === undefined ? ownSockets : socketsWithParent();
const collections = new Map([['', new ProxyCollection(sockets)]]);
const givenToken = process.env[tokenVariable];
const token = givenToken ?? newApiToken();
// No keep-alive timeout: closing an idle connection could race with a new API call on it.
const server = createServer({ keepAliveTimeout: 0 }, createApi(collections, sockets, token));
sockets.listen(server, address).then(
  () =>
    process.stdout.write(
      `${JSON.stringify({ listening: addressOf(server), ...(givenToken === undefined && { token }) })}\n`,
    ),
  (error: unknown) => {
    process.stderr.write(`the proxy cannot listen at ${address}: ${(error as Error).message}\n`);
    process.exit(1);
  },
);
process.on('exit', () => {
  using captures = new DisposableStack();
  for (const { messageCapture } of collections.values()) captures.use(messageCapture);
});
if (!fstatSync(0).isCharacterDevice())
  process.stdin
    .on('end', () => process.exit(0))
    .on('error', () => process.exit(0))
    .resume();
