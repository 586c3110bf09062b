/** The administrative routes: `/status`, `/membership`, `/leader` and `/snapshot`. */
import type { Membership } from '../core/configuration.ts';
import type { ChangeOutcome } from '../core/effects.ts';
import type { ClusterRequests } from '../runtime/cluster-requests.ts';
import type { NodeMembership, NodeStatus } from '../runtime/node-status.ts';
import { json, type HttpRequest, type HttpResponse, type Route } from './exchange.ts';
import { kindOf, readJsonObject } from './json-body.ts';
import { Problem } from './problems.ts';

export interface ClusterServices {
  /** The cluster's shared secret (`RAFT_CLUSTER_TOKEN`). */
  readonly token: string;
  /** The names of all nodes in `RAFT_PEERS`. */
  readonly names: readonly string[];
  readonly status: () => NodeStatus;
  readonly membership: () => NodeMembership;
  readonly cluster: Pick<ClusterRequests, 'change' | 'transfer'>;
  /** Schedules a snapshot on this node. */
  readonly askForSnapshot: () => void;
}

/** Returns the routes by path. */
export function clusterRoutes(services: ClusterServices): ReadonlyMap<string, Route> {
  const { token, names, status, membership, cluster, askForSnapshot } = services;
  const sendMembership = (): HttpResponse => {
    const body = membership();
    const { headers, ...response } = json(body);
    return { ...response, headers: { ...headers, etag: `"${body.index}"` } };
  };
  const changeMembership = async (request: HttpRequest): Promise<HttpResponse> => {
    requireToken(request, token);
    const target = targetOf(readJsonObject(request, ['voters', 'learners']), names);
    const outcome = await cluster.change(target, ifMatch(request));
    if (outcome === 'done') return sendMembership();
    throw refusalOf(outcome, status().leader, membership().index);
  };
  const transfer = async (request: HttpRequest): Promise<HttpResponse> => {
    requireToken(request, token);
    const { to } = readJsonObject(request, ['to']);
    const { voters, joint } = membership();
    if (typeof to !== 'string' || ![...voters, ...(joint?.outgoing ?? [])].includes(to)) {
      throw new Problem('bad-request', `Expected "to" to be one of the voters: ${voters.join(', ')}.`);
    }
    const outcome = await cluster.transfer(to);
    if (outcome === 'done') return json({});
    if (outcome === 'not-leader') throw notLeader(status().leader);
    throw new Problem('maybe', 'The target of the leadership transfer has not become leader yet.');
  };
  const takeSnapshot = (request: HttpRequest): HttpResponse => {
    requireToken(request, token);
    askForSnapshot();
    return { ...json({}), status: 202 };
  };
  return new Map<string, Route>([
    ['/status', { GET: () => json(status()) }],
    ['/membership', { GET: sendMembership, PUT: changeMembership }],
    ['/leader', { POST: transfer }],
    ['/snapshot', { POST: takeSnapshot }],
  ]);
}

/** Throws an `unauthorized` problem unless the request carries the cluster token. */
function requireToken({ headers }: HttpRequest, token: string): void {
  if (isSame(headers.authorization ?? '', `Bearer ${token}`)) return;
  throw new Problem(
    'unauthorized',
    "Expected Authorization: Bearer, followed by the cluster's token (RAFT_CLUSTER_TOKEN).",
    { headers: { 'www-authenticate': 'Bearer' } },
  );
}

/** Compares in constant time, so that the response time does not reveal how much of a guess is correct. */
function isSame(guess: string, secret: string): boolean {
  let difference = guess.length ^ secret.length;
  for (let at = 0; at < secret.length; at += 1) difference |= guess.charCodeAt(at) ^ secret.charCodeAt(at);
  return difference === 0;
}

function targetOf(body: Readonly<Record<string, unknown>>, names: readonly string[]): Membership {
  const voters = namesOf(body.voters, 'voters', names);
  const learners = namesOf(body.learners, 'learners', names);
  if (voters.length === 0) throw new Problem('bad-request', 'Expected at least one voter, saw none.');
  if (new Set([...voters, ...learners]).size < voters.length + learners.length) {
    throw new Problem('bad-request', 'Expected each node once, as a voter or as a learner.');
  }
  return { voters, learners };
}

function namesOf(value: unknown, field: string, names: readonly string[]): readonly string[] {
  if (!Array.isArray(value)) {
    throw new Problem('bad-request', `Expected ${field} to be an array of names, saw ${kindOf(value)}.`);
  }
  return value.map((name: unknown) => {
    if (typeof name === 'string' && names.includes(name)) return name;
    throw new Problem(
      'bad-request',
      `Expected ${field} to contain only names from RAFT_PEERS (${names.join(', ')}), saw ${JSON.stringify(name)}.`,
    );
  });
}

function ifMatch({ headers }: HttpRequest): number {
  const header = headers['if-match'];
  if (header === undefined) {
    throw new Problem(
      'precondition-required',
      'Expected an If-Match header with the ETag of the current configuration. Get it from GET /membership.',
    );
  }
  const [, digits] = /^"(\d{1,15})"$/.exec(header) ?? [];
  if (digits === undefined) {
    throw new Problem('bad-request', 'Expected If-Match: "<index>", as in the ETag of GET /membership.');
  }
  return Number(digits);
}

/** Converts a failed membership change to an error response. `index` is the current configuration's index. */
function refusalOf(outcome: Exclude<ChangeOutcome, 'done'>, leader: string | null, index: number): Problem {
  switch (outcome) {
    case 'not-leader':
      return notLeader(leader);
    case 'in-progress':
      return new Problem(
        'change-in-progress',
        'Another change is in progress, or the leader has not yet committed an entry of its term. Try again.',
      );
    case 'stale':
      return new Problem(
        'stale-configuration',
        `Expected If-Match to name the current configuration, which is "${index}".`,
      );
    case 'not-caught-up':
      return new Problem(
        'maybe',
        'The new voters did not catch up in time. The previous configuration was restored.',
      );
    case 'given-up':
      return new Problem('maybe', 'The change was started, but this node does not know its outcome.');
  }
}

function notLeader(leader: string | null): Problem {
  return new Problem(
    'not-leader',
    `Only the leader handles this request. ${leader === null ? 'No leader is known' : `Send it to ${leader}`}.`,
    { extensions: { leader } },
  );
}
