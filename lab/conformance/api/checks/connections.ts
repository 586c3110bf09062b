/** How many connections a node holds open, and whether it keeps them. */
import { once } from 'node:events';
import { Agent, get, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { messageOf } from '../../../support/lab-error.ts';
import { inSection } from '../check.ts';
import { Mismatch, NotTriedError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

const connectionsMin = 256;

interface StatusCall {
  /** Whether its connection had served another call before. */
  readonly isReused: boolean;
  readonly problem: string | undefined;
}

/** One call of `GET /status`. Its connection stays open. */
async function ask(agent: Agent, url: string, limitMs: number): Promise<StatusCall> {
  const signal = AbortSignal.timeout(limitMs);
  const request = get(url, { agent, signal });
  // The answer, too, fails with the request.
  request.on('error', () => undefined);
  try {
    const [answer] = (await once(request, 'response')) as [IncomingMessage];
    await buffer(answer);
    const { statusCode } = answer;
    const problem = statusCode === 200 ? undefined : `status ${statusCode}`;
    return { isReused: request.reusedSocket, problem };
  } catch (error) {
    return { isReused: false, problem: signal.aborted ? `no answer within ${limitMs} ms` : messageOf(error) };
  }
}

function statusUrl(nodes: ExaminedNodes): string {
  const { origin } = nodes.cluster.endpoint(nodes.first, 'clients');
  if (origin !== undefined) return `${origin}/status`;
  throw new NotTriedError('impossible', 'this kind of cluster has no network to open connections on');
}

export const connectionChecks = inSection({ section: 'connections' }, [
  {
    name: 'keep-alive',
    says: 'HTTP/1.1 with keep-alive: a connection serves many requests, one after the other.',
    hint: 'Answer as HTTP/1.1, with a content-length or chunked, and do not close. (Python: protocol_version = "HTTP/1.1".)',
    run: async (nodes) => {
      const url = statusUrl(nodes);
      using cleanup = new DisposableStack();
      const agent = cleanup.adopt(new Agent({ keepAlive: true, maxSockets: 1 }), (one) => one.destroy());
      const calls: StatusCall[] = [];
      for (let call = 0; call < 5; call += 1) calls.push(await ask(agent, url, nodes.limits.callMs));
      const broken = calls.find(({ problem }) => problem !== undefined)?.problem;
      const reused = calls.filter(({ isReused }) => isReused).length;
      if (broken === undefined && reused === calls.length - 1) return { counts: { responses: calls.length } };
      throw new Mismatch(
        '5 requests on one connection, one after the other',
        broken ?? `the connection was kept ${reused} times out of ${calls.length - 1}`,
      );
    },
  },
  {
    name: 'many-connections',
    says: 'At least 256 connections are open at a time, most of them idle.',
    hint: 'Raise the limit of connections or threads: an idle connection must not occupy a worker.',
    run: async (nodes) => {
      const url = statusUrl(nodes);
      using cleanup = new DisposableStack();
      const options = { keepAlive: true, maxFreeSockets: connectionsMin };
      const agent = cleanup.adopt(new Agent(options), (one) => one.destroy());
      const calls = Array.from({ length: connectionsMin }, () => ask(agent, url, nodes.limits.callMs * 2));
      const problems = (await Promise.all(calls)).flatMap(({ problem }) => problem ?? []);
      if (problems.length === 0) return { counts: { connections: calls.length } };
      throw new Mismatch(
        `${connectionsMin} connections, each answered and then left open`,
        `${connectionsMin - problems.length} answered; the others: ${problems[0]}`,
      );
    },
  },
]);
