/** Choices that the contract leaves to a node. The doctor must find nothing wrong with them. */
import { answering, hasToken, on, problem, refusing, status } from './faults.ts';
import type { Fault } from './faulty-cluster.ts';

export const liberties: Readonly<Record<string, Fault>> = {
  'leaves broken escapes to its HTTP server': {
    reply: answering((_answer, { path }) =>
      path.includes('%zz')
        ? {
            status: 400,
            headers: { 'content-type': 'text/html', connection: 'close' },
            body: '<h1>400 Bad Request</h1>',
          }
        : undefined,
    ),
  },
  'refuses writes that it does not forward': {
    reply: refusing((_node, leader) => problem('not-leader', `${leader} leads`, { leader })),
  },
  'has an empty hash before its first entry': { reply: status(() => ({ appliedHash: '' })) },
  'tells the places of its own entries only': { reply: status(() => ({ lastLogIndex: 1_000_000 })) },
  'refuses an old number': {
    reply: answering(({ status: seen }, { headers = {} }) =>
      seen === 504 && 'idempotency-key' in headers ? problem('bad-request', 'an old number') : undefined,
    ),
  },
  'does not know now and then what became of a compare-and-set': {
    reply: (() => {
      let asked = 0;
      return answering(({ status: seen }, { path }) => {
        if (!path.endsWith('/cas')) return undefined;
        asked += 1;
        return asked % 11 === 0 && seen === 200 ? problem('maybe', 'it took too long') : undefined;
      });
    })(),
  },
  'compares If-Match before it looks who leads': {
    reply: async (request, obeyed, node, { leader, nodes, token }) => {
      const answer = await obeyed();
      if (request.path !== '/membership') return answer;
      const { etag } = (await obeyed({ method: 'GET' })).headers;
      // A leader that was asked for the configuration leads no more when it is asked for a change.
      if (request.method === 'GET' && leader === node)
        await obeyed({
          method: 'POST',
          path: '/leader',
          headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
          body: JSON.stringify({ to: nodes.find((other) => other !== node) }),
        });
      const isStale = ![undefined, etag].includes(request.headers?.['if-match']);
      return isStale && answer.status === 503 ? problem('stale-configuration', 'not in force') : answer;
    },
  },
  'takes no snapshot while another is under way': {
    reply: (() => {
      const asked = new Set<string>();
      return on('POST', /^\/snapshot$/, (request, _obeyed, node, cluster) => {
        if (!hasToken(request, cluster) || asked.has(node)) return undefined;
        asked.add(node);
        return problem('change-in-progress', 'another snapshot is under way');
      });
    })(),
  },
};
