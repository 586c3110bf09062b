/** The HTTP server for the web pages of stored runs. It listens only on the loopback interface. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { newToken } from './guard.ts';
import { pagesOf, type DrivenRun } from './pages.ts';

const host = '127.0.0.1';

export interface ServerSettings {
  readonly store: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /** The run whose cluster can be controlled from its page, if any. */
  readonly driven?: DrivenRun;
}

export interface PageServer extends AsyncDisposable {
  /** The base URL, with a trailing slash. */
  readonly url: string;
  /** The bearer token that action requests must carry. */
  readonly token: string;
  /**
   * Returns how many milliseconds ago the last request finished. Returns 0 while a request is open, and
   * `Infinity` before the first request.
   */
  readonly quietMs: () => number;
}

/** @throws LabError `port` if the server cannot listen on the port */
export async function startServer({ store, port, driven }: ServerSettings): Promise<PageServer> {
  const token = newToken();
  const app = pagesOf(store, token, driven);
  let [open, lastMs] = [0, -Infinity];
  const server = createServer((request, response) => {
    open += 1;
    response.once('close', () => {
      open -= 1;
      lastMs = Date.now();
    });
    app(request, response);
  });
  try {
    server.listen(port, host);
    await once(server, 'listening');
  } catch (cause) {
    const advice = 'Choose another port with --port, or use --port 0 for any free port.';
    throw new LabError('port', `port ${port} cannot be used: ${messageOf(cause)}. ${advice}`, { cause });
  }
  return {
    url: `http://${host}:${(server.address() as AddressInfo).port}/`,
    token,
    quietMs: () => (open > 0 ? 0 : Date.now() - lastMs),
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close');
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}
