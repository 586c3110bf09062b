/** Nodes with one contract violation each, and the exact set of checks that each must fail. */
import { NodeStartError } from '../../../cluster/cluster.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { EndpointError, type EndpointResponse, type EndpointRequest } from '../../../adapters/endpoint.ts';
import { statusOfProblem, type ProblemType } from '../../../adapters/problem-types.ts';
import { lostWriteHints } from '../checks/restarts.ts';
import type { FaultyCluster, Fault, Reply } from './faulty-cluster.ts';

export interface PlantedFault extends Fault {
  /** The checks that fail, in the order of the catalogue. */
  readonly fails: readonly string[];
  /** The hint that each of these checks must give. */
  readonly hint?: string;
}

type Body = Readonly<Record<string, unknown>>;

export const ok = (body: unknown, status = 200): EndpointResponse => ({
  status,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});

export const problem = (type: ProblemType, title: string, fields: Body = {}): EndpointResponse => ({
  status: statusOfProblem[type],
  headers: { 'content-type': 'application/problem+json' },
  body: JSON.stringify({ type, title, status: statusOfProblem[type], ...fields }),
});

/**
 * Intercepts requests with this method and path. If `change` returns undefined, the reference node handles
 * the request.
 */
export const on =
  (method: string, path: RegExp, change: Reply<EndpointResponse | undefined>): Reply =>
  async (request, forward, node, cluster) => {
    const matches = request.method === method && path.test(request.path);
    return (matches ? await change(request, forward, node, cluster) : undefined) ?? forward();
  };

/** Rewrites the node's responses. If `change` returns undefined, the response is unchanged. */
export const rewriteResponses =
  (
    change: (
      response: EndpointResponse,
      request: EndpointRequest,
      node: string,
      cluster: FaultyCluster,
    ) => EndpointResponse | undefined,
  ): Reply =>
  async (request, forward, node, cluster) => {
    const response = await forward();
    return change(response, request, node, cluster) ?? response;
  };

const parsed = (text: string): Body => JSON.parse(text) as Body;
/** Returns undefined unless the text is a JSON object or array. */
const objectIn = (text = ''): Body | undefined => {
  const body = parseJson(text);
  return typeof body === 'object' && body !== null ? (body as Body) : undefined;
};

/** Overrides fields of the status. A value of undefined omits the field. */
export const status = (change: (node: string) => Body): Reply =>
  on('GET', /^\/status$/, async (_request, forward, node) =>
    ok({ ...parsed((await forward()).body), ...change(node) }),
  );

/** Rewrites the body of each write before it reaches the node. */
const written = (change: (body: Body) => Body): Reply =>
  on('PUT', register, ({ body }, forward) => {
    const object = objectIn(body);
    return object && forward({ body: JSON.stringify(change(object)) });
  });

/** Makes followers respond to writes with the result of `refusal`. */
export const refusing = (refusal: (node: string, leader: string) => EndpointResponse | undefined): Reply =>
  on('PUT', register, (_request, _forward, node, { leader = '' }) =>
    node === leader ? undefined : refusal(node, leader),
  );

const cas = /\/cas$/;
const register = /^\/registers\/[^/]*$/;
const membership = /^\/membership$/;

const withHeaders = (request: EndpointRequest, headers: Readonly<Record<string, string>>) => ({
  headers: { ...request.headers, ...headers },
});

export const hasToken = ({ headers }: EndpointRequest, { token }: FaultyCluster): boolean =>
  headers?.authorization === `Bearer ${token}`;

const membershipCalls = [
  'membership-is-reported',
  'membership-needs-if-match',
  'membership-in-force',
  'membership-refuses-nonsense',
  'new-voters-catch-up',
];

export const plantedFaults: Readonly<Record<string, PlantedFault>> = {
  'exits immediately': {
    fails: ['starts'],
    start: (node) =>
      node === 'n2' ? new NodeStartError(node, 'exited', 'n2 exited with code 1', 'no such file') : undefined,
  },
  'returns an array as its status': {
    fails: ['status-is-an-object', 'one-leader'],
    reply: on('GET', /^\/status$/, (_request, _forward, node) => (node === 'n3' ? ok([]) : undefined)),
  },
  'reports an incorrect id': { fails: ['status-id'], reply: status(() => ({ id: 'node' })) },
  'reports an unknown role': {
    fails: ['status-role'],
    reply: status((node) => (node === 'n3' ? { role: 'pre-candidate' } : {})),
  },
  'reports its term as a string': {
    fails: ['status-term', 'one-leader'],
    reply: status((node) => (node === 'n3' ? { term: '1' } : {})),
  },
  'reports the leader by its address': {
    fails: ['status-leader', 'one-leader'],
    reply: status((node) => (node === 'n3' ? { leader: { address: '10.0.1.9:7001' } } : {})),
  },
  'misspells a feature': { fails: ['status-features'], reply: status(() => ({ features: ['idempotence'] })) },
  'reports a commitIndex beyond its log': {
    fails: ['status-log-places'],
    reply: status(() => ({ commitIndex: 1_000_000 })),
  },
  'reports appliedHash as a number': {
    fails: ['status-applied-hash'],
    reply: status(() => ({ appliedHash: 17 })),
  },
  'reports a counter as a string': {
    fails: ['status-counters'],
    reply: status(() => ({ electionsStarted: 'two' })),
  },
  'omits its voters from its status': {
    fails: ['status-configuration'],
    reply: status(() => ({ voters: undefined })),
  },
  'claims to be a second leader': {
    fails: ['one-leader'],
    reply: status((node) => (node === 'n3' ? { role: 'leader', leader: 'n3' } : {})),
  },
  'returns 404 for keys that were never written': {
    fails: [
      'never-written-is-null',
      'keys-are-apart',
      'value-too-large',
      'value-is-a-string',
      'keys-allowed',
      'no-such-method',
    ],
    reply: rewriteResponses(({ body }) =>
      body === '{"value":null}' ? problem('not-found', 'no such key') : undefined,
    ),
  },
  'never overwrites a key': {
    fails: [
      'reads-what-was-written',
      'follower-reads-are-current',
      'repeated-write',
      'repeated-cas',
      'lower-number',
      'numbers-skip',
    ],
    reply: on('PUT', register, async ({ body = '', headers = {} }, forward) => {
      const isPlain = /^\{"value":"[^"]*"\}$/.test(body) && headers['content-type'] === 'application/json';
      if (!isPlain) return undefined;
      const held = await forward({ method: 'GET' });
      return typeof objectIn(held.body)?.value === 'string' ? ok({}) : undefined;
    }),
  },
  'maps all keys to one register': {
    fails: [
      'keys-are-apart',
      'cas-from-null',
      'cas-on-never-written',
      'value-empty',
      'value-too-large',
      'value-is-a-string',
      'keys-allowed',
      'keys-percent-encoded',
      'no-such-method',
      'follower-cas',
      'majority-goes-on',
      'repeated-after-restart',
    ],
    reply: ({ path }, forward) =>
      forward({ path: path.replace(/^\/registers\/[\w.-]{3,250}(?=\/|$)/, '/registers/shared') }),
  },
  'reports a swap without writing': {
    fails: ['cas-swaps', 'cas-from-null', 'value-empty', 'repeated-cas'],
    reply: on('POST', cas, async ({ path, body }, forward) => {
      const { from, to, ...others } = objectIn(body) ?? {};
      const isValid = typeof to === 'string' && Object.keys(others).length === 0;
      const held = await forward({ method: 'GET', path: path.replace(cas, '') });
      return isValid && objectIn(held.body)?.value === from ? ok({ swapped: true }) : undefined;
    }),
  },
  'returns 409 for a failed comparison': {
    fails: ['cas-mismatch-answers', 'cas-from-null', 'cas-on-never-written', 'repeated-cas'],
    reply: rewriteResponses((response) =>
      response.body.startsWith('{"swapped":false') ? { ...response, status: 409 } : undefined,
    ),
  },
  'treats a null "from" as missing': {
    fails: ['cas-from-null', 'value-empty', 'follower-cas', 'repeated-after-restart'],
    reply: on('POST', cas, ({ body }) =>
      objectIn(body)?.from === null ? problem('bad-request', 'from is missing') : undefined,
    ),
  },
  'treats the string "null" as null': {
    fails: ['cas-on-never-written'],
    reply: on('POST', cas, ({ body }, forward) =>
      objectIn(body)?.from === 'null'
        ? forward({ body: JSON.stringify({ ...objectIn(body), from: null }) })
        : undefined,
    ),
  },
  'treats the empty string as missing': {
    fails: ['value-empty'],
    reply: on('PUT', register, ({ body }) =>
      objectIn(body)?.value === '' ? problem('bad-request', 'value is missing') : undefined,
    ),
  },
  'writes Latin-1': {
    fails: ['value-unicode', 'value-64-kib', 'value-too-large'],
    reply: written((body) => ({
      ...body,
      ...(typeof body.value === 'string' ? { value: Buffer.from(body.value, 'latin1').toString() } : {}),
    })),
  },
  'limits bodies to 100 KiB': {
    fails: ['value-64-kib'],
    reply: on('PUT', register, ({ body = '' }) =>
      body.length > 102_400 ? problem('too-large', 'the body is too large') : undefined,
    ),
  },
  'limits values by characters instead of bytes': {
    fails: ['value-too-large'],
    reply: rewriteResponses(({ status: code }, { body }) => {
      const value = code === 413 ? objectIn(body)?.value : undefined;
      return typeof value === 'string' && value.length <= 65_536 ? ok({}) : undefined;
    }),
  },
  'accepts values that are not strings': {
    fails: ['value-is-a-string', 'errors-are-not-remembered'],
    reply: written((body) => ('value' in body ? { ...body, value: asString(body.value) } : body)),
  },
  'treats keys as case-insensitive': {
    fails: ['keys-allowed'],
    reply: ({ path }, forward) => forward({ path: path.replaceAll('.A', '.a') }),
  },
  'does not decode its paths': {
    fails: ['keys-percent-encoded'],
    reply: (request, forward) =>
      request.path.includes('%') ? problem('bad-request', 'not a key') : forward(),
  },
  'accepts invalid keys': {
    fails: ['keys-refused'],
    reply: ({ path }, forward) =>
      forward({ path: path.replace(/a%20b|a%2Fb|%C3%A9|%zz|a:b|a~b|k{257}/, 'any') }),
  },
  'accepts "." and ".." as keys': {
    fails: ['keys-dots-refused'],
    reply: ({ path }, forward) => forward({ path: path.replace(/^\/registers\/(%2e)+/i, '/registers/dots') }),
  },
  'returns 500 for invalid JSON': {
    fails: ['body-not-json'],
    reply: rewriteResponses(({ status: code }, { body }) =>
      code === 400 && body !== undefined && parseJson(body) === undefined
        ? { status: 500, headers: {}, body: 'SyntaxError' }
        : undefined,
    ),
  },
  'crashes on a body of null': {
    fails: ['body-not-an-object'],
    reply: on('PUT', register, ({ body }, _forward, node, cluster) =>
      body === 'null' ? cluster.exit(node) : undefined,
    ),
  },
  'accepts a compare-and-set without "from"': {
    fails: ['body-missing-field'],
    reply: on('POST', cas, ({ body }, forward) => {
      const fields = objectIn(body) ?? {};
      return 'to' in fields ? forward({ body: JSON.stringify({ from: null, ...fields }) }) : undefined;
    }),
  },
  'ignores unknown fields': {
    fails: ['body-unknown-field'],
    reply: written((body) => ('ttl' in body ? { value: body.value } : body)),
  },
  'ignores the content type': {
    fails: ['body-other-media-type'],
    reply: (request, forward) => forward(withHeaders(request, { 'content-type': 'application/json' })),
  },
  'rejects a charset parameter': {
    fails: ['body-with-charset'],
    reply: ({ headers }, forward) =>
      headers?.['content-type']?.includes('charset') ? problem('unsupported-media-type', 'no') : forward(),
  },
  'returns the default 404 page of its framework': {
    fails: ['no-such-route'],
    reply: rewriteResponses((response) =>
      response.status === 404
        ? { status: 404, headers: { 'content-type': 'text/html' }, body: '<pre>Cannot GET /</pre>' }
        : undefined,
    ),
  },
  'returns 404 for unsupported methods': {
    fails: ['no-such-method'],
    reply: rewriteResponses((response) =>
      response.status === 405 ? problem('not-found', 'no such route') : undefined,
    ),
  },
  'never responds to DELETE': {
    fails: ['no-such-method'],
    reply: on('DELETE', register, (request, _forward, _node, cluster) => cluster.silence(request)),
  },
  'stalls after DELETE': {
    fails: ['no-such-method'],
    reply: on('DELETE', register, async (_request, forward, node, cluster) => {
      await cluster.pause(node);
      return forward();
    }),
  },
  'closes the connection on DELETE': {
    fails: ['no-such-method'],
    reply: on('DELETE', register, () => {
      throw new EndpointError('closed', 'the connection closed');
    }),
  },
  'puts an address instead of a name in not-leader': {
    fails: ['follower-writes', 'refusal-names-the-leader'],
    reply: refusing(() => problem('not-leader', 'elsewhere', { leader: '10.0.1.9:8080' })),
  },
  'rejects writes without a problem type': {
    fails: ['follower-writes', 'repeated-write', 'restart-keeps-data', 'kill-keeps-data', 'majority-goes-on'],
    reply: refusing(() => ({ status: 503, headers: {}, body: '' })),
  },
  'applies writes that it rejected': {
    fails: ['follower-refusals-are-true', 'repeated-write'],
    reply: on('PUT', register, async (_request, forward, node, { leader }) => {
      if (node === leader) return undefined;
      await forward({ headers: { 'content-type': 'application/json' }, body: '{"value":"refused"}' });
      return problem('not-leader', 'elsewhere', { leader });
    }),
  },
  'serves reads from the local state of a follower': {
    fails: ['follower-reads-are-current', 'restart-keeps-data', 'kill-keeps-data'],
    mutant: 'reads-at-followers',
  },
  'returns 404 for a compare-and-set at a follower': {
    fails: ['follower-cas', 'repeated-cas', 'repeated-after-restart'],
    reply: on('POST', cas, (_request, _forward, node, { leader }) =>
      node === leader ? undefined : problem('not-found', 'not here'),
    ),
  },
  'names itself as the leader in not-leader': {
    fails: ['refusal-names-the-leader'],
    reply: refusing((node) => problem('not-leader', `try ${node}`, { leader: node })),
  },
  'ignores idempotency keys': {
    fails: ['repeated-write', 'repeated-cas', 'lower-number', 'repeated-after-restart'],
    mutant: 'applies-twice',
  },
  'executes a retried compare-and-set again': {
    fails: ['repeated-cas', 'repeated-after-restart'],
    reply: on('POST', cas, (_request, forward) =>
      forward({ headers: { 'content-type': 'application/json' } }),
    ),
  },
  'acknowledges an outdated request number': {
    fails: ['lower-number'],
    reply: rewriteResponses(({ status: code }, { headers = {} }) =>
      code === 504 && 'idempotency-key' in headers ? ok({}) : undefined,
    ),
  },
  'rejects gaps in request numbers': {
    fails: ['lower-number', 'numbers-skip'],
    reply: (() => {
      const last = new Map<string, number>();
      return ({ headers = {} }, forward) => {
        const [client = '', n = '0'] = (headers['idempotency-key'] ?? '').split('/');
        if (Number(n) > (last.get(client) ?? 0) + 1) return problem('bad-request', 'a number is missing');
        last.set(client, Number(n));
        return forward();
      };
    })(),
  },
  'caches error responses by idempotency key': {
    fails: ['errors-are-not-remembered'],
    reply: (() => {
      const errors = new Map<string, EndpointResponse>();
      return async ({ headers = {} }, forward) => {
        const id = headers['idempotency-key'] ?? '';
        const response = errors.get(id) ?? (await forward());
        if (id !== '' && response.status === 400) errors.set(id, response);
        return response;
      };
    })(),
  },
  'does not check the cluster token': {
    fails: ['token-guards-membership', 'token-guards-snapshot', 'token-guards-leader'],
    reply: (request, forward, _node, { token }) =>
      forward(withHeaders(request, { authorization: `Bearer ${token}` })),
  },
  'sends no ETag': {
    fails: membershipCalls,
    reply: rewriteResponses(({ headers, ...response }) => ({
      ...response,
      headers: { 'content-type': headers['content-type'] ?? '' },
    })),
  },
  'does not require If-Match': {
    fails: ['membership-needs-if-match'],
    reply: on('PUT', membership, async (request, forward) => {
      const { etag = '' } = (await forward({ method: 'GET' })).headers;
      return forward(withHeaders(request, { 'if-match': request.headers?.['if-match'] ?? etag }));
    }),
  },
  'rejects a membership change to the current configuration': {
    fails: ['membership-in-force'],
    reply: on('PUT', membership, async (_request, forward) => {
      const before = await forward({ method: 'GET' });
      const response = await forward();
      const isSame = response.status === 200 && response.headers.etag === before.headers.etag;
      return isSame ? problem('change-in-progress', 'nothing to change') : response;
    }),
  },
  'accepts a member that is not in RAFT_PEERS': {
    fails: ['membership-refuses-nonsense'],
    reply: on('PUT', membership, ({ body = '' }, forward) =>
      forward({ body: body.replace(',"nobody"', '') }),
    ),
  },
  'promotes a learner before it has caught up': {
    fails: ['new-voters-catch-up'],
    mutant: 'promotes-laggards',
  },
  'accepts a snapshot request but takes no snapshot': {
    fails: ['snapshot-compacts'],
    reply: on('POST', /^\/snapshot$/, (request, _forward, _node, cluster) =>
      hasToken(request, cluster) ? ok({}, 202) : undefined,
    ),
  },
  'acknowledges a leadership transfer without performing it': {
    fails: ['transfer-leads'],
    reply: on('POST', /^\/leader$/, (request, _forward, _node, cluster) =>
      hasToken(request, cluster) ? ok({}) : undefined,
    ),
  },
  'ignores SIGTERM': { fails: ['sigterm-ends-it'], ignoresSigterm: true },
  'loses its log on restart': {
    fails: ['restart-keeps-data', 'kill-keeps-data'],
    hint: lostWriteHints.notPersisted,
    mutant: 'forgets-log',
    // The node reports no features, so the trace checks are skipped. Otherwise they would fail too, because
    // of the lost log.
    reply: status(() => ({ features: [] })),
  },
  'commits its restored log only after the next write': {
    ...restoresLate({ commitIndex: 0, appliedIndex: 0 }),
    hint: lostWriteHints.notCommitted,
  },
  'applies its restored log only after the next write': {
    ...restoresLate({ appliedIndex: 0 }),
    hint: lostWriteHints.notApplied,
  },
  'loses writes on restart and reports no log indexes': {
    ...restoresLate({ lastLogIndex: undefined, commitIndex: undefined }),
    hint: lostWriteHints.unknown,
  },
  'does not persist client sessions': {
    fails: ['repeated-after-restart'],
    ...(() => {
      let starts = 0;
      const reply: Reply = (request, forward) => {
        const id = request.headers?.['idempotency-key'];
        return forward(
          id === undefined ? {} : withHeaders(request, { 'idempotency-key': `${starts}-${id}` }),
        );
      };
      return { reply, restarts: () => (starts += 1) };
    })(),
  },
  'leaves the client sessions out of its snapshots': {
    fails: ['repeated-after-restart'],
    mutant: 'snapshots-without-sessions',
  },
  'reports no snapshot after a restart': {
    fails: ['status-survives-restart'],
    ...(() => {
      const restarted = new Set<string>();
      const reply: Reply = (request, forward, node, cluster) =>
        status(() => (restarted.has(node) ? { snapshotIndex: 0 } : {}))(request, forward, node, cluster);
      return { reply, restarts: (_: FaultyCluster, node: string) => restarted.add(node) };
    })(),
  },
  'occasionally reports an outdated status': {
    fails: ['status-never-goes-back'],
    reply: (() => {
      let count = 0;
      return status(() => {
        count += 1;
        return count % 20 === 0 ? { commitIndex: 0, appliedIndex: 0 } : {};
      });
    })(),
  },
  'serves no requests until the old leader is back': {
    fails: ['majority-goes-on', 'repeated-after-restart'],
    reply: ({ path }, forward, _node, { running }) =>
      running.size < 3 && path.startsWith('/registers/') ? problem('no-leader', 'waiting') : forward(),
  },
  'omits the id from its RPCs': {
    fails: ['calls-are-answered'],
    badLineProblem: 'a call has no "id"',
  },
  'traces indexes as strings': {
    fails: ['trace-tells'],
    rewriteTrace: (line) => (line.raft === 'apply' ? { ...line, index: String(line.index) } : line),
  },
  'does not trace commits': {
    fails: ['trace-tells'],
    rewriteTrace: (line) => (line.raft === 'commit' ? undefined : line),
  },
  'traces votes that it does not restore': {
    fails: ['trace-survives'],
    rewriteTrace: (line) => (line.raft === 'start' ? { ...line, term: 0, vote: null } : line),
  },
  'does not trace its restored entries': {
    fails: ['trace-survives'],
    rewriteTrace: (() => {
      let found = 0;
      return (line) => {
        if (line.raft === 'start') found = Number(line.last);
        return line.raft === 'append' && Number(line.index) <= found ? undefined : line;
      };
    })(),
  },
  'labels its responses as text/plain': {
    fails: ['content-type-of-answers'],
    reply: rewriteResponses((response, { path }) =>
      response.status === 200 && register.test(path)
        ? { ...response, headers: { 'content-type': 'text/plain' } }
        : undefined,
    ),
  },
  'labels its errors as application/json': {
    fails: ['content-type-of-problems'],
    reply: rewriteResponses((response) =>
      response.headers['content-type'] === 'application/problem+json'
        ? { ...response, headers: { 'content-type': 'application/json' } }
        : undefined,
    ),
  },
};

function asString(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/**
 * Returns a faulty node whose reads return null after a restart of all nodes, until the next write. During
 * that time, `overrides` replaces fields of its `/status`.
 */
function restoresLate(overrides: Body): PlantedFault {
  let isBehind = false;
  return {
    fails: ['restart-keeps-data', 'kill-keeps-data'],
    restarts: ({ running }) => (isBehind ||= running.size === 0),
    reply: async ({ method, path }, forward) => {
      if (method !== 'GET') isBehind = false;
      const response = await forward();
      if (!isBehind || response.status !== 200) return response;
      return ok(path === '/status' ? { ...parsed(response.body), ...overrides } : { value: null });
    },
  };
}
