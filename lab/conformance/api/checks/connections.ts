/** Checks HTTP keep-alive and the number of simultaneous connections. */
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { messageOf } from '../../../support/lab-error.ts';
import { inSection } from '../check.ts';
import { Mismatch, SkipError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

/** What the node contract requires. */
const connectionsMin = 256;

interface StatusCall {
  /** Whether the request reused the connection of an earlier request. */
  readonly isReused: boolean;
  readonly problem: string | undefined;
}

/** Sends one `GET /status`, and leaves the connection open. */
async function getStatus(agent: Agent, url: string, limitMs: number): Promise<StatusCall> {
  const signal = AbortSignal.timeout(limitMs);
  const request = get(url, { agent, signal });
  // Ignore the `error` event here. The same error also makes the `await` below throw, so `catch` handles it.
  request.on('error', () => undefined);
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    await buffer(response);
    const { statusCode } = response;
    const problem = statusCode === 200 ? undefined : `status ${statusCode}`;
    return { isReused: request.reusedSocket, problem };
  } catch (error) {
    return {
      isReused: false,
      problem: signal.aborted ? `no response within ${limitMs} ms` : messageOf(error),
    };
  }
}

function statusUrl(nodes: ExaminedNodes): string {
  const { origin } = nodes.cluster.endpoint(nodes.first, 'clients');
  if (origin !== undefined) return `${origin}/status`;
  throw new SkipError('machine', 'this kind of cluster has no network to open connections on');
}

export const connectionChecks = inSection({ section: 'connections' }, [
  {
    name: 'keep-alive',
    says: 'The node supports HTTP/1.1 keep-alive: one connection serves many requests in sequence.',
    hint: 'Respond with HTTP/1.1, use content-length or chunked encoding, and keep the connection open. (Python: protocol_version = "HTTP/1.1".)',
    run: async (nodes) => {
      const url = statusUrl(nodes);
      using cleanup = new DisposableStack();
      const agent = cleanup.adopt(new Agent({ keepAlive: true, maxSockets: 1 }), (pool) => pool.destroy());
      const calls: StatusCall[] = [];
      for (let call = 0; call < 5; call += 1) calls.push(await getStatus(agent, url, nodes.limits.callMs));
      const firstProblem = calls.find(({ problem }) => problem !== undefined)?.problem;
      const reused = calls.filter(({ isReused }) => isReused).length;
      if (firstProblem === undefined && reused === calls.length - 1)
        return { counts: { responses: calls.length } };
      throw new Mismatch(
        '5 requests in sequence on one connection',
        firstProblem ?? `the connection was reused ${reused} times out of ${calls.length - 1}`,
      );
    },
  },
  {
    name: 'many-connections',
    says: 'The node supports at least 256 open connections, most of them idle.',
    hint: 'Raise the connection or thread limit. An idle connection must not tie up a worker.',
    run: async (nodes) => {
      const url = statusUrl(nodes);
      using cleanup = new DisposableStack();
      const options = { keepAlive: true, maxFreeSockets: connectionsMin };
      const agent = cleanup.adopt(new Agent(options), (pool) => pool.destroy());
      const calls = Array.from({ length: connectionsMin }, () =>
        getStatus(agent, url, nodes.limits.callMs * 2),
      );
      const problems = (await Promise.all(calls)).flatMap(({ problem }) => problem ?? []);
      if (problems.length === 0) return { counts: { connections: calls.length } };
      throw new Mismatch(
        `a response on each of ${connectionsMin} connections that stay open`,
        `${connectionsMin - problems.length} responses; the first error was: ${problems[0]}`,
      );
    },
  },
]);
