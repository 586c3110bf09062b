/** Unusual behaviours that the node contract allows. A node with any of them must pass the stage `api`. */
import { rewriteResponses, hasToken, on, problem, refusing, status } from './faults.ts';
import type { Fault } from './faulty-cluster.ts';

export const allowedVariants: Readonly<Record<string, Fault>> = {
  'lets its HTTP server reject invalid percent escapes': {
    reply: rewriteResponses((_response, { path }) =>
      path.includes('%zz')
        ? {
            status: 400,
            headers: { 'content-type': 'text/html', connection: 'close' },
            body: '<h1>400 Bad Request</h1>',
          }
        : undefined,
    ),
  },
  'rejects writes at followers instead of forwarding them': {
    reply: refusing((_node, leader) => problem('not-leader', `${leader} leads`, { leader })),
  },
  'reports an empty appliedHash': { reply: status(() => ({ appliedHash: '' })) },
  'reports a lastLogIndex far above its commitIndex': { reply: status(() => ({ lastLogIndex: 1_000_000 })) },
  'rejects an outdated request number with 400': {
    reply: rewriteResponses(({ status: code }, { headers = {} }) =>
      code === 504 && 'idempotency-key' in headers ? problem('bad-request', 'an old number') : undefined,
    ),
  },
  'occasionally reports an unknown outcome for a compare-and-set': {
    reply: (() => {
      let count = 0;
      return rewriteResponses(({ status: code }, { path }) => {
        if (!path.endsWith('/cas')) return undefined;
        count += 1;
        return count % 11 === 0 && code === 200 ? problem('maybe', 'it took too long') : undefined;
      });
    })(),
  },
  'checks If-Match before it checks that it is the leader': {
    reply: async (request, forward, node, { leader, nodes, token }) => {
      const response = await forward();
      if (request.path !== '/membership') return response;
      const { etag } = (await forward({ method: 'GET' })).headers;
      // Transfer leadership after each GET, so that the following PUT reaches a node that is no longer the
      // leader.
      if (request.method === 'GET' && leader === node)
        await forward({
          method: 'POST',
          path: '/leader',
          headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` },
          body: JSON.stringify({ to: nodes.find((other) => other !== node) }),
        });
      const isStale = ![undefined, etag].includes(request.headers?.['if-match']);
      return isStale && response.status === 503 ? problem('stale-configuration', 'stale ETag') : response;
    },
  },
  'rejects a snapshot request while another snapshot is in progress': {
    reply: (() => {
      const requested = new Set<string>();
      return on('POST', /^\/snapshot$/, (request, _forward, node, cluster) => {
        if (!hasToken(request, cluster) || requested.has(node)) return undefined;
        requested.add(node);
        return problem('change-in-progress', 'another snapshot is in progress');
      });
    })(),
  },
};
