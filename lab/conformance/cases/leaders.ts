/** The duties of a leader to its followers (Raft §5.1, §5.3). */
import { endOf, isAppend } from '../harness/calls.ts';
import { entryFor } from '../harness/commands.ts';
import { allDelivered, allLost, lostTo, onlyAppendsTo } from '../harness/delivery.ts';
import { emptyLog, follow, waitForHeartbeats } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';

const stepDownElections = 4;
const deposedMax = 3;
/** Longer than most nodes let a client wait. */
const patienceOfClientsMs = 2_500;
const writesInTurn = 10;
const entriesBehind = 70;
/** A write has to come while a deposed leader is between two steps of its own. */
const lateWritesMax = 8;

export const leaders: CaseDefinitions = {
  'follower-led-back': {
    rule: 'goes-back-to-agreement',
    says: 'If a follower refuses entries, its leader sends it earlier ones until both logs agree.',
    reports: ['etcd-io/etcd#1366, 2014'],
    async ask(harness) {
      const leader = await follow(harness, 'one', 'two', 'three');
      emptyLog(harness, 'n5');
      await harness.letLead();
      await must.bringUpToDate(harness, 'n5', leader.lastIndex, (end) => [
        `the entries that n5 lacks, from ${harness.commands.first.length + 1} on`,
        `n1 has led for ${harness.time.patienceMs} ms, and n5 has entries up to ${end}`,
      ]);
    },
  },
  'conflicting-follower-led-back': {
    rule: 'goes-back-to-agreement',
    says: 'A follower with a longer log of other entries is led back to where both logs agree.',
    reports: ['matrixarkai/TemporalStore#114, 2026'],
    async ask(harness) {
      const leader = await follow(harness, 'one', 'two');
      const { commands } = harness;
      const entry = entryFor(commands, 1, { key: 'y', value: 'one' });
      const other = Array.from({ length: 2 * leader.lastIndex + 4 }, () => entry);
      const slow = harness.peers.follower('n5').log;
      slow.clear([...commands.first, ...other]);
      const term = await harness.letLeadAndCommit();
      await must.comeAbout(
        harness.time.until('n5 has the log of its leader', () => slow.last.term === term),
        'the entries of its log for n5',
        `n1 has led for ${harness.time.patienceMs} ms`,
      );
    },
  },
  'follower-of-later-term-brought-back': {
    rule: 'steps-down',
    says: 'A follower whose term is later than the leader’s has a leader again in a later one.',
    reports: ['uwplse/verdi-raft#29, 2016', 'nats-io/nats-server#5714, 2024'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      const higher = harness.peers.newTerm();
      harness.peers.follower('n5').enter(higher, 'n5');
      await must.happen(
        harness,
        `an append to n5 from term ${higher} on`,
        (call, to) => to === 'n5' && isAppend(call) && call.term >= higher,
      );
    },
  },
  'earlier-leader-does-not-depose': {
    rule: 'earlier-terms-ignored',
    says: 'A leader leads on when it hears the leader of an earlier term.',
    reports: ['nats-io/nats-server#5314, 2024'],
    async ask(harness) {
      // A busy machine may cost a right node its leadership now and then.
      for (let tries = 0; tries < deposedMax; tries += 1) {
        const old = await follow(harness);
        const term = await harness.letLead();
        await old.send(old.lastIndex);
        await harness.time.wait(2 * harness.heartbeatMs);
        const call = await harness.peers.hear('what it does next', ({ type }) => type !== 'ReadIndex');
        if (isAppend(call) && call.term === term) return;
      }
      throw new RuleBreach(
        'heartbeats in its own term',
        'n1 leads no more each time that a leader of an earlier term calls',
      );
    },
  },
  'higher-term-ends-leadership': {
    rule: 'steps-down',
    says: 'A leader that hears of a higher term leads no more.',
    reports: ['uwplse/verdi-raft#29, 2016'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      const higher = harness.peers.newTerm();
      for (const peer of harness.peers.voters) harness.peers.follower(peer).enter(higher, 'n2');
      await harness.peers.hear(`n1 sends a heartbeat, which is answered with term ${higher}`, isAppend);
      const [waitMs] = harness.settings.electionMs;
      await harness.time.wait(waitMs);
      await must.notLead(harness, term, `since it was told of term ${higher} ${waitMs} ms ago`);
    },
  },
  'followers-told-of-commits': {
    rule: 'tells-commits',
    says: 'A leader tells its followers what is committed.',
    async ask(harness) {
      await harness.letLeadAndCommit();
      await harness.commit('x', 'one');
      const { index } = harness.peers.latestLog.last;
      await must.happen(
        harness,
        `a leaderCommit of ${index}, since the write is committed`,
        (call) => isAppend(call) && call.leaderCommit >= index,
      );
    },
  },
  'late-commit-is-applied': {
    rule: 'applied-in-order',
    source: 'Raft §5.3',
    says: 'A write is applied when it is committed, also if its client has long given up.',
    reports: ['ArcadeData/arcadedb#4790, 2026'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit('x', 'one');
      const { fate } = harness.peers;
      harness.peers.fate = onlyAppendsTo();
      const late = harness.client.write('x', 'two');
      await harness.time.wait(patienceOfClientsMs);
      harness.peers.fate = fate;
      await harness.commit('y', 'one');
      const { type } = await late;
      // A leader that nobody acknowledged anything may have been replaced, and the write with it.
      if (type === 'fail' || harness.peers.latestLog.last.term !== term)
        throw noEvidence('n1 lost its leadership, or rejected the write, before it could be committed');
      await must.hold(harness, 'x', 'two', 'which is committed, late as it was');
    },
  },
  'writes-need-no-heartbeat': {
    rule: 'commits-what-quorum-holds',
    says: 'A write is sent and committed at once, and waits for no heartbeat.',
    isAdvice: true,
    async ask(harness) {
      await harness.letLeadAndCommit();
      let waited = 0;
      for (let written = 0; written < writesInTurn; written += 1) {
        const beganMs = harness.time.nowMs;
        await harness.commit('x', 'one');
        const heartbeats = (harness.time.nowMs - beganMs) / harness.heartbeatMs;
        // A slow disk or a busy machine takes another time for each.
        if (heartbeats > 0.8 && heartbeats < 1.3) waited += 1;
      }
      if (waited > 0.8 * writesInTurn)
        throw new RuleBreach(
          'an answer as soon as a majority has the entry',
          `n1 takes ${harness.heartbeatMs} ms for each write, the time between two heartbeats`,
        );
    },
  },
  'laggard-caught-up-at-once': {
    rule: 'goes-back-to-agreement',
    says: 'A follower that lacks many entries gets them at once, and not one with each heartbeat.',
    isAdvice: true,
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = lostTo('n5');
      for (let written = 0; written < entriesBehind; written += 1) await harness.commit('x', 'one');
      harness.peers.fate = allDelivered;
      const { index } = harness.peers.latestLog.last;
      const [beganMs, since] = [harness.time.nowMs, harness.peers.heard.length];
      await harness.time.until('n5 has the log', () => harness.peers.has('n5', index));
      const heartbeats = Math.round((harness.time.nowMs - beganMs) / harness.heartbeatMs);
      // Late answers take time as well, and then the node sends much at once.
      const portions = new Set(
        harness.peers.heard
          .slice(since)
          .flatMap(({ to, call }) => (to === 'n5' && isAppend(call) ? endOf(call) : [])),
      );
      if (Math.min(heartbeats, portions.size) <= entriesBehind / 2) return;
      if (harness.time.wasBusy) throw noEvidence('n5 caught up slowly, but the machine was overloaded');
      throw new RuleBreach(
        `the ${entriesBehind} entries that n5 lacks, as fast as it takes them`,
        `n1 needs the time of ${heartbeats} heartbeats for them`,
      );
    },
  },
  'minority-does-not-matter': {
    rule: 'commits-what-quorum-holds',
    says: 'A write is committed although a minority of the nodes is silent.',
    reports: ['ben-ng/gaggle#15, 2017'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = lostTo('n4', 'n5');
      await must.serve(harness, 'since three of five nodes answer');
    },
  },
  'peers-dialled-again': {
    rule: 'dials-again',
    says: 'A peer whose connection broke is dialled again.',
    reports: ['ArcadeData/arcadedb#5346, 2026'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      for (const peer of harness.peers.voters) harness.peers.hangUp(peer);
      await must.happen(harness, 'another connection to n2', (_, to) => to === 'n2');
    },
  },
  'leader-without-majority-steps-down': {
    rule: 'leader-has-quorum',
    says: 'A leader that no majority answers leads no more.',
    reports: ['moby/swarmkit#1341, 2016', 'databendlabs/openraft#2080, 2026'],
    isAdvice: true,
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      harness.peers.fate = allLost;
      await harness.time.wait(stepDownElections * harness.settings.electionMs[1]);
      await must.notLead(harness, term, 'since nobody has answered for long');
    },
  },
  'deposed-leader-appends-nothing': {
    rule: 'log-matching',
    source: 'Raft §5.1, §5.3',
    says: 'A leader that has heard the leader of a later term appends nothing more.',
    reports: ['camunda/camunda#5360, 2020', 'nats-io/nats-server#7297, 2025', 'hashicorp/raft#695, 2026'],
    async ask(harness) {
      for (let tries = 0; tries < lateWritesMax; tries += 1) {
        const term = await harness.letLeadAndCommit('x', 'one');
        // A node that answers too early fails elsewhere: here the others are to have the write.
        await waitForHeartbeats(harness, term);
        const { fate } = harness.peers;
        // No answer tells n1 that it leads no more: only the heartbeats of n2 do.
        harness.peers.fate = allLost;
        const next = harness.lead('n2', harness.peers.latestLog);
        // Its answer shows that the node has heard n2. A wrong one may keep silent.
        await harness.time.within(next.send(0, 0, 0, true), harness.heartbeatMs);
        const late = harness.client.write('x', 'two');
        await harness.time.wait(2 * harness.heartbeatMs);
        harness.peers.fate = fate;
        await next.write('y', 'three').commit();
        await late;
        await harness.letLeadAndCommit('z', 'one');
        await must.hold(harness, 'y', 'three', 'which n2 wrote and committed');
        await must.hold(harness, 'x', 'one', 'since n2 led when "two" came');
      }
    },
  },
};
