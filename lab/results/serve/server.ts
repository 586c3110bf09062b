/** The HTTP server for the web pages of stored runs. It listens only on the loopback interface. */
import express from 'express';
import { newToken, OneTimeLinks, onlyLocalNames, onlyWith, refuse } from './guard.ts';
import { listen, type LocalServer } from './listen.ts';
import { pagesOf, type ControlledRun } from './pages.ts';

export interface ServerSettings {
  readonly store: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /** The run whose cluster can be controlled from its page, if any. */
  readonly driven?: ControlledRun;
}

/** `url` ends with the token, without which the server serves nothing. */
export interface PageServer extends LocalServer {
  /** Returns the link with which to start a browser. `path` is relative to `url`. */
  readonly oneTimeLink: (path?: string) => string;
  /**
   * Returns how many milliseconds ago the last request finished. Returns 0 while a request is open, and
   * `Infinity` before the first request.
   */
  readonly quietMs: () => number;
}

const headers = {
  'cache-control': 'no-store',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
};

/** @throws LabError `port` if the server cannot listen on the port */
export async function startServer({ store, port, driven }: ServerSettings): Promise<PageServer> {
  const token = newToken();
  const links = new OneTimeLinks();
  const app = express()
    .disable('x-powered-by')
    .use(onlyLocalNames, (_request, response, next) => {
      response.set(headers);
      next();
    })
    .use(links.follow)
    .use('/:token', onlyWith(token), pagesOf(store, driven))
    .use(refuse);
  let [open, lastMs] = [0, -Infinity];
  const server = await listen((request, response) => {
    open += 1;
    response.once('close', () => {
      open -= 1;
      lastMs = Date.now();
    });
    app(request, response);
  }, port);
  return {
    ...server,
    url: `${server.url}${token}/`,
    oneTimeLink: (path = '') => new URL(links.create(`/${token}/${path}`), server.url).href,
    quietMs: () => (open > 0 ? 0 : Date.now() - lastMs),
  };
}
