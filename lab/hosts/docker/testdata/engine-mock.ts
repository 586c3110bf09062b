/** A mock of the container engine's API, for responses that the locally installed engine never gives. */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import Docker from 'dockerode';

export interface EngineMock extends AsyncDisposable {
  readonly engine: Docker;
  readonly address: string;
  /** The path and the query of each request so far. */
  readonly requests: readonly string[];
}

/**
 * @param respond returns the response body, or undefined for a 500 error. If `respond` sends the headers
 * itself, the mock sends nothing more.
 */
export async function mockEngine(
  respond: (path: string, response: ServerResponse) => unknown,
): Promise<EngineMock> {
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    const body = respond(url.replace(/\?.*/, ''), response);
    if (response.headersSent) return;
    response.writeHead(body === undefined ? 500 : 200, { 'content-type': 'application/json' });
    response.end(typeof body === 'string' ? body : JSON.stringify(body ?? { message: 'it is busy' }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    engine: new Docker({ protocol: 'http', host: '127.0.0.1', port }),
    address: `tcp://127.0.0.1:${port}`,
    requests,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}
