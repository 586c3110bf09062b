/**
 * Test cases that check that no client waits longer than it has to. Raft promises no response, so all this is
 * advice.
 */
import type { ClientOutcome } from '../../run/client/outcome.ts';
import { followLeader } from '../harness/actions.ts';
import { isAppend } from '../harness/calls.ts';
import { describeOutcome, isServed } from '../harness/client.ts';
import { allDelivered, allLost, lostTo } from '../harness/delivery.ts';
import { requirePunctual } from '../harness/gaps.ts';
import { changeMembers, fourVoters } from '../harness/members.ts';
import { advice, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/** The request must still be open when the leader has been deposed, and has had time to respond. */
const changeMs = 2_000;

const isAnswered = (outcome: ClientOutcome): boolean => outcome.type === 'ok' || outcome.error !== 'timeout';

/** Isolates the node as leader, sends a request, and deposes the node. `request` tells whether a response came. */
async function mustRespondWhenDeposed(harness: Harness, request: () => Promise<boolean>): Promise<void> {
  await harness.electNodeAndCommit();
  harness.peers.deliveryFilter = allLost;
  const deposeNode = async (): Promise<void> => {
    await harness.time.wait(harness.heartbeatMs);
    await harness.lead('n2', harness.peers.latestLog).write('y', 'two', 'three').commit();
  };
  const [hasResponse] = await Promise.all([request(), deposeNode()]);
  if (!hasResponse)
    throw advice(
      harness.inaction,
      'a response, so that the client can try the new leader n2',
      'n1 left the client waiting',
      {
        proves: 'clients-answered',
      },
    );
}

export const waitingClients: CaseDefinitions = {
  'concurrent-writes-acknowledged': {
    part: 'replication',
    rule: 'clients-answered',
    source: 'contract, outcomes',
    says: 'A leader acknowledges each of several writes that wait at the same time.',
    isAdvice: true,
    async run(harness) {
      const { peers, client, time } = harness;
      const term = await harness.electNodeAndCommit();
      peers.deliveryFilter = () => 'held';
      const writes = ['two', 'three', 'four'].map((value) => client.write('x', value));
      await time.wait(harness.heartbeatMs);
      peers.deliveryFilter = allDelivered;
      peers.release();
      const other = (await Promise.all(writes)).find((outcome) => !isServed(outcome));
      if (other === undefined) return;
      if (peers.rpcsSince(0).some((call) => call.term > term)) throw noEvidence('n1 lost its leadership');
      throw advice(
        other,
        'a 200 response to each of three writes',
        `one of them ended with ${describeOutcome(other)}`,
      );
    },
  },
  'only-voter-needs-no-response': {
    part: 'replication',
    rule: 'leader-serves',
    says: 'The only voter of a cluster serves writes and reads, although no peer ever responds.',
    isAdvice: true,
    cluster: { voters: 1 },
    async run(harness) {
      const { peers, client, time } = harness;
      if (harness.isCourseCode) throw notApplicable('a cluster of one node is not part of the course');
      peers.deliveryFilter = allLost;
      const hasPeers = (): boolean => peers.received.length > 0;
      for (const request of [() => client.write('x', 'one'), () => client.read('x')]) {
        const { result: outcome, timeout } = await time.retry(
          request,
          (attempt) => isServed(attempt) || hasPeers(),
        );
        if (hasPeers()) throw notApplicable('n1 treats every peer as a voter');
        if (!isServed(outcome))
          throw advice(
            timeout ?? outcome,
            'a 200 response, because it is the only voter',
            `n1 responded ${describeOutcome(outcome)}`,
          );
      }
    },
  },
  'reads-need-no-write': {
    part: 'reads',
    rule: 'leader-serves',
    source: 'Raft §8',
    says: 'A new leader commits its inherited entries by itself, so that it serves reads although no client writes.',
    isAdvice: true,
    async run(harness) {
      await followLeader(harness, 'one');
      await harness.electNode();
      const { result: outcome, timeout } = await harness.time.retry(() => harness.client.read('x'), isServed);
      if (timeout !== undefined)
        throw advice(timeout, 'a 200 response to a read', `n1 kept responding ${describeOutcome(outcome)}`);
    },
  },
  'slow-majority-keeps-leader': {
    part: 'replication',
    rule: 'leader-has-quorum',
    says: 'A leader stays in office while a bare majority responds, even if each response takes a heartbeat interval.',
    isAdvice: true,
    async run(harness) {
      const { peers, time, settings } = harness;
      const reachable = lostTo('n4', 'n5');
      peers.deliveryFilter = (to, call) =>
        call.type === 'AppendEntries' && reachable(to, call) === 'delivered' ? 'held' : reachable(to, call);
      const term = await harness.electNode();
      const first = peers.received.find(({ call }) => call.type === 'AppendEntries' && call.term === term);
      const releasesMs = [first?.atMs ?? time.nowMs];
      // A node may wait for two maximum timeouts before it gives up.
      for (const endMs = time.nowMs + 2.5 * settings.electionMs[1]; time.nowMs < endMs;) {
        await time.wait(harness.heartbeatMs);
        peers.release();
        releasesMs.push(time.nowMs);
      }
      const next = await peers.waitForRpc('n1 sends its next RPC', () => true);
      if (next.type === 'AppendEntries' && next.term === term) return;
      requirePunctual(harness, releasesMs, harness.heartbeatMs);
      const last = peers.received.findLast(
        ({ to, call }) => to === 'n2' && isAppend(call) && call.term === term,
      );
      const successor = peers.rpcsSince(0).find((call) => call.term > term) ?? next;
      throw advice(
        successor,
        `heartbeats of term ${term}, because n2 and n3 keep responding`,
        'n1 stepped down',
        {
          because: [last?.call],
        },
      );
    },
  },
  'deposed-leader-ends-writes': {
    part: 'replication',
    rule: 'clients-answered',
    source: 'contract, outcomes',
    says: 'A deposed leader responds to the writes that were waiting.',
    isAdvice: true,
    run: (harness) =>
      mustRespondWhenDeposed(harness, () => harness.client.write('x', 'two').then(isAnswered)),
  },
  'deposed-leader-ends-reads': {
    part: 'reads',
    rule: 'clients-answered',
    source: 'contract, outcomes',
    says: 'A deposed leader responds to the reads that were waiting.',
    isAdvice: true,
    run: (harness) => mustRespondWhenDeposed(harness, () => harness.client.read('x').then(isAnswered)),
  },
  'deposed-leader-ends-change': {
    part: 'membership',
    rule: 'clients-answered',
    source: 'contract, outcomes',
    says: 'A deposed leader responds to the membership change that was waiting.',
    isAdvice: true,
    needs: ['membership'],
    run: (harness) =>
      mustRespondWhenDeposed(
        harness,
        async () => (await changeMembers(harness, changeMs, fourVoters)) !== undefined,
      ),
  },
  'outdated-request-gets-error': {
    part: 'exactly-once',
    rule: 'retries-once',
    source: 'contract, exactly once',
    says: 'A request that first arrives after a later request of the same client gets an error.',
    isAdvice: true,
    needs: ['idempotency'],
    async run(harness) {
      await harness.electNodeAndCommit();
      await harness.commit('x', 'two', 'c1/2');
      const outcome = await harness.client.write('x', 'three', 'c1/1');
      if (isServed(outcome) || !isAnswered(outcome))
        throw advice(
          outcome,
          'an error, because request c1/1 must not take effect after c1/2',
          isServed(outcome) ? 'n1 acknowledged it' : 'n1 left the client waiting',
          { proves: isServed(outcome) ? undefined : 'clients-answered' },
        );
    },
  },
};
