/** The HTTP server for the web pages of stored runs. It listens only on the loopback interface. */
import { newToken } from './guard.ts';
import { listen, type LocalServer } from './listen.ts';
import { pagesOf, type ControlledRun } from './pages.ts';

export interface ServerSettings {
  readonly store: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /** The run whose cluster can be controlled from its page, if any. */
  readonly driven?: ControlledRun;
}

export interface PageServer extends LocalServer {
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
  const server = await listen((request, response) => {
    open += 1;
    response.once('close', () => {
      open -= 1;
      lastMs = Date.now();
    });
    app(request, response);
  }, port);
  return { ...server, token, quietMs: () => (open > 0 ? 0 : Date.now() - lastMs) };
}
