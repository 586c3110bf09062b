import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LabError, messageOf } from '../../support/lab-error.ts';

const host = '127.0.0.1';

export interface LocalServer extends AsyncDisposable {
  /** The base URL, with a trailing slash. */
  readonly url: string;
}

/**
 * Starts an HTTP server on the loopback interface.
 * @throws LabError `port` if the server cannot listen on the port
 */
export async function listen(handle: RequestListener, port: number): Promise<LocalServer> {
  const server = createServer(handle);
  try {
    server.listen(port, host);
    await once(server, 'listening');
  } catch (cause) {
    const advice = 'Choose another port with --port, or use --port 0 for any free port.';
    throw new LabError('port', `port ${port} cannot be used: ${messageOf(cause)}. ${advice}`, { cause });
  }
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}/`,
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
