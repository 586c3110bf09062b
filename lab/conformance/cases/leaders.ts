/** How a leader replicates its log, and when it steps down (Raft §5.1, §5.3). */
import { noLeader } from '../../check/rules/impacts.ts';
import { lastIndexIn, isAppend, showsLeader } from '../harness/calls.ts';
import { entryFor } from '../harness/commands.ts';
import { allDelivered, allLost, lostTo, onlyAppendsTo } from '../harness/delivery.ts';
import { clearLog, followLeader, prematureResponse, waitForHeartbeats } from '../harness/actions.ts';
import * as must from '../harness/must.ts';
import { advice, violation, noEvidence } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';

/**
 * The time limit for a leader to step down after losing its quorum, as a multiple of the maximum election timeout.
 * A leader that checks its quorum once per timeout needs up to two.
 */
const stepDownTimeouts = 4;
/** A leader may step down once for another reason, so it fails only if it does so each time. */
const attemptsMax = 3;
/** A delay so long that most nodes give up on a pending client request. */
const beyondClientTimeoutMs = 2_500;
/** One write may take a heartbeat interval by chance, but nearly all of this many do not. */
const sequentialWrites = 10;
/** So many that one entry per heartbeat takes far longer than any pause before the repair begins. */
const entriesBehind = 70;
/**
 * The number of attempts that the test case `deposed-leader-appends-nothing` makes. It needs several because
 * it depends on a race: a write must arrive just as a deposed leader is stepping down.
 */
const lateWritesMax = 8;

export const leaders: CaseDefinitions = {
  'follower-led-back': {
    part: 'replication',
    rule: 'goes-back-to-agreement',
    says: 'When a follower rejects AppendEntries, the leader decrements nextIndex and retries until the logs match.',
    reports: ['etcd-io/etcd#1366, 2014'],
    async run(harness) {
      // The entries are committed, because a leader may hold back others until it has an entry of its own term.
      const leader = await harness.lead('n2').write('x', 'one', 'two', 'three').commit();
      clearLog(harness, 'n5');
      await harness.electNode();
      await must.bringUpToDate(harness, 'n5', leader.lastIndex, (end) => [
        `the entries that n5 is missing, from ${harness.commands.first.length + 1} on`,
        `n5 had entries only up to ${end} after n1 had led for ${harness.time.livenessTimeoutMs} ms`,
      ]);
    },
  },
  'conflicting-follower-led-back': {
    part: 'replication',
    rule: 'goes-back-to-agreement',
    says: 'A leader backs up nextIndex to repair a follower whose log is longer and conflicts with its own.',
    reports: ['matrixarkai/TemporalStore#114, 2026'],
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two');
      const { commands } = harness;
      const entry = entryFor(commands, Math.max(1, ...commands.first.map(({ term }) => term)), {
        key: 'y',
        value: 'one',
      });
      const other = Array.from({ length: 2 * leader.lastIndex + 4 }, () => entry);
      const laggingLog = harness.peers.follower('n5').log;
      laggingLog.clear([...commands.first, ...other]);
      const term = await harness.electNodeAndCommit();
      await must.eventually(
        harness.time.until('n5 catches up with the log', () => laggingLog.last.term === term),
        'the conflicting entries of n5 to be replaced with the leader’s',
        `n1 had not replaced them after leading for ${harness.time.livenessTimeoutMs} ms`,
        { proves: 'followers-catch-up' },
      );
    },
  },
  'follower-of-later-term-brought-back': {
    part: 'replication',
    rule: 'steps-down',
    says: 'If a follower responds with a higher term, the leader catches up to that term and, once re-elected, replicates to the follower again.',
    reports: ['uwplse/verdi-raft#29, 2016', 'nats-io/nats-server#5714, 2024'],
    async run(harness) {
      await harness.electNodeAndCommit();
      const higher = harness.peers.newTerm();
      harness.peers.follower('n5').enter(higher, 'n5');
      await must.sendRpc(
        harness,
        `an AppendEntries to n5 in term ${higher} or later`,
        (call, to) => to === 'n5' && isAppend(call) && call.term >= higher,
      );
    },
  },
  'earlier-leader-does-not-depose': {
    part: 'replication',
    rule: 'earlier-terms-ignored',
    impact: noLeader,
    says: 'A leader does not step down when it receives AppendEntries from an earlier term.',
    reports: ['nats-io/nats-server#5314, 2024'],
    async run(harness) {
      // Retry, because a correct node may occasionally lose its leadership on an overloaded machine.
      for (let tries = 1; ; tries += 1) {
        const old = await harness.lead('n2', harness.peers.latestLog).replicate();
        const term = await harness.electNode();
        await prematureResponse(harness, old.send(old.lastIndex));
        await harness.time.wait(2 * harness.heartbeatMs);
        const sent = await harness.peers.waitForRpc(
          'n1 sends its next RPC',
          ({ type }) => type !== 'ReadIndex',
        );
        if (showsLeader(sent) && sent.term === term) return;
        if (tries === attemptsMax)
          throw violation(
            { sent },
            'heartbeats in its own term',
            'n1 stepped down each time it received AppendEntries from an earlier term',
          );
      }
    },
  },
  'higher-term-ends-leadership': {
    part: 'replication',
    rule: 'steps-down',
    says: 'A leader steps down when a response contains a higher term.',
    reports: ['uwplse/verdi-raft#29, 2016'],
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      const higher = harness.peers.newTerm();
      for (const peer of harness.peers.voters) harness.peers.follower(peer).enter(higher, 'n2');
      await harness.peers.waitForRpc(`n1 sends a heartbeat, and the response has term ${higher}`, isAppend);
      const [waitMs] = harness.settings.electionMs;
      await harness.time.wait(waitMs);
      await must.notLead(harness, term, `because it received term ${higher} over ${waitMs} ms ago`, {
        proves: 'steps-down',
      });
    },
  },
  'followers-told-of-commits': {
    part: 'replication',
    rule: 'tells-commits',
    says: 'A leader sends its commit index to its followers as leaderCommit.',
    async run(harness) {
      await harness.electNodeAndCommit();
      await harness.commit('x', 'one');
      const { index } = harness.peers.latestLog.last;
      await must.sendRpc(
        harness,
        `a leaderCommit of ${index}, because the write is committed`,
        (call) => isAppend(call) && call.leaderCommit >= index,
        { proves: 'tells-commits' },
      );
    },
  },
  'late-commit-is-applied': {
    part: 'replication',
    rule: 'applied-in-order',
    source: 'Raft §5.3',
    says: 'A committed write is applied, even if its client request has timed out.',
    reports: ['ArcadeData/arcadedb#4790, 2026'],
    async run(harness) {
      const term = await harness.electNodeAndCommit('x', 'one');
      const { deliveryFilter } = harness.peers;
      harness.peers.deliveryFilter = onlyAppendsTo();
      const late = harness.client.write('x', 'two');
      await harness.time.wait(beyondClientTimeoutMs);
      harness.peers.deliveryFilter = deliveryFilter;
      await harness.commit('y', 'one');
      const { type } = await late;
      // A leader whose entries are not acknowledged may have stepped down, and the write may have been
      // overwritten.
      if (type === 'fail' || harness.peers.latestLog.last.term !== term)
        throw noEvidence('n1 lost its leadership, or rejected the write, before it could be committed');
      await must.readValue(harness, 'x', 'two', 'which was committed after a long delay');
    },
  },
  'writes-need-no-heartbeat': {
    part: 'replication',
    rule: 'commits-what-quorum-holds',
    says: 'A leader replicates and commits a write immediately, without waiting for the next heartbeat.',
    isAdvice: true,
    async run(harness) {
      await harness.electNodeAndCommit();
      let waited = 0;
      for (let written = 0; written < sequentialWrites; written += 1) {
        const startMs = harness.time.nowMs;
        await harness.commit('x', 'one');
        const heartbeats = (harness.time.nowMs - startMs) / harness.heartbeatMs;
        // A write that took about one heartbeat interval probably waited for a heartbeat. Other durations are
        // not counted, because a slow disk or an overloaded machine causes delays of any length.
        if (heartbeats > 0.8 && heartbeats < 1.3) waited += 1;
      }
      if (waited > 0.8 * sequentialWrites)
        throw advice(
          harness.inaction,
          'a response as soon as a majority has the entry',
          `n1 took ${harness.heartbeatMs} ms for each write, which is the heartbeat interval`,
        );
    },
  },
  'laggard-caught-up-at-once': {
    part: 'replication',
    rule: 'goes-back-to-agreement',
    says: 'A leader sends a lagging follower its missing entries without delay, instead of one entry per heartbeat.',
    isAdvice: true,
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = lostTo('n5');
      for (let written = 0; written < entriesBehind; written += 1) await harness.commit('x', 'one');
      harness.peers.deliveryFilter = allDelivered;
      const { index } = harness.peers.latestLog.last;
      const [startMs, since] = [harness.time.nowMs, harness.peers.received.length];
      await harness.time.until('n5 catches up with the log', () => harness.peers.has('n5', index));
      const heartbeats = Math.round((harness.time.nowMs - startMs) / harness.heartbeatMs);
      // On a slow machine, even a correct node takes long to catch up a follower, but it sends only a few
      // large batches. So the node is blamed only if it was slow and also sent many batches.
      const batches = new Set(
        harness.peers.received
          .slice(since)
          .flatMap(({ to, call }) => (to === 'n5' && isAppend(call) ? lastIndexIn(call) : [])),
      );
      if (Math.min(heartbeats, batches.size) <= entriesBehind / 2) return;
      if (harness.time.wasOverloaded) throw noEvidence('n5 caught up slowly, but the machine was overloaded');
      throw advice(
        harness.inaction,
        `the ${entriesBehind} missing entries to be sent as fast as n5 accepts them`,
        `n1 took ${heartbeats} heartbeat intervals to send them`,
      );
    },
  },
  'minority-does-not-matter': {
    part: 'replication',
    rule: 'commits-what-quorum-holds',
    says: 'A leader commits writes while a minority of the nodes is unreachable.',
    reports: ['ben-ng/gaggle#15, 2017'],
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = lostTo('n4', 'n5');
      await must.acknowledgeWrite(harness, 'because three of five nodes are reachable');
    },
  },
  'peers-dialled-again': {
    part: 'replication',
    rule: 'dials-again',
    says: 'A leader reconnects to a peer after the connection is closed.',
    reports: ['ArcadeData/arcadedb#5346, 2026'],
    async run(harness) {
      await harness.electNodeAndCommit();
      for (const peer of harness.peers.voters) harness.peers.hangUp(peer);
      await must.sendRpc(harness, 'a new connection to n2', (_, to) => to === 'n2', {
        proves: 'dials-again',
      });
    },
  },
  'leader-without-majority-steps-down': {
    part: 'replication',
    rule: 'leader-has-quorum',
    says: 'A leader steps down if it cannot reach a majority (CheckQuorum).',
    reports: ['moby/swarmkit#1341, 2016', 'databendlabs/openraft#2080, 2026'],
    isAdvice: true,
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = allLost;
      await harness.time.wait(stepDownTimeouts * harness.settings.electionMs[1]);
      await must.notLead(harness, term, 'because no peer has responded for several election timeouts', {
        proves: 'leader-has-quorum',
      });
    },
  },
  'deposed-leader-appends-nothing': {
    part: 'replication',
    rule: 'log-matching',
    source: 'Raft §5.1, §5.3',
    says: 'A leader appends no more entries after it has received AppendEntries from a higher term.',
    reports: ['camunda/camunda#5360, 2020', 'nats-io/nats-server#7297, 2025', 'hashicorp/raft#695, 2026'],
    async run(harness) {
      for (let tries = 0; tries < lateWritesMax; tries += 1) {
        const term = await harness.electNodeAndCommit('x', 'one');
        // Wait until the peers have the write, in case the node acknowledged it too early. Other test cases
        // check for that bug.
        await waitForHeartbeats(harness, term);
        const { deliveryFilter } = harness.peers;
        // Drop all RPCs from n1, so that it learns of the new term from the heartbeats of n2 and not from a
        // response.
        harness.peers.deliveryFilter = allLost;
        const next = harness.lead('n2', harness.peers.latestLog);
        // Wait for the response, which shows that n1 has received the heartbeat of n2. The wait is limited
        // because a faulty node might never respond.
        await harness.time.within(next.sendHeartbeat(), harness.heartbeatMs);
        const late = harness.client.write('x', 'two');
        await harness.time.wait(2 * harness.heartbeatMs);
        harness.peers.deliveryFilter = deliveryFilter;
        await next.write('y', 'three').commit();
        const outcome = await late;
        await harness.electNodeAndCommit('z', 'one');
        await must.readValue(harness, 'y', 'three', 'which n2 wrote and committed');
        // A node may hold a write back until there is a leader, and then commit it as that leader.
        if (outcome.type === 'info' && outcome.error === 'timeout') continue;
        await must.readValue(
          harness,
          'x',
          'one',
          'because n1 was already deposed when the write of "two" arrived',
        );
      }
    },
  },
};
