/** Nodes that break one rule each, and the checks that must find them: all of these and no others. */
import { NodeStartError } from '../../../cluster/cluster.ts';
import { parseJson } from '../../../support/parse-json.ts';
import { EndpointError, type EndpointResponse, type EndpointRequest } from '../../../cluster/adapters/endpoint.ts';
import { statusOfProblem, type ProblemType } from '../../../cluster/adapters/problem-types.ts';
import { lostWriteHints } from '../checks/restarts.ts';
import type { FaultyCluster, Fault, Reply } from './faulty-cluster.ts';

export interface PlantedFault extends Fault {
  /** The checks that fail, in the order of the catalogue. */
  readonly fails: readonly string[];
  /** The hint that each of these checks must give. */
  readonly hint?: string;
}

type Body = Readonly<Record<string, unknown>>;

const ok = (body: unknown, status = 200): EndpointResponse => ({
  status,
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify(body),
});

export const problem = (type: ProblemType, title: string, fields: Body = {}): EndpointResponse => ({
  status: statusOfProblem[type],
  headers: { 'content-type': 'application/problem+json' },
  body: JSON.stringify({ type, title, status: statusOfProblem[type], ...fields }),
});

/** Answers requests that match in another way, unless `change` leaves them to the node. */
export const on =
  (method: string, path: RegExp, change: Reply<EndpointResponse | undefined>): Reply =>
  async (request, obeyed, node, cluster) => {
    const matches = request.method === method && path.test(request.path);
    return (matches ? await change(request, obeyed, node, cluster) : undefined) ?? obeyed();
  };

/** Changes the answers of the node. */
export const answering =
  (
    change: (
      answer: EndpointResponse,
      request: EndpointRequest,
      node: string,
      cluster: FaultyCluster,
    ) => EndpointResponse | undefined,
  ): Reply =>
  async (request, obeyed, node, cluster) => {
    const answer = await obeyed();
    return change(answer, request, node, cluster) ?? answer;
  };

const parsed = (text: string): Body => JSON.parse(text) as Body;
/** An object in JSON; undefined if the text is something else. */
const objectIn = (text = ''): Body | undefined => {
  const body = parseJson(text);
  return typeof body === 'object' && body !== null ? (body as Body) : undefined;
};

/** Changes fields of the status; undefined leaves a field out. */
export const status = (change: (node: string) => Body): Reply =>
  on('GET', /^\/status$/, async (_request, obeyed, node) =>
    ok({ ...parsed((await obeyed()).body), ...change(node) }),
  );

/** Changes the bodies of writes before the node sees them. */
const written = (change: (body: Body) => Body): Reply =>
  on('PUT', register, ({ body }, obeyed) => {
    const object = objectIn(body);
    return object && obeyed({ body: JSON.stringify(change(object)) });
  });

/** Nodes that do not lead refuse writes, each in its own way. */
export const refusing = (refusal: (node: string, leader: string) => EndpointResponse | undefined): Reply =>
  on('PUT', register, (_request, _obeyed, node, { leader = '' }) =>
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
  'ends at once': {
    fails: ['starts'],
    start: (node) =>
      node === 'n2'
        ? new NodeStartError(node, 'exited', 'n2 ended with exit code 1', 'no such file')
        : undefined,
  },
  'answers its status with an array': {
    fails: ['status-is-an-object', 'one-leader'],
    reply: on('GET', /^\/status$/, (_request, _obeyed, node) => (node === 'n3' ? ok([]) : undefined)),
  },
  'has another name': { fails: ['status-id'], reply: status(() => ({ id: 'node' })) },
  'has a role of its own': {
    fails: ['status-role'],
    reply: status((node) => (node === 'n3' ? { role: 'pre-candidate' } : {})),
  },
  'writes its term as a string': {
    fails: ['status-term', 'one-leader'],
    reply: status((node) => (node === 'n3' ? { term: '1' } : {})),
  },
  'names the leader by its address': {
    fails: ['status-leader', 'one-leader'],
    reply: status((node) => (node === 'n3' ? { leader: { address: '10.0.1.9:7001' } } : {})),
  },
  'misspells a feature': { fails: ['status-features'], reply: status(() => ({ features: ['idempotence'] })) },
  'has a commit beyond its log': {
    fails: ['status-log-places'],
    reply: status(() => ({ commitIndex: 1_000_000 })),
  },
  'hashes to a number': { fails: ['status-applied-hash'], reply: status(() => ({ appliedHash: 17 })) },
  'counts in words': { fails: ['status-counters'], reply: status(() => ({ electionsStarted: 'two' })) },
  'keeps its voters to itself': {
    fails: ['status-configuration'],
    reply: status(() => ({ voters: undefined })),
  },
  'claims to lead beside the leader': {
    fails: ['one-leader'],
    reply: status((node) => (node === 'n3' ? { role: 'leader', leader: 'n3' } : {})),
  },
  'does not know keys that were never written': {
    fails: [
      'never-written-is-null',
      'keys-are-apart',
      'value-too-large',
      'value-is-a-string',
      'keys-allowed',
      'no-such-method',
    ],
    reply: answering(({ body }) =>
      body === '{"value":null}' ? problem('not-found', 'no such key') : undefined,
    ),
  },
  'keeps the first value of a key': {
    fails: [
      'reads-what-was-written',
      'follower-reads-are-current',
      'repeated-write',
      'repeated-cas',
      'lower-number',
      'numbers-skip',
    ],
    reply: on('PUT', register, async ({ body = '', headers = {} }, obeyed) => {
      const isPlain = /^\{"value":"[^"]*"\}$/.test(body) && headers['content-type'] === 'application/json';
      if (!isPlain) return undefined;
      const held = await obeyed({ method: 'GET' });
      return typeof objectIn(held.body)?.value === 'string' ? ok({}) : undefined;
    }),
  },
  'has one register': {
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
    reply: ({ path }, obeyed) =>
      obeyed({ path: path.replace(/^\/registers\/[\w.-]{3,250}(?=\/|$)/, '/registers/the-one') }),
  },
  'compares and does not set': {
    fails: ['cas-swaps', 'cas-from-null', 'value-empty', 'repeated-cas'],
    reply: on('POST', cas, async ({ path, body }, obeyed) => {
      const { from, to, ...others } = objectIn(body) ?? {};
      const isWhole = typeof to === 'string' && Object.keys(others).length === 0;
      const held = await obeyed({ method: 'GET', path: path.replace(cas, '') });
      return isWhole && objectIn(held.body)?.value === from ? ok({ swapped: true }) : undefined;
    }),
  },
  'calls a mismatch a conflict': {
    fails: ['cas-mismatch-answers', 'cas-from-null', 'cas-on-never-written', 'repeated-cas'],
    reply: answering((answer) =>
      answer.body.startsWith('{"swapped":false') ? { ...answer, status: 409 } : undefined,
    ),
  },
  'takes null for missing': {
    fails: ['cas-from-null', 'value-empty', 'follower-cas', 'repeated-after-restart'],
    reply: on('POST', cas, ({ body }) =>
      objectIn(body)?.from === null ? problem('bad-request', 'from is missing') : undefined,
    ),
  },
  'takes the string null for null': {
    fails: ['cas-on-never-written'],
    reply: on('POST', cas, ({ body }, obeyed) =>
      objectIn(body)?.from === 'null'
        ? obeyed({ body: JSON.stringify({ ...objectIn(body), from: null }) })
        : undefined,
    ),
  },
  'takes the empty string for nothing': {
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
  'counts characters': {
    fails: ['value-too-large'],
    reply: answering(({ status: seen }, { body }) => {
      const value = seen === 413 ? objectIn(body)?.value : undefined;
      return typeof value === 'string' && value.length <= 65_536 ? ok({}) : undefined;
    }),
  },
  'writes anything': {
    fails: ['value-is-a-string', 'errors-are-not-remembered'],
    reply: written((body) => ('value' in body ? { ...body, value: asString(body.value) } : body)),
  },
  'knows no capital letters': {
    fails: ['keys-allowed'],
    reply: ({ path }, obeyed) => obeyed({ path: path.replaceAll('.A', '.a') }),
  },
  'does not decode its paths': {
    fails: ['keys-percent-encoded'],
    reply: (request, obeyed) => (request.path.includes('%') ? problem('bad-request', 'not a key') : obeyed()),
  },
  'takes any key': {
    fails: ['keys-refused'],
    reply: ({ path }, obeyed) =>
      obeyed({ path: path.replace(/a%20b|a%2Fb|%C3%A9|%zz|a:b|a~b|k{257}/, 'any') }),
  },
  'takes dots for keys': {
    fails: ['keys-dots-refused'],
    reply: ({ path }, obeyed) => obeyed({ path: path.replace(/^\/registers\/(%2e)+/i, '/registers/dots') }),
  },
  'fails on what is not JSON': {
    fails: ['body-not-json'],
reply: answering(({ status: code }, { body }) =>
code === 400 && body !== undefined && parseJson(body) === undefined ? { status: 500, headers: {}, body: 'SyntaxError' } : undefined,
),
  },
  'ends on a body of null': {
    fails: ['body-not-an-object'],
    reply: on('PUT', register, ({ body }, _obeyed, node, cluster) =>
      body === 'null' ? cluster.exit(node) : undefined,
    ),
  },
  'needs no from': {
    fails: ['body-missing-field'],
    reply: on('POST', cas, ({ body }, obeyed) => {
      const fields = objectIn(body) ?? {};
      return 'to' in fields ? obeyed({ body: JSON.stringify({ from: null, ...fields }) }) : undefined;
    }),
  },
  'ignores fields that it does not know': {
    fails: ['body-unknown-field'],
    reply: written((body) => ('ttl' in body ? { value: body.value } : body)),
  },
  'does not look at the content type': {
    fails: ['body-other-media-type'],
    reply: (request, obeyed) => obeyed(withHeaders(request, { 'content-type': 'application/json' })),
  },
  'allows no charset': {
    fails: ['body-with-charset'],
    reply: ({ headers }, obeyed) =>
      headers?.['content-type']?.includes('charset') ? problem('unsupported-media-type', 'no') : obeyed(),
  },
  'shows the page of its framework': {
    fails: ['no-such-route'],
    reply: answering((answer) =>
      answer.status === 404
        ? { status: 404, headers: { 'content-type': 'text/html' }, body: '<pre>Cannot GET /</pre>' }
        : undefined,
    ),
  },
  'has no routes for other methods': {
    fails: ['no-such-method'],
    reply: answering((answer) => (answer.status === 405 ? problem('not-found', 'no such route') : undefined)),
  },
  'hangs on DELETE': {
    fails: ['no-such-method'],
    reply: on('DELETE', register, (request, _obeyed, _node, cluster) => cluster.silence(request)),
  },
  'stands still after DELETE': {
    fails: ['no-such-method'],
    reply: on('DELETE', register, async (_request, obeyed, node, cluster) => {
      await cluster.pause(node);
      return obeyed();
    }),
  },
  'hangs up on DELETE': {
    fails: ['no-such-method'],
    reply: on('DELETE', register, () => {
      throw new EndpointError('closed', 'the connection ended');
    }),
  },
  'names an address instead of the leader': {
    fails: ['follower-writes', 'refusal-names-the-leader'],
    reply: refusing(() => problem('not-leader', 'elsewhere', { leader: '10.0.1.9:8080' })),
  },
  'refuses without a type': {
    fails: ['follower-writes', 'repeated-write', 'majority-goes-on', 'trace-survives'],
    reply: refusing(() => ({ status: 503, headers: {}, body: '' })),
  },
  'refuses and writes all the same': {
    fails: ['follower-refusals-are-true', 'repeated-write'],
    reply: on('PUT', register, async (_request, obeyed, node, { leader }) => {
      if (node === leader) return undefined;
      await obeyed({ headers: { 'content-type': 'application/json' }, body: '{"value":"refused"}' });
      return problem('not-leader', 'elsewhere', { leader });
    }),
  },
  'reads from the memory of a follower': {
    fails: ['follower-reads-are-current', 'restart-keeps-data', 'kill-keeps-data'],
    mutant: 'reads-at-followers',
  },
  'serves compare-and-set on its leader only': {
    fails: ['follower-cas', 'repeated-cas', 'repeated-after-restart'],
    reply: on('POST', cas, (_request, _obeyed, node, { leader }) =>
      node === leader ? undefined : problem('not-found', 'not here'),
    ),
  },
  'names itself as the leader': {
    fails: ['refusal-names-the-leader'],
    reply: refusing((node) => problem('not-leader', `try ${node}`, { leader: node })),
  },
  'ignores idempotency keys': {
    fails: ['repeated-write', 'repeated-cas', 'lower-number', 'repeated-after-restart'],
    mutant: 'applies-twice',
  },
  'compares again': {
    fails: ['repeated-cas', 'repeated-after-restart'],
    reply: on('POST', cas, (_request, obeyed) => obeyed({ headers: { 'content-type': 'application/json' } })),
  },
  'says yes to an old number': {
    fails: ['lower-number'],
    reply: answering(({ status: seen }, { headers = {} }) =>
      seen === 504 && 'idempotency-key' in headers ? ok({}) : undefined,
    ),
  },
  'waits for every number': {
    fails: ['lower-number', 'numbers-skip'],
    reply: (() => {
      const last = new Map<string, number>();
      return ({ headers = {} }, obeyed) => {
        const [client = '', n = '0'] = (headers['idempotency-key'] ?? '').split('/');
        if (Number(n) > (last.get(client) ?? 0) + 1) return problem('bad-request', 'a number is missing');
        last.set(client, Number(n));
        return obeyed();
      };
    })(),
  },
  'remembers errors': {
    fails: ['errors-are-not-remembered'],
    reply: (() => {
      const errors = new Map<string, EndpointResponse>();
      return async ({ headers = {} }, obeyed) => {
        const id = headers['idempotency-key'] ?? '';
        const answer = errors.get(id) ?? (await obeyed());
        if (id !== '' && answer.status === 400) errors.set(id, answer);
        return answer;
      };
    })(),
  },
  'asks nobody for the token': {
    fails: ['token-guards-membership', 'token-guards-snapshot', 'token-guards-leader'],
    reply: (request, obeyed, _node, { token }) =>
      obeyed(withHeaders(request, { authorization: `Bearer ${token}` })),
  },
  'sends no ETag': {
    fails: membershipCalls,
    reply: answering(({ headers, ...answer }) => ({
      ...answer,
      headers: { 'content-type': headers['content-type'] ?? '' },
    })),
  },
  'needs no If-Match': {
    fails: ['membership-needs-if-match'],
    reply: on('PUT', membership, async (request, obeyed) => {
      const { etag = '' } = (await obeyed({ method: 'GET' })).headers;
      return obeyed(withHeaders(request, { 'if-match': request.headers?.['if-match'] ?? etag }));
    }),
  },
  'knows no change to what is': {
    fails: ['membership-in-force'],
    reply: on('PUT', membership, async (_request, obeyed) => {
      const before = await obeyed({ method: 'GET' });
      const answer = await obeyed();
      const isSame = answer.status === 200 && answer.headers.etag === before.headers.etag;
      return isSame ? problem('change-in-progress', 'nothing to change') : answer;
    }),
  },
  'takes strangers in': {
    fails: ['membership-refuses-nonsense'],
    reply: on('PUT', membership, ({ body = '' }, obeyed) => obeyed({ body: body.replace(',"nobody"', '') })),
  },
  'lets anybody vote at once': { fails: ['new-voters-catch-up'], mutant: 'promotes-laggards' },
  'promises a snapshot': {
    fails: ['snapshot-compacts'],
    reply: on('POST', /^\/snapshot$/, (request, _obeyed, _node, cluster) =>
      hasToken(request, cluster) ? ok({}, 202) : undefined,
    ),
  },
  'promises to hand over': {
    fails: ['transfer-leads'],
    reply: on('POST', /^\/leader$/, (request, _obeyed, _node, cluster) =>
      hasToken(request, cluster) ? ok({}) : undefined,
    ),
  },
  'ignores SIGTERM': { fails: ['sigterm-ends-it'], ignoresSigterm: true },
  'forgets its log': {
    fails: ['restart-keeps-data', 'kill-keeps-data'],
hint: lostWriteHints.notPersisted,
    mutant: 'forgets-log',
    // Otherwise its trace gives it away, too.
    reply: status(() => ({ features: [] })),
  },
  'commits its log with the next write only': {
    ...remembersLate({ commitIndex: 0, appliedIndex: 0 }),
hint: lostWriteHints.notCommitted,
  },
  'applies its log with the next write only': {
    ...remembersLate({ appliedIndex: 0 }),
hint: lostWriteHints.notApplied,
  },
  'forgets, and tells no places of its log': {
    ...remembersLate({ lastLogIndex: undefined, commitIndex: undefined }),
hint: lostWriteHints.unknown,
  },
  'keeps its sessions in memory': {
    fails: ['repeated-after-restart'],
    ...(() => {
      let starts = 0;
      const reply: Reply = (request, obeyed) => {
        const id = request.headers?.['idempotency-key'];
        return obeyed(id === undefined ? {} : withHeaders(request, { 'idempotency-key': `${starts}-${id}` }));
      };
      return { reply, restarts: () => (starts += 1) };
    })(),
  },
  'tells an old status now and then': {
    fails: ['status-never-goes-back'],
    reply: (() => {
      let asked = 0;
      return status(() => {
        asked += 1;
        return asked % 20 === 0 ? { commitIndex: 0, appliedIndex: 0, snapshotIndex: 0 } : {};
      });
    })(),
  },
  'waits for the old leader': {
    fails: ['majority-goes-on', 'repeated-after-restart'],
    reply: ({ path }, obeyed, _node, { running }) =>
      running.size < 3 && path.startsWith('/registers/') ? problem('no-leader', 'waiting') : obeyed(),
  },
  'forgets the number of its call': {
    fails: ['calls-are-answered'],
    calls: 'a call has no "id"',
  },
  'tells its places in words': {
    fails: ['trace-tells'],
    tells: (line) => (line.raft === 'apply' ? { ...line, index: String(line.index) } : line),
  },
  'never says what it commits': {
    fails: ['trace-tells'],
    tells: (line) => (line.raft === 'commit' ? undefined : line),
  },
  'tells of votes that its disk never had': {
    fails: ['trace-survives'],
    tells: (line) => (line.raft === 'start' ? { ...line, term: 0, vote: null } : line),
  },
  'keeps to itself which entries it found': {
    fails: ['trace-survives'],
    tells: (() => {
      let found = 0;
      return (line) => {
        if (line.raft === 'start') found = Number(line.last);
        return line.raft === 'append' && Number(line.index) <= found ? undefined : line;
      };
    })(),
  },
  'answers in plain text': {
    fails: ['content-type-of-answers'],
    reply: answering((answer, { path }) =>
      answer.status === 200 && register.test(path)
        ? { ...answer, headers: { 'content-type': 'text/plain' } }
        : undefined,
    ),
  },
  'sends its problems as JSON': {
    fails: ['content-type-of-problems'],
    reply: answering((answer) =>
      answer.headers['content-type'] === 'application/problem+json'
        ? { ...answer, headers: { 'content-type': 'application/json' } }
        : undefined,
    ),
  },
};

function asString(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/**
 * After a restart of all nodes, reads find nothing until the next write, and the status has the fields of
 * `told`.
 */
function remembersLate(told: Body): PlantedFault {
  let isBehind = false;
  return {
    fails: ['restart-keeps-data', 'kill-keeps-data'],
    restarts: ({ running }) => (isBehind ||= running.size === 0),
    reply: async ({ method, path }, obeyed) => {
      if (method !== 'GET') isBehind = false;
      const answer = await obeyed();
      if (!isBehind || answer.status !== 200) return answer;
      return ok(path === '/status' ? { ...parsed(answer.body), ...told } : { value: null });
    },
  };
}
