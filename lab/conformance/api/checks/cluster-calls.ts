/** Calls that change the cluster: the token, membership, snapshots, leadership transfer. */
import { write, type Ask } from '../asks.ts';
import { inSection, type Check } from '../check.ts';
import type { Feature } from '../../../formats/history/features.ts';
import { answerOf, jsonObjectOf, type Exchange } from '../exchange.ts';
import { answeredWith, expectObject, problemTypeOf, refused } from '../expectations.ts';
import { Mismatch, NotTriedError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

const putMembership = (voters: unknown, ifMatch: string | undefined, learners: unknown = []): Ask => ({
  method: 'PUT',
  path: '/membership',
  json: { voters, learners },
  headers: ifMatch === undefined ? {} : { 'if-match': ifMatch },
});

/**
 * A call with the token, sent to the leader. A write comes first: a leader may take no change before an entry
 * of its term is committed, and need not make that entry itself.
 */
async function command(nodes: ExaminedNodes, ask: Ask): Promise<Exchange> {
  await nodes.askLeader(write('doctor-command', 'first'));
  return nodes.askLeader(ask, (node) => nodes.askWithToken(node, ask));
}

const etagOf = (exchange: Exchange): string | undefined => answerOf(exchange)?.headers.etag;

/** Names in one order, to compare them as sets. */
const inOrder = (names: readonly unknown[]): string => names.map(String).sort().join(', ');

/** The configuration that a node reports, checked field by field. */
async function configuration(nodes: ExaminedNodes, node: string) {
  const answer = await nodes.ask(node, { method: 'GET', path: '/membership' });
  const expected = '200 {"index":…,"voters":[…],"learners":[…],"joint":null} with ETag "<index>"';
  const { index, voters, learners, joint } = expectObject(answer, expected);
  const tag = etagOf(answer);
  const isWhole =
    typeof index === 'number' && Array.isArray(voters) && Array.isArray(learners) && joint === null;
  if (!isWhole) throw new Mismatch(expected, JSON.stringify(jsonObjectOf(answer)), [answer]);
  if (tag !== `"${index}"`) {
    throw new Mismatch(`ETag: "${index}"`, tag === undefined ? 'no ETag' : `ETag: ${tag}`, [answer]);
  }
  return { answer, tag, voters: voters.map(String) };
}

/** The call is refused without the token and with a wrong one. */
const guarded = (feature: Feature, ask: Ask): Check => ({
  name: `token-guards-${ask.path.slice(1)}`,
  says: `${ask.method} ${ask.path} without the cluster token, or with another one, is 401 unauthorized.`,
  section: 'calls-that-change-the-cluster',
  hint: 'Compare Authorization with "Bearer " and RAFT_CLUSTER_TOKEN before you look at anything else.',
  feature,
  run: async (nodes) => {
    refused('unauthorized')(await nodes.ask(nodes.first, ask));
    const headers = { ...ask.headers, authorization: `Bearer ${'0'.repeat(32)}` };
    refused('unauthorized')(await nodes.ask(nodes.first, { ...ask, headers }));
  },
});

/** Asks again while the node says that it cannot take one now. */
async function askForSnapshot(nodes: ExaminedNodes, node: string): Promise<Exchange> {
  const ask = () => nodes.askWithToken(node, { method: 'POST', path: '/snapshot' });
  const settled = await nodes.eventually(nodes.limits.effectMs, async () => {
    const answer = await ask();
    return problemTypeOf(answer) === 'change-in-progress' ? undefined : answer;
  });
  return settled ?? ask();
}

/** No configuration has it, so that a node without a guard does not change its voters either. */
const staleTag = '"1000000000"';

const membershipChecks = inSection({ section: 'membership', feature: 'membership' }, [
  {
    name: 'membership-is-reported',
    says: 'Any node answers GET /membership with index, voters, learners, joint, and the index in quotes as its ETag.',
    hint: 'index is the log index of the configuration’s entry, the same on every node, and equals configIndex in /status.',
    run: async (nodes) => {
      await nodes.leader();
      for (const node of nodes.names) {
        const { answer, voters } = await configuration(nodes, node);
        if (inOrder(voters) === inOrder(nodes.names)) continue;
        throw new Mismatch(`the voters ${inOrder(nodes.names)}`, voters.join(', '), [answer]);
      }
    },
  },
  {
    name: 'membership-needs-if-match',
    says: 'PUT /membership without If-Match is 428 precondition-required; with a stale one it is 412 stale-configuration.',
    hint: 'Compare If-Match with the ETag of the configuration in force, before anything is proposed.',
    run: async (nodes) => {
      const { voters } = await configuration(nodes, await nodes.leader());
      refused('precondition-required')(await command(nodes, putMembership(voters, undefined)));
      refused('stale-configuration')(await command(nodes, putMembership(voters.slice(1), staleTag)));
    },
  },
  {
    name: 'membership-in-force',
    says: 'PUT /membership with the configuration that is in force already is 200, with the body and ETag of GET.',
    hint: 'Compare as sets, and answer without proposing anything.',
    run: async (nodes) => {
      const { voters, tag } = await configuration(nodes, await nodes.leader());
      const answer = await command(nodes, putMembership([...voters].reverse(), tag));
      const answered: unknown = expectObject(answer, '200 with the configuration').voters;
      const isSame = Array.isArray(answered) && inOrder(answered) === inOrder(voters);
      if (!isSame) throw new Mismatch(`"voters" ${voters.join()}`, JSON.stringify(answered), [answer]);
      if (etagOf(answer) === undefined)
        throw new Mismatch('an ETag, as GET /membership has', 'no ETag', [answer]);
    },
  },
  {
    name: 'membership-refuses-nonsense',
    says: 'A name that is not in RAFT_PEERS, no voters, and a name in both lists are 400 bad-request.',
    hint: 'Validate the lists before you propose the change.',
    run: async (nodes) => {
      const { voters, tag } = await configuration(nodes, await nodes.leader());
      for (const ask of [
        putMembership([...voters, 'nobody'], tag),
        putMembership([], tag),
        putMembership(voters, tag, voters.slice(0, 1)),
        putMembership('n1', tag),
      ]) {
        refused('bad-request')(await command(nodes, ask));
      }
    },
  },
]);

export const clusterCallChecks: readonly Check[] = [
  guarded('membership', putMembership(['n1'], staleTag)),
  guarded('snapshot', { method: 'POST', path: '/snapshot' }),
  guarded('transfer', { method: 'POST', path: '/leader', json: { to: 'n1' } }),
  ...membershipChecks,
  {
    name: 'snapshot-compacts',
    says: 'POST /snapshot answers 202, and the asked node compacts: its snapshotIndex reaches what it had applied.',
    section: 'snapshots',
    hint: 'Each node takes its own snapshot, leader or not, and reports its last index as snapshotIndex.',
    feature: 'snapshot',
    run: async (nodes) => {
      for (const node of nodes.names) {
        const before = await nodes.status(node);
        const applied = jsonObjectOf(before)?.appliedIndex;
        if (typeof applied !== 'number')
          throw new NotTriedError('unreported', `the status of ${node} leaves out appliedIndex`);
        answeredWith(202)(await askForSnapshot(nodes, node));
        let latest = before;
        const done = await nodes.eventually(nodes.limits.effectMs, async () => {
          latest = await nodes.status(node);
          return Number(jsonObjectOf(latest)?.snapshotIndex) >= applied;
        });
        if (done) continue;
        const snapshotIndex = String(jsonObjectOf(latest)?.snapshotIndex);
        const expected = `snapshotIndex ≥ ${applied} on ${node} within ${nodes.limits.effectMs} ms`;
        throw new Mismatch(expected, snapshotIndex, [before, latest]);
      }
    },
  },
  {
    name: 'transfer-leads',
    says: 'POST /leader {"to": "n2"} answers 200 when n2 leads.',
    section: 'leadership-transfer',
    hint: 'Bring the other one up to date, tell it to campaign at once, and answer when you hear it lead.',
    feature: 'transfer',
    run: async (nodes) => {
      const to = await nodes.follower();
      const ask: Ask = { method: 'POST', path: '/leader', json: { to } };
      const transfer = await command(nodes, ask);
      answeredWith(200)(transfer);
      const answer = await nodes.status(to);
      const { role } = jsonObjectOf(answer) ?? {};
      if (role !== 'leader')
        throw new Mismatch(`${to} to lead`, `its role is ${String(role)}`, [transfer, answer]);
    },
  },
];

/** Asks until these are the voters: another change may be open, or the leader new. */
async function change(nodes: ExaminedNodes, voters: readonly string[]): Promise<void> {
  let answer: Exchange | undefined;
  const done = await nodes.eventually(nodes.leaderMs, async () => {
    const now = await configuration(nodes, await nodes.leader());
    if (inOrder(now.voters) === inOrder(voters)) return true;
    answer = await command(nodes, putMembership(voters, now.tag));
    return answerOf(answer)?.status === 200;
  });
  if (done === undefined && answer !== undefined) answeredWith(200)(answer);
}

export const newVotersCatchUp: Check = {
  name: 'new-voters-catch-up',
  says: 'A new voter first catches up as a learner: a node that is down does not become a voter.',
  section: 'membership',
  hint: 'Send the log to a new voter before you propose the configuration in which it votes; after 30 s without success answer 504 maybe.',
  feature: 'membership',
  run: async (nodes) => {
    const gone = await nodes.follower();
    const { voters } = await configuration(nodes, await nodes.leader());
    const others = voters.filter((voter) => voter !== gone);
    await change(nodes, others);
    await nodes.end([gone], 'kill');
    const leader = await nodes.leader();
    const { tag } = await configuration(nodes, leader);
    // A node that keeps the contract leaves this call open until its limit.
    const request = await nodes.askWithToken(leader, putMembership(voters, tag));
    const after = await configuration(nodes, leader);
    if (after.voters.includes(gone)) {
      const expected = `${gone}, which was removed and is down, to be no voter before it has caught up`;
      throw new Mismatch(expected, `the voters ${after.voters.join(', ')}`, [request, after.answer]);
    }
    await nodes.restart([gone]);
    await change(nodes, voters);
  },
};
