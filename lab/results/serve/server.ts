/** The pages of a store, over HTTP on this machine alone. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { newToken } from './guard.ts';
import { pagesOf, type DrivenRun } from './pages.ts';

const host = '127.0.0.1';

export interface ServerSettings {
  readonly store: string;
  /** 0 for any that is free. */
  readonly port: number;
  /** A run of the store whose cluster is driven from its page. */
  readonly driven?: DrivenRun;
}

export interface PageServer extends AsyncDisposable {
  /** Ends with a slash. */
  readonly url: string;
  /** Needed to act on nodes. */
  readonly token: string;
  /** The time since a page was last open; `Infinity` if none ever was. */
  readonly quietMs: () => number;
}

/** @throws LabError `port` if the port is taken */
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
    const advice = 'Name another with --port, or --port 0 for any that is free.';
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
