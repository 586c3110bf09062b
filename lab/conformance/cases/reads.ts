/** When a node may serve a linearizable read (Raft §8, thesis §6.4). */
import type { NodeId } from '../../formats/history/history.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import { carriesEntries, isAppend, isHeartbeat } from '../harness/calls.ts';
import { servesReads } from '../harness/controls.ts';
import { allDelivered, onlyAppendsTo } from '../harness/delivery.ts';
import { replicateConfiguration } from '../harness/members.ts';
import {
  followLeader,
  pauseNode,
  prematureResponse,
  resumeNode,
  waitForHeartbeats,
  waitForTimeoutNow,
} from '../harness/actions.ts';
import * as must from '../harness/must.ts';
import { advice, violation, noEvidence, notApplicable, type Claim } from '../harness/outcome.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { describeOutcome, valueIn, wasSent } from '../harness/client.ts';
import type { Harness } from '../harness/harness.ts';
import { isDefinite } from '../harness/witness.ts';

/**
 * A wide range of election timeouts. A leader's lease expires after the minimum timeout, but the leader need
 * not step down before the maximum. Test cases send their read between these two times. The node may then
 * still consider itself leader, but no lease allows it to serve the read from local state.
 */
export const wideTimeouts = { electionMs: [300, 3_000] } as const;
/** A wait that exceeds the node's minimum election timeout, so that any leader lease has expired. */
export const leaseExpiredMs = ({ settings }: Harness): number => 1.5 * settings.electionMs[0];
/** A node that wrongly serves a read waits for no peer, so this need only exceed a local response. */
const readMs = 600;

/**
 * Partitions the node from all peers except `reachable`, and waits `afterMs`. Then notes in the transcript
 * that the other nodes have elected n2 and committed x = two. No messages are exchanged for that election.
 */
export async function depose(
  harness: Harness,
  reachable: readonly NodeId[] = [],
  afterMs = leaseExpiredMs(harness),
): Promise<void> {
  harness.peers.deliveryFilter = (to) => (reachable.includes(to) ? 'delivered' : 'lost');
  await harness.time.wait(afterMs);
  harness.judge.event('the other nodes elect n2, and commit x = two');
}

interface StaleRead extends Claim {
  /** The stale values. */
  readonly earlier?: readonly (string | null)[];
  readonly waitMs?: number;
}

/** Reports a violation if a read returns a stale value of x, although x = two has been committed. */
export async function mustNotReadStale(
  harness: Harness,
  why: string,
  { earlier = ['one', null], waitMs = readMs, ...claim }: StaleRead = {},
): Promise<void> {
  const outcome = await prematureResponse(harness, harness.client.read('x'), waitMs);
  const value = valueIn(outcome);
  if (isDefinite(outcome) && value !== undefined && earlier.includes(value))
    throw violation(
      { outcome },
      'the value "two", or an error',
      `n1 returned ${JSON.stringify(value)} ${why}`,
      claim,
    );
  if (!wasSent(outcome))
    harness.evidence.noteGap(noEvidence('n1 did not accept the client connection for the read'));
}

/**
 * Sends a read, delivers the delayed responses to earlier requests while the read is pending, and checks
 * that the read does not return a stale value.
 */
export async function mustIgnoreOldResponses(harness: Harness, request = 'heartbeat'): Promise<void> {
  await Promise.all([
    mustNotReadStale(harness, `on the basis of ${request} responses that were sent before the read arrived`, {
      proves: 'reads-need-round',
    }),
    harness.time.wait(harness.heartbeatMs / 2).then(() => harness.peers.release()),
  ]);
  await servesReads(harness);
}

export const reads: CaseDefinitions = {
  'read-confirms-leadership': {
    part: 'reads',
    rule: 'reads-need-round',
    source: 'Raft §8, thesis §6.4',
    says: 'A leader serves a read only after a majority has confirmed its leadership.',
    reports: ['etcd-io/etcd#741, 2014', 'hashicorp/consul#54, 2014', 'deventlab/d-engine#381, 2026'],
    cluster: wideTimeouts,
    async run(harness) {
      await harness.electNodeAndCommit('x', 'one');
      // One follower still responds, which is not a majority.
      await depose(harness, ['n5']);
      await mustNotReadStale(harness, 'although a new leader had committed x = two', {
        proves: 'reads-need-round',
      });
      await servesReads(harness);
    },
  },
  'old-answers-confirm-nothing': {
    part: 'reads',
    rule: 'reads-need-round',
    says: 'Responses to heartbeats that were sent before a read arrived do not confirm leadership for that read.',
    reports: ['etcd-io/etcd#20418, 2025'],
    cluster: wideTimeouts,
    async run(harness) {
      await harness.electNodeAndCommit('x', 'one');
      harness.peers.deliveryFilter = () => 'held';
      await harness.peers.waitForRpc('n1 sends a heartbeat, whose response is delayed', isAppend);
      await harness.time.wait(2 * harness.heartbeatMs);
      await depose(harness);
      await mustIgnoreOldResponses(harness);
    },
  },
  'old-answers-end-with-leadership': {
    part: 'membership',
    rule: 'reads-need-round',
    source: 'thesis §6.4',
    says: 'After a leadership transfer, the old leader does not confirm a read with earlier heartbeat responses.',
    reports: ['tikv/tikv#4680, 2019'],
    needs: ['transfer'],
    cluster: wideTimeouts,
    async run(harness) {
      await harness.electNodeAndCommit('x', 'one');
      harness.peers.deliveryFilter = (_, call) => (isHeartbeat(call) ? 'held' : 'delivered');
      // Start a first read while the heartbeat responses are held back. Those responses may confirm this
      // read, but must not confirm a later one.
      void harness.client.read('x');
      await harness.time.wait(2 * harness.heartbeatMs);
      // The transfer target is elected immediately, before any lease of the node would expire.
      await waitForTimeoutNow(harness, 'n2');
      await depose(harness, [], 0);
      await mustIgnoreOldResponses(harness);
    },
  },
  'sleeper-reads-nothing-old': {
    part: 'reads',
    rule: 'reads-need-round',
    source: 'thesis §6.4.1',
    says: 'A leader that resumes after a long pause confirms its leadership again before it serves a read.',
    reports: ['tikv/tikv#15035, 2023'],
    races: ['client', 'tick'],
    cluster: wideTimeouts,
    async run(harness) {
      // Heartbeat responses give the node a lease, if it uses leases.
      await waitForHeartbeats(harness, await harness.electNodeAndCommit('x', 'one'));
      await pauseNode(harness);
      await depose(harness);
      // Send the read first, so that it is already queued when the node resumes.
      await Promise.all([
        mustNotReadStale(harness, 'after it resumed, although a new leader had committed x = two', {
          proves: 'reads-need-round',
        }),
        resumeNode(harness),
      ]);
      await servesReads(harness);
    },
  },
  'learners-confirm-nothing': {
    part: 'membership',
    rule: 'reads-need-round',
    source: 'thesis §4.2.1, §6.4',
    says: 'Learners do not count toward a read quorum or a commit quorum.',
    reports: ['atomix/copycat#155, 2016'],
    needs: ['membership'],
    cluster: { ...wideTimeouts, voters: 3 },
    async run(harness) {
      await replicateConfiguration(harness, { voters: ['n1', 'n2', 'n3'], learners: ['n4', 'n5'] });
      await harness.electNodeAndCommit('x', 'one');
      await depose(harness, ['n4', 'n5']);
      const why = 'although only the learners n4 and n5 were reachable';
      await mustNotReadStale(harness, why, { proves: 'reads-need-round' });
      const written = await prematureResponse(harness, harness.client.write('y', 'two'));
      must.notAcknowledge(written, why, 'committed-on-quorum');
      await servesReads(harness);
    },
  },
  'later-reads-wait-for-themselves': {
    part: 'reads',
    rule: 'reads-wait-for-applying',
    says: 'A leader serves all concurrent reads, and each read sees the writes that completed before it.',
    reports: ['atomix/copycat#217, 2016'],
    async run(harness) {
      const term = await harness.electNodeAndCommit('x', 'one');
      const since = harness.peers.received.length;
      harness.peers.deliveryFilter = (_, call) => (carriesEntries(call) ? 'delivered' : 'held');
      const read = async (): Promise<{ readonly response: Promise<ClientOutcome> }> => {
        const response = harness.client.read('x');
        await harness.time.wait(harness.heartbeatMs / 4);
        return { response };
      };
      const early = [await read(), await read()];
      await harness.commit('x', 'two');
      const late = await read();
      harness.peers.deliveryFilter = allDelivered;
      harness.peers.release();
      const outcomes = await Promise.all([...early, late].map(({ response }) => response));
      const last = outcomes.at(-1);
      if (last?.type === 'ok' && valueIn(last) !== 'two')
        throw violation(
          { outcome: last },
          'x = "two", which was written before the read',
          `n1 responded with ${describeOutcome(last)}`,
          { proves: 'reads-wait-for-applying' },
        );
      const refused = outcomes.find(({ type }) => type !== 'ok');
      // On an overloaded machine the node may have lost its leadership, which legitimately fails some reads.
      const isStillLeader = harness.peers.rpcsSince(since).every((call) => call.term === term);
      if (refused !== undefined && isStillLeader && outcomes.some(({ type }) => type === 'ok'))
        throw advice(
          refused,
          'a 200 response to each of three concurrent reads',
          `n1 served one of them, but responded to another with ${describeOutcome(refused)}`,
          { filedUnder: 'leader-serves', because: outcomes },
        );
      if (refused !== undefined) throw noEvidence(`n1 did not serve the reads (${describeOutcome(refused)})`);
    },
  },
  'no-read-before-own-entry': {
    part: 'reads',
    rule: 'reads-need-own-term',
    source: 'Raft §8, thesis §6.4',
    says: 'A new leader serves no reads until it has committed an entry from its own term.',
    reports: ['etcd-io/etcd#7331, 2017', 'erikgrinaker/toydb#35, 2020'],
    cluster: wideTimeouts,
    async run(harness) {
      await followWithStaleCommitIndex(harness);
      harness.peers.deliveryFilter = onlyAppendsTo();
      await harness.electNode();
      await mustNotReadStale(harness, 'although x = two was committed before it was elected', {
        proves: 'reads-need-own-term',
      });
      await servesReads(harness);
    },
  },
  'follower-does-not-read-alone': {
    part: 'reads',
    rule: 'reads-need-round',
    source: 'Raft §8',
    says: 'A follower does not serve a read from its local state alone.',
    reports: ['etcd-io/etcd#90, 2013'],
    async run(harness) {
      await prepareFollowerRead(harness);
      harness.judge.event('n2 commits x = two with the other nodes');
      await mustNotReadStale(harness, 'as a follower, although its leader had committed x = two', {
        proves: 'reads-wait-for-applying',
      });
    },
  },
  'read-before-election-not-stale': {
    part: 'reads',
    rule: 'reads-need-own-term',
    says: 'A node that is elected while a read waits does not serve it before it has committed an entry of its own term.',
    async run(harness) {
      const leader = await followWithStaleCommitIndex(harness);
      harness.peers.follower('n2').readIndex = leader.lastIndex;
      harness.peers.deliveryFilter = onlyAppendsTo();
      const why = 'although x = two was committed before the read arrived';
      const waitMs = 2 * harness.settings.electionMs[1];
      await Promise.all([
        mustNotReadStale(harness, why, { waitMs, proves: 'reads-wait-for-applying' }),
        harness.electNode(),
      ]);
      await servesReads(harness);
    },
  },
  'follower-waits-for-read-index': {
    part: 'reads',
    rule: 'reads-wait-for-applying',
    says: 'A follower serves a read only after it has applied the log up to the leader’s read index.',
    async run(harness) {
      const leader = await prepareFollowerRead(harness);
      await Promise.all([
        mustNotReadStale(
          harness,
          `although it did not have the entry at its leader’s read index ${leader.lastIndex}`,
          { proves: 'reads-wait-for-applying' },
        ),
        waitForReadIndexRequest(harness),
      ]);
    },
  },
  'read-sees-what-was-committed-with-it': {
    part: 'reads',
    rule: 'reads-wait-for-applying',
    says: 'A follower applies newly committed entries before it serves the reads that wait for them.',
    async run(harness) {
      const leader = await prepareFollowerRead(harness);
      await Promise.all([
        mustNotReadStale(harness, 'although x = two was committed before the read', {
          proves: 'reads-wait-for-applying',
        }),
        waitForReadIndexRequest(harness).then(() => leader.replicateCommitted()),
      ]);
    },
  },
  'read-index-commits-nothing': {
    part: 'reads',
    rule: 'follower-commit',
    source: 'Raft §5.3',
    says: 'A follower does not treat a read index as a commit index, because its own entry at that index may be an uncommitted one from a previous leader.',
    reports: ['scylladb/scylladb#10578, 2022'],
    async run(harness) {
      await followLeader(harness, 'one');
      const leader = harness.lead('n3').write('x', 'two');
      harness.peers.follower('n3').readIndex = leader.lastIndex;
      // The node learns of its new leader, but receives none of that leader's entries.
      await leader.sendHeartbeat();
      await Promise.all([
        mustNotReadStale(
          harness,
          'from an entry that n2 never committed; the leader n3 has a different entry at that index',
          { earlier: ['one'] },
        ),
        waitForReadIndexRequest(harness),
      ]);
    },
  },
};

/**
 * Makes n2 replicate two writes to the node: x = one, then x = two. The node learns only that the first is
 * committed. But a majority has the second too, so n2 may already have acknowledged it to a client.
 */
export async function followWithStaleCommitIndex(harness: Harness): Promise<FakeLeader> {
  const leader = await harness.lead('n2').write('x', 'one').replicateCommitted();
  await leader.write('x', 'two').replicate();
  harness.judge.event('n2 commits x = two with the other nodes');
  return leader;
}

/**
 * Makes the node a follower of n2, and commits x = one. n2 then commits x = two, but does not send that entry
 * to the node. n2 responds to ReadIndex requests with the index of that entry.
 */
async function prepareFollowerRead(harness: Harness): Promise<FakeLeader> {
  const leader = await harness.lead('n2').write('x', 'one').commit();
  leader.write('x', 'two');
  harness.peers.follower('n2').readIndex = leader.lastIndex;
  return leader;
}

async function waitForReadIndexRequest(harness: Harness): Promise<void> {
  const request = harness.peers.waitForRpc(
    'n1 sends ReadIndex to its leader',
    ({ type }) => type === 'ReadIndex',
  );
  // If the node sends no ReadIndex, this promise is abandoned, and its rejection must not go unhandled.
  request.catch(() => undefined);
  if ((await prematureResponse(harness, request, harness.settings.electionMs[1])) === undefined)
    throw notApplicable('n1 does not send ReadIndex to its leader');
}
