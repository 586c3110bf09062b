/**
 * Checks the administrative requests: authentication, membership changes, snapshots and leadership transfer.
 */
import { write, type ApiRequest } from '../requests.ts';
import { inSection, type ApiCheck } from '../check.ts';
import type { Feature } from '../../../formats/plan/features.ts';
import { responseOf, jsonObjectOf, type Exchange } from '../exchange.ts';
import { hasStatus, expectObject, problemTypeOf, refused } from '../expectations.ts';
import { Mismatch, SkipError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

const putMembership = (voters: unknown, ifMatch: string | undefined, learners: unknown = []): ApiRequest => ({
  method: 'PUT',
  path: '/membership',
  json: { voters, learners },
  headers: ifMatch === undefined ? {} : { 'if-match': ifMatch },
});

/**
 * Sends an administrative request to the leader, with the cluster token. An ordinary write is sent first,
 * because a leader may reject changes until it has committed an entry of its term, and not every leader
 * appends a no-op.
 */
async function sendAdminRequest(nodes: ExaminedNodes, request: ApiRequest): Promise<Exchange> {
  await nodes.sendToLeader(write('doctor-command', 'first'));
  return nodes.sendToLeader(request, (node) => nodes.sendWithToken(node, request));
}

const etagOf = (exchange: Exchange): string | undefined => responseOf(exchange)?.headers.etag;

/** Sorts and joins node names, so that two lists can be compared as sets. */
const sortedNames = (names: readonly unknown[]): string => names.map(String).sort().join(', ');

/** Fetches a node's configuration, and validates its fields and its ETag. */
async function configuration(nodes: ExaminedNodes, node: string) {
  const response = await nodes.send(node, { method: 'GET', path: '/membership' });
  const expected = '200 {"index":…,"voters":[…],"learners":[…],"joint":null} with ETag "<index>"';
  const { index, voters, learners, joint } = expectObject(response, expected);
  const tag = etagOf(response);
  const isValid =
    typeof index === 'number' && Array.isArray(voters) && Array.isArray(learners) && joint === null;
  if (!isValid)
    throw new Mismatch(expected, JSON.stringify(jsonObjectOf(response)), [response], {
      summary: `the configuration of ${node} lacks its index, voters or learners, or its field "joint" is not null`,
    });
  if (tag !== `"${index}"`) {
    throw new Mismatch(`ETag: "${index}"`, tag === undefined ? 'no ETag' : `ETag: ${tag}`, [response], {
      summary: `${node} did not send the index of its configuration as the ETag`,
    });
  }
  return { response, tag, voters: voters.map(String) };
}

/** Builds a check that the request is rejected both without a token and with an incorrect one. */
const requiresToken = (feature: Feature, request: ApiRequest): ApiCheck => ({
  name: `token-guards-${request.path.slice(1)}`,
  says: `${request.method} ${request.path} returns 401 unauthorized if the cluster token is missing or incorrect.`,
  section: 'calls-that-change-the-cluster',
  hint: 'Before any other validation, check that the Authorization header is "Bearer " followed by RAFT_CLUSTER_TOKEN.',
  feature,
  run: async (nodes) => {
    refused('unauthorized')(await nodes.send(nodes.first, request));
    const headers = { ...request.headers, authorization: `Bearer ${'0'.repeat(32)}` };
    refused('unauthorized')(await nodes.send(nodes.first, { ...request, headers }));
  },
});

/** Requests a snapshot, and retries while the node responds with `change-in-progress`. */
export async function requestSnapshot(nodes: ExaminedNodes, node: string): Promise<Exchange> {
  const attempt = () => nodes.sendWithToken(node, { method: 'POST', path: '/snapshot' });
  const settled = await nodes.eventually(nodes.limits.effectMs, async () => {
    const response = await attempt();
    return problemTypeOf(response) === 'change-in-progress' ? undefined : response;
  });
  return settled ?? attempt();
}

/**
 * An ETag that matches no configuration. A membership change with this ETag is harmless: even a node that
 * forgets to check the cluster token rejects the change.
 */
const staleTag = '"1000000000"';

const membershipChecks = inSection({ section: 'membership', feature: 'membership' }, [
  {
    name: 'membership-is-reported',
    says: 'On every node, GET /membership returns index, voters, learners and joint, with the quoted index as the ETag.',
    hint: 'index is the log index of the configuration entry. It is the same on every node, and equals configIndex in /status.',
    run: async (nodes) => {
      await nodes.leader();
      for (const node of nodes.names) {
        const { response, voters } = await configuration(nodes, node);
        if (sortedNames(voters) === sortedNames(nodes.names)) continue;
        throw new Mismatch(`the voters ${sortedNames(nodes.names)}`, voters.join(', '), [response], {
          summary: `${node} reported the voters ${sortedNames(voters) || '(none)'} instead of ${sortedNames(nodes.names)}`,
        });
      }
    },
  },
  {
    name: 'membership-needs-if-match',
    says: 'PUT /membership returns 428 precondition-required without If-Match, and 412 stale-configuration with a stale If-Match.',
    hint: 'Compare If-Match with the ETag of the current configuration before you propose the change.',
    run: async (nodes) => {
      const { voters } = await configuration(nodes, await nodes.leader());
      refused('precondition-required')(await sendAdminRequest(nodes, putMembership(voters, undefined)));
      refused('stale-configuration')(await sendAdminRequest(nodes, putMembership(voters.slice(1), staleTag)));
    },
  },
  {
    name: 'membership-in-force',
    says: 'PUT /membership with the current configuration returns 200, with the same body and ETag as GET.',
    hint: 'Compare the voter and learner lists as sets. If nothing changes, respond without proposing an entry.',
    run: async (nodes) => {
      const { voters, tag } = await configuration(nodes, await nodes.leader());
      const response = await sendAdminRequest(nodes, putMembership([...voters].reverse(), tag));
      const reported: unknown = expectObject(response, '200 with the configuration').voters;
      const isSame = Array.isArray(reported) && sortedNames(reported) === sortedNames(voters);
      if (!isSame)
        throw new Mismatch(`"voters" ${voters.join()}`, JSON.stringify(reported), [response], {
          summary: `${response.node} accepted a change to its current voters, but did not respond with them`,
        });
      if (etagOf(response) === undefined)
        throw new Mismatch('an ETag, as in GET /membership', 'no ETag', [response], {
          summary: `${response.node} accepted a membership change, but sent no ETag`,
        });
    },
  },
  {
    name: 'membership-refuses-nonsense',
    says: 'PUT /membership returns 400 bad-request for a name that is not in RAFT_PEERS, an empty voter list, or a name in both lists.',
    hint: 'Validate the voter and learner lists before you propose the change.',
    run: async (nodes) => {
      const { voters, tag } = await configuration(nodes, await nodes.leader());
      for (const request of [
        putMembership([...voters, 'nobody'], tag),
        putMembership([], tag),
        putMembership(voters, tag, voters.slice(0, 1)),
        putMembership('n1', tag),
      ]) {
        refused('bad-request')(await sendAdminRequest(nodes, request));
      }
    },
  },
]);

/** A store may accept a transfer and then abandon it, for example if the target responds slowly. */
const storeTransfersMax = 3;

/** Waits for the effect: a status may lag behind its node, and a store may respond before the election. */
async function transferLeadership(nodes: ExaminedNodes, triesLeft: number): Promise<void> {
  const to = await nodes.follower();
  const termBefore = Number(jsonObjectOf(await nodes.status(await nodes.leader()))?.term);
  const transfer = await sendAdminRequest(nodes, { method: 'POST', path: '/leader', json: { to } });
  hasStatus(200)(transfer);
  // A store does not promise that the target wins its election.
  const termMax = termBefore + (nodes.guarantees.completesAdminRequests ? 1 : 0);
  if (await nodes.lacksRoles()) throw new SkipError('unreported', 'the adapter reports no role');
  let latest = transfer;
  const leads = await nodes.eventually(nodes.limits.effectMs, async () => {
    latest = await nodes.status(to);
    return jsonObjectOf(latest)?.role === 'leader';
  });
  if (leads) return;
  const { role, term } = jsonObjectOf(latest) ?? {};
  if (!nodes.guarantees.reportsExactStatus && Number.isNaN(Number(term) - termBefore))
    throw new SkipError('unreported', 'the adapter reports no term');
  if (Number(term) > termMax)
    throw new SkipError('no-evidence', `another election may have kept ${to} from leading`);
  if (triesLeft > 1) return transferLeadership(nodes, triesLeft - 1);
  const expected = `${to} to be the leader within ${nodes.limits.effectMs} ms`;
  throw new Mismatch(expected, `its role is ${String(role)}`, [transfer, latest]);
}

export const adminChecks: readonly ApiCheck[] = [
  requiresToken('membership', putMembership(['n1'], staleTag)),
  requiresToken('snapshot', { method: 'POST', path: '/snapshot' }),
  requiresToken('transfer', { method: 'POST', path: '/leader', json: { to: 'n1' } }),
  ...membershipChecks,
  {
    name: 'snapshot-compacts',
    says: 'POST /snapshot returns 202, and the node compacts its log up to at least the last entry that it had applied before the request (see snapshotIndex).',
    section: 'snapshots',
    hint: 'Every node, leader or not, takes its own snapshot, and reports the last included index as snapshotIndex.',
    feature: 'snapshot',
    run: async (nodes) => {
      for (const node of nodes.names) {
        const before = await nodes.status(node);
        const applied = jsonObjectOf(before)?.appliedIndex;
        if (typeof applied !== 'number')
          throw new SkipError('unreported', `the status of ${node} omits appliedIndex`);
        hasStatus(202)(await requestSnapshot(nodes, node));
        let latest = before;
        const done = await nodes.eventually(nodes.limits.effectMs, async () => {
          latest = await nodes.status(node);
          return Number(jsonObjectOf(latest)?.snapshotIndex) >= applied;
        });
        if (done) continue;
        const snapshotIndex = String(jsonObjectOf(latest)?.snapshotIndex);
        const expected = `snapshotIndex ≥ ${applied} on ${node} within ${nodes.limits.effectMs} ms`;
        throw new Mismatch(expected, `snapshotIndex stayed at ${snapshotIndex}`, [before, latest], {
          summary: `${node} had applied entry ${applied} and was asked for a snapshot, but its snapshotIndex stayed at ${snapshotIndex}`,
        });
      }
    },
  },
  {
    name: 'transfer-leads',
    says: 'POST /leader {"to": "n2"} returns 200 once n2 is the leader.',
    section: 'leadership-transfer',
    hint: 'Bring the target’s log up to date, send TimeoutNow to the target, and respond once the target is the leader.',
    feature: 'transfer',
    run: (nodes) =>
      transferLeadership(nodes, nodes.guarantees.completesAdminRequests ? 1 : storeTransfersMax),
  },
];

/**
 * Changes the voters, with retries: another change may be in progress, or the leader may be newly elected.
 */
async function changeVoters(nodes: ExaminedNodes, voters: readonly string[]): Promise<void> {
  let response: Exchange | undefined;
  const done = await nodes.eventually(nodes.leaderMs, async () => {
    const now = await configuration(nodes, await nodes.leader());
    if (sortedNames(now.voters) === sortedNames(voters)) return true;
    response = await sendAdminRequest(nodes, putMembership(voters, now.tag));
    return responseOf(response)?.status === 200;
  });
  if (done === undefined && response !== undefined) hasStatus(200)(response);
}

export const newVotersCatchUp: ApiCheck = {
  name: 'new-voters-catch-up',
  says: 'A new server catches up as a learner first, so a node that is down does not become a voter.',
  section: 'membership',
  hint: 'Replicate the log to a new server before you propose the configuration that makes it a voter. If the server has not caught up after 30 s, return 504 with the error type "maybe".',
  feature: 'membership',
  run: async (nodes) => {
    const removed = await nodes.follower();
    const { voters } = await configuration(nodes, await nodes.leader());
    const others = voters.filter((voter) => voter !== removed);
    await changeVoters(nodes, others);
    await nodes.end([removed], 'kill');
    const leader = await nodes.leader();
    const { tag } = await configuration(nodes, leader);
    // A correct leader keeps this request pending until it times out, because the new voter is down.
    const promotion = await nodes.sendWithToken(leader, putMembership(voters, tag));
    const after = await configuration(nodes, leader);
    if (after.voters.includes(removed)) {
      const expected = `${removed}, which was removed and is down, not to become a voter before it has caught up`;
      throw new Mismatch(expected, `the voters ${after.voters.join(', ')}`, [promotion, after.response]);
    }
    await nodes.restart([removed]);
    await changeVoters(nodes, voters);
  },
};
