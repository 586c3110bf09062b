/** Combinations: several faults that meet, each made for a kind of mistake that no single fault shows. */
import {
  atOnce,
  changeOf,
  cuts,
  everyFollower,
  isolate,
  slow,
  type Card,
  type Change,
  type Combination,
  type Cut,
  type Move,
  type Range,
} from './card.ts';
import type { Fault } from './plan.ts';

const combination = ({ name, reports, ...card }: Combination & Omit<Card, 'lane' | 'combination'>): Card => ({
  lane: 'hard',
  combination: { name, reports },
  ...card,
});

const withoutQuorum = (cut: Cut): Fault => ({ kind: 'partition', shape: 'no-quorum', target: 'all', cut });
const writes = (target: string, count: number): Fault => ({ kind: 'burst', target, of: 'write', count });
const stalled = (target: string): Fault => ({ kind: 'stalled-disk', target });
const powerCut = (target: string): Fault => ({ kind: 'power-cut', target });

/** A change that was delayed, and the way back, are over this long after a combination. */
const changedBackMs = 700;

const turns = 7;
const turnMs: Range = [350, 650];
/** A link is slowed before it is cut, and heals in the other order. */
const slowedWithinMs = 400;

/**
 * One bare majority after another: those that know most are cut off, and of what was acknowledged each new
 * majority has one witness. It must be elected, and the others must learn everything from it. The links are a
 * little slow, so that a leader that is cut off has written what no other node knows.
 */
export const shiftingMajorities: Card = combination({
  name: 'shifting majorities',
  reports: ['ktoso/akka-raft#51, 2015', 'hashicorp/raft#94, 2016'],
  kinds: ['partition', 'latency'],
  nodesMin: 3,
  deposes: true,
  deal(random) {
    const anewEveryMs = random.int(...turnMs);
    const forMs = turns * anewEveryMs;
    return [
      { afterMs: 0, forMs: forMs + 2 * slowedWithinMs, fault: slow('all', random.int(5, 20), 3) },
      { afterMs: slowedWithinMs, forMs, anewEveryMs, fault: isolate('ahead', random.pick(cuts)) },
    ];
  },
});

const slowElections = 3;

/** Elections on links so slow that votes cross each other: several nodes ask for them in one term. */
export const crossingVotes: Card = combination({
  name: 'votes that cross each other',
  reports: ['vesoft-inc/nebula#2405, 2020', 'camunda/camunda#5356, 2020'],
  kinds: ['partition', 'latency'],
  nodesMin: 3,
  deposes: true,
  deal(random) {
    const everyMs = random.int(900, 1_200);
    const slowed = slow('all', random.int(40, 100), random.int(10, 50));
    return [
      { afterMs: 0, forMs: 300 + slowElections * everyMs, fault: slowed },
      ...Array.from({ length: slowElections }, (_, i) => ({
        afterMs: 300 + i * everyMs,
        forMs: random.int(400, 700),
        fault: isolate('leader', random.pick(cuts)),
      })),
    ];
  },
});

/** A change of the configuration on slow links, and in the midst of it a leader with one voter too few. */
export const changeWithoutQuorum = (change: Change, target: string, nodesMin: number): Card =>
  combination({
    name: 'a change without a quorum',
    reports: ['camunda/camunda#57387, 2026'],
    beginsWithinMs: changedBackMs,
    kinds: ['membership', 'partition', 'latency'],
    nodesMin,
    deposes: true,
    deal: (random) => [
      { afterMs: 0, forMs: 2_500, fault: slow('all', random.int(20, 45), 5) },
      { afterMs: slowedWithinMs, forMs: random.int(500, 1_500), fault: changeOf(change, target) },
      {
        afterMs: 100 + slowedWithinMs,
        when: { condition: 'change', withinMs: 1_000 },
        forMs: random.int(700, 1_200),
        fault: withoutQuorum(random.pick(cuts)),
      },
    ],
  });

/** A follower is removed while it cannot hear of it, and comes back before it is added again. */
export const removedUnheard: Card = combination({
  name: 'a node that does not hear of its removal',
  reports: ['logcabin/logcabin#56, 2014', 'hashicorp/raft#524, 2022'],
  beginsWithinMs: changedBackMs,
  kinds: ['partition', 'membership'],
  nodesMin: 3,
  deposes: false,
  deal: (random) => [
    { as: 'absent', afterMs: 0, forMs: 1_500, fault: isolate('followers:1', random.pick(cuts)) },
    { afterMs: 100, forMs: 3_200, fault: changeOf('remove', 'like:absent') },
  ],
});

/**
 * A newcomer that nobody can reach when it is asked for: it must not count before it has caught up, which it
 * can once the cut is lifted.
 */
export const newcomerOutOfReach: Card = combination({
  name: 'a newcomer out of reach',
  reports: ['RedisLabs/redisraft#125, 2021'],
  kinds: ['membership', 'partition'],
  nodesMin: 1,
  beginsWithinMs: changedBackMs,
  deposes: false,
  deal: (random) => [
    { afterMs: 0, forMs: 1_500, fault: isolate('spare', 'black-hole') },
    { afterMs: 100, forMs: 1_400 + random.int(...atOnce), fault: changeOf('add', 'spare') },
  ],
});

const slowerBy = 3;

/**
 * A leader becomes slow, step by step, so that no follower takes it for dead. Then its followers hear no more
 * of it and elect another, while their old answers still reach it.
 */
export const lateAnswers: Card = combination({
  name: 'late answers to a deposed leader',
  reports: ['etcd-io/etcd#20418, 2025'],
  kinds: ['latency', 'partition'],
  nodesMin: 3,
  deposes: true,
  deal(random) {
    const latencyMs = random.int(90, 120);
    return [
      { as: 'slow', afterMs: 0, forMs: 2_000, fault: slow('leader', latencyMs) },
      ...Array.from({ length: slowerBy - 1 }, (_, i): Move => ({
        afterMs: (i + 1) * 250,
        forMs: 2_000 - (i + 1) * 250,
        fault: slow('like:slow', latencyMs),
      })),
      {
        afterMs: slowerBy * 250,
        forMs: 1_100,
        fault: {
          kind: 'partition',
          shape: 'one-way',
          direction: 'outbound',
          target: 'like:slow',
          cut: 'black-hole',
        },
      },
    ];
  },
});

/** Answers are lost, and at once the leader with them: the next one is asked for what was done already. */
export const retriesElsewhere: Card = combination({
  name: 'requests that come again to the next leader',
  reports: ['CurvineIO/curvine#676, 2026'],
  kinds: ['lost-answers', 'kill', 'partition'],
  nodesMin: 2,
  deposes: true,
  deal: (random) => [
    {
      as: 'mute',
      afterMs: 0,
      forMs: 700,
      fault: { kind: 'lost-answers', target: 'leader', cut: random.pick(['black-hole', 'close']) },
    },
    {
      afterMs: random.int(250, 450),
      forMs: random.int(400, 900),
      fault: random.chance(1 / 2) ? isolate('like:mute', 'close') : { kind: 'kill', target: 'like:mute' },
    },
  ],
});

/** Two followers are away while two others are to leave: no majority of those that stay can agree. */
export const changeAlone: Card = combination({
  name: 'a change that no majority of the new voters hears',
  reports: ['async-raft/async-raft#62, 2020'],
  beginsWithinMs: changedBackMs,
  kinds: ['partition', 'membership'],
  nodesMin: 5,
  deposes: false,
  deal: (random) => [
    { as: 'absent', afterMs: 0, forMs: 1_200, fault: isolate('followers:2', random.pick(cuts)) },
    { afterMs: 100, forMs: random.int(1_200, 2_000), fault: changeOf('remove', 'unlike:absent') },
  ],
});

/** A change is under way for as long as an answer takes to the leader: twice that, if it is a joint one. */
const lateByMs: Range = [130, 160];

/** The leader hears the others late, and loses its place in the midst of a change that another has to end. */
export const changeDeposed = (change: Change, target: string, awayMs = 900): Card =>
  combination({
    name: 'a leader deposed in the midst of a change',
    reports: ['etcd-io/etcd#12136, 2020', 'cockroachdb/cockroach#105797, 2023'],
    beginsWithinMs: changedBackMs,
    kinds: ['membership', 'partition', 'latency'],
    nodesMin: 5,
    deposes: true,
    deal: (random) => [
      {
        afterMs: 0,
        forMs: 1_500,
        fault: {
          kind: 'latency',
          target: 'leader',
          direction: 'inbound',
          latencyMs: random.int(...lateByMs),
          jitterMs: 0,
        },
      },
      { afterMs: 300, forMs: awayMs, fault: changeOf(change, target) },
      {
        afterMs: 300 + random.int(2, 200),
        when: { condition: 'change', withinMs: 1_000 },
        forMs: awayMs,
        fault: isolate('leader', random.pick(cuts)),
      },
    ],
  });

/**
 * All nodes end at once, and the leader stays away: entries that the others acknowledged must be on their
 * disks. The others end first, so that nothing is acknowledged between the two.
 */
export const everyNodeDown = (kind: 'kill' | 'power-cut'): Card =>
  combination({
    name: 'every node down',
    reports: ['robustmq/robustmq#2039, 2026'],
    kinds: [kind],
    nodesMin: 3,
    deposes: true,
    deal: (random) => [
      { afterMs: 0, forMs: random.int(...atOnce), fault: { kind, target: everyFollower } },
      { afterMs: 2, forMs: random.int(1_500, 2_000), fault: { kind, target: 'leader' } },
    ],
  });

/**
 * No follower's disk takes anything, so none may acknowledge an entry. If one does all the same, it loses the
 * entry with its power, and then the leader stays away as well.
 */
export const unflushedEntries: Card = combination({
  name: 'entries on no follower’s disk',
  reports: ['cloud-software-foundation/c5#263, 2014', 'yugabyte/yugabyte-db#32875, 2026'],
  kinds: ['stalled-disk', 'power-cut'],
  nodesMin: 3,
  deposes: true,
  deal(random) {
    const afterMs = random.int(250, 500);
    return [
      { afterMs: 0, forMs: 900, fault: stalled(everyFollower) },
      { afterMs, forMs: random.int(...atOnce), fault: powerCut(everyFollower) },
      { afterMs: afterMs + 2, forMs: random.int(1_500, 2_000), fault: powerCut('leader') },
    ];
  },
});

/**
 * The leader's disk takes nothing, and it has just as many followers as need it for a majority. An entry that it
 * counts on its own disk is gone with its power, and the followers that hold the entry stay away while the
 * others elect the leader again. Clients have 400 ms to write; the cut is in force before the leader ends.
 */
export const unflushedLeader: Card = combination({
  name: 'entries that are not on the leader’s disk',
  reports: ['etcd-io/etcd#14370, 2022'],
  kinds: ['stalled-disk', 'power-cut', 'partition'],
  nodesMin: 5,
  deposes: true,
  deal: (random) => [
    { as: 'away', afterMs: 0, forMs: 700, fault: isolate('followers:2', random.pick(cuts)) },
    { as: 'first', afterMs: 50, forMs: 1_000, fault: stalled('leader') },
    { afterMs: 450, forMs: random.int(1_200, 1_600), fault: isolate('unlike:away', 'black-hole') },
    { afterMs: 470, forMs: 150, fault: powerCut('like:first') },
  ],
});

/**
 * An election while no voter's disk takes anything: none may give its vote. Those who did forget it with their
 * power, and elect another in the same term. By 650 ms, two election time-outs of 300 ms have passed, and a node
 * leads by votes that are on no disk.
 */
export const unflushedVotes: Card = combination({
  name: 'votes on no disk',
  reports: ['vesoft-inc/nebula#3415, 2021', 'robustmq/robustmq#2039, 2026'],
  kinds: ['stalled-disk', 'power-cut', 'partition'],
  nodesMin: 3,
  deposes: true,
  deal: (random) => [
    { afterMs: 0, forMs: 700, fault: isolate('leader', random.pick(cuts)) },
    { afterMs: 5, forMs: 1_400, fault: stalled(everyFollower) },
    { as: 'new', afterMs: 650, forMs: 1_400, fault: isolate('leader', 'black-hole') },
    { afterMs: 655, forMs: 100, fault: powerCut('unlike:new') },
  ],
});

/**
 * Nodes lose their power while they write snapshots and cut their logs off before them, and once more when
 * they have hardly begun to write over what the first cut left.
 */
export const unflushedSnapshots: Card = combination({
  name: 'power cuts in the midst of snapshots',
  reports: ['RedisLabs/redisraft#127, 2021', 'CurvineIO/curvine#1551, 2026'],
  kinds: ['power-cut', 'snapshot'],
  nodesMin: 1,
  deposes: true,
  deal: (random) => [
    { afterMs: 0, forMs: 50, fault: { kind: 'snapshot', target: 'all' } },
    { afterMs: random.int(1, 6), forMs: 100, fault: powerCut('all') },
    { afterMs: random.int(500, 800), forMs: 100, fault: powerCut('all') },
  ],
});

/**
 * A leader without a majority goes on writing, while nobody writes to its successor: when they meet, its log
 * is the longer one, and has to be cut and mended, entry by entry.
 */
export const longTail: Card = combination({
  name: 'a long tail of entries that were never committed',
  reports: ['etcd-io/etcd#1366, 2014', 'matrixarkai/TemporalStore#114, 2026'],
  kinds: ['partition', 'rest', 'burst'],
  nodesMin: 3,
  deposes: true,
  deal: (random) => [
    { as: 'old', afterMs: 0, forMs: 800, fault: withoutQuorum(random.pick(cuts)) },
    { afterMs: 2, forMs: 1_000, fault: { kind: 'rest', target: 'all' } },
    { afterMs: 10, forMs: 100, fault: writes('like:old', random.int(20, 60)) },
    { afterMs: 600, forMs: 100, fault: writes('leader', random.int(1, 40)) },
    { afterMs: random.int(830, 1_000), forMs: 700, fault: isolate('leader', random.pick(cuts)) },
  ],
});
