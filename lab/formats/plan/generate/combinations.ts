/** Combinations of overlapping faults. Each targets a class of bug that no single fault exposes. */
import {
  atOnce,
  changeOf,
  cuts,
  everyFollower,
  isolate,
  slow,
  type FaultTemplate,
  type Change,
  type Combination,
  type Cut,
  type TemplateStep,
  type Range,
} from './fault-template.ts';
import type { Fault } from '../plan.ts';

const combination = ({
  name,
  reports,
  ...template
}: Combination & Omit<FaultTemplate, 'lane' | 'combination'>): FaultTemplate => ({
  lane: 'hard',
  combination: { name, reports },
  ...template,
});

const withoutQuorum = (cut: Cut): Fault => ({ kind: 'partition', shape: 'no-quorum', target: 'all', cut });
const writes = (target: string, count: number): Fault => ({ kind: 'burst', target, of: 'write', count });
const stalled = (target: string): Fault => ({ kind: 'stalled-disk', target });
const powerCut = (target: string): Fault => ({ kind: 'power-cut', target });

/**
 * Extra time to reserve in the schedule for a combination that changes the membership. The change may be
 * delayed, and needs time to finish and to be reverted.
 */
const changedBackMs = 700;

const turns = 7;
const turnMs: Range = [350, 650];
/**
 * The added latency starts this long before the partition, so that the links are already slow when the
 * partition begins. The latency also ends this long after the partition.
 */
const slowedWithinMs = 400;

/**
 * Repeatedly isolates the most up-to-date minority, so that each new majority may have only one node with all
 * acknowledged entries. That node must win the election and bring the others up to date. A little latency is
 * added so that an isolated leader has entries that no other node has.
 */
export const shiftingMajorities: FaultTemplate = combination({
  name: 'shifting majorities',
  reports: ['ktoso/akka-raft#51, 2015', 'hashicorp/raft#94, 2016'],
  kinds: ['partition', 'latency'],
  nodesMin: 3,
  deposes: true,
  generate(random) {
    const anewEveryMs = random.int(...turnMs);
    const forMs = turns * anewEveryMs;
    return [
      { afterMs: 0, forMs: forMs + 2 * slowedWithinMs, fault: slow('all', random.int(5, 20), 3) },
      { afterMs: slowedWithinMs, forMs, anewEveryMs, fault: isolate('ahead', random.pick(cuts)) },
    ];
  },
});

const slowElections = 3;

/** Forces elections on links so slow that several candidates request votes in the same term. */
export const concurrentVotes: FaultTemplate = combination({
  name: 'concurrent vote requests',
  reports: ['vesoft-inc/nebula#2405, 2020', 'camunda/camunda#5356, 2020'],
  kinds: ['partition', 'latency'],
  nodesMin: 3,
  deposes: true,
  generate(random) {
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

/**
 * Slows all links and starts a membership change. During the change, a partition leaves the leader one voter
 * short of a quorum.
 */
export const changeWithoutQuorum = (change: Change, target: string, nodesMin: number): FaultTemplate =>
  combination({
    name: 'a membership change without a quorum',
    reports: ['camunda/camunda#57387, 2026'],
    beginsWithinMs: changedBackMs,
    kinds: ['membership', 'partition', 'latency'],
    nodesMin,
    deposes: true,
    generate: (random) => [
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

/**
 * Isolates a follower and removes it from the cluster. The follower is reconnected before it is added back,
 * so it runs for a while without knowing of its removal.
 */
export const removedWhileIsolated: FaultTemplate = combination({
  name: 'a node that is unaware of its removal',
  reports: ['logcabin/logcabin#56, 2014', 'hashicorp/raft#524, 2022'],
  beginsWithinMs: changedBackMs,
  kinds: ['partition', 'membership'],
  nodesMin: 3,
  deposes: false,
  generate: (random) => [
    { as: 'absent', afterMs: 0, forMs: 1_500, fault: isolate('followers:1', random.pick(cuts)) },
    { afterMs: 100, forMs: 3_200, fault: changeOf('remove', 'like:absent') },
  ],
});

/**
 * Adds a node that is unreachable. It must not count towards a quorum until the partition heals and it
 * catches up.
 */
export const unreachableNewNode: FaultTemplate = combination({
  name: 'an unreachable new node',
  reports: ['RedisLabs/redisraft#125, 2021'],
  kinds: ['membership', 'partition'],
  nodesMin: 1,
  beginsWithinMs: changedBackMs,
  deposes: false,
  generate: (random) => [
    { afterMs: 0, forMs: 1_500, fault: isolate('spare', 'black-hole') },
    { afterMs: 100, forMs: 1_400 + random.int(...atOnce), fault: changeOf('add', 'spare') },
  ],
});

const slowerBy = 3;

/**
 * Makes a deposed leader receive late responses. First the latency of the leader's links is raised gradually,
 * so that no follower times out. Then the leader's outgoing messages are dropped. The followers elect a new
 * leader while their delayed responses are still reaching the old leader.
 */
export const lateResponses: FaultTemplate = combination({
  name: 'late responses to a deposed leader',
  reports: ['etcd-io/etcd#20418, 2025'],
  kinds: ['latency', 'partition'],
  nodesMin: 3,
  deposes: true,
  generate(random) {
    const latencyMs = random.int(90, 120);
    return [
      { as: 'slow', afterMs: 0, forMs: 2_000, fault: slow('leader', latencyMs) },
      ...Array.from({ length: slowerBy - 1 }, (_, i): TemplateStep => ({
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

/**
 * Drops the leader's responses to clients and then deposes it. The clients then retry, at the next leader,
 * requests that have already been applied.
 */
export const retriesAtNextLeader: FaultTemplate = combination({
  name: 'retries at the next leader',
  reports: ['CurvineIO/curvine#676, 2026'],
  kinds: ['lost-answers', 'kill', 'partition'],
  nodesMin: 2,
  deposes: true,
  generate: (random) => [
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

/**
 * Isolates two followers and removes two others, so that no majority of the new configuration is reachable.
 */
export const changeWithoutNewMajority: FaultTemplate = combination({
  name: 'a membership change that cannot reach a majority of the new voters',
  reports: ['async-raft/async-raft#62, 2020'],
  beginsWithinMs: changedBackMs,
  kinds: ['partition', 'membership'],
  nodesMin: 5,
  deposes: false,
  generate: (random) => [
    { as: 'absent', afterMs: 0, forMs: 1_200, fault: isolate('followers:2', random.pick(cuts)) },
    { afterMs: 100, forMs: random.int(1_200, 2_000), fault: changeOf('remove', 'unlike:absent') },
  ],
});

/**
 * The delay that is added to the responses to the leader. A membership change therefore takes at least this
 * long to commit, or twice as long if it goes through a joint configuration.
 */
const lateByMs: Range = [130, 160];

/**
 * Delays responses to the leader and deposes it during a membership change, which the next leader must
 * complete.
 */
export const deposedDuringChange = (change: Change, target: string, awayMs = 900): FaultTemplate =>
  combination({
    name: 'a leader deposed during a membership change',
    reports: ['etcd-io/etcd#12136, 2020', 'cockroachdb/cockroach#105797, 2023'],
    beginsWithinMs: changedBackMs,
    kinds: ['membership', 'partition', 'latency'],
    nodesMin: 5,
    deposes: true,
    generate: (random) => [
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
 * Tests that followers persist every entry that they acknowledge. All nodes are killed, and the followers
 * restart first. The followers are killed just before the leader, so that nothing is acknowledged in between.
 */
export const everyNodeDown = (kind: 'kill' | 'power-cut'): FaultTemplate =>
  combination({
    name: 'every node down',
    reports: ['robustmq/robustmq#2039, 2026'],
    kinds: [kind],
    nodesMin: 3,
    deposes: true,
    generate: (random) => [
      { afterMs: 0, forMs: random.int(...atOnce), fault: { kind, target: everyFollower } },
      { afterMs: 2, forMs: random.int(1_500, 2_000), fault: { kind, target: 'leader' } },
    ],
  });

/**
 * Tests that followers flush entries before acknowledging them. The disks of all followers are stalled, and
 * then the power is cut. If a follower acknowledged an entry without flushing it, the entry is now lost. The
 * old leader stays down too long to send the entry again.
 */
export const unflushedEntries: FaultTemplate = combination({
  name: 'entries that no follower has flushed',
  reports: ['cloud-software-foundation/c5#263, 2014', 'yugabyte/yugabyte-db#32875, 2026'],
  kinds: ['stalled-disk', 'power-cut'],
  nodesMin: 3,
  deposes: true,
  generate(random) {
    const afterMs = random.int(250, 500);
    return [
      { afterMs: 0, forMs: 900, fault: stalled(everyFollower) },
      { afterMs, forMs: random.int(...atOnce), fault: powerCut(everyFollower) },
      { afterMs: afterMs + 2, forMs: random.int(1_500, 2_000), fault: powerCut('leader') },
    ];
  },
});

/**
 * Tests that a leader flushes an entry before counting itself as a replica:
 * 1. The leader's disk is stalled. Two followers are isolated, so that every majority includes the leader.
 * 2. Clients write for 400 ms.
 * 3. The followers that received those writes are isolated, and the leader's power is cut.
 * 4. The leader restarts, and the first two followers are reconnected.
 * If the old leader is then elected again, any entries that it committed without flushing are lost.
 */
export const unflushedLeader: FaultTemplate = combination({
  name: 'entries that the leader has not flushed',
  reports: ['etcd-io/etcd#14370, 2022'],
  kinds: ['stalled-disk', 'power-cut', 'partition'],
  nodesMin: 5,
  deposes: true,
  generate: (random) => [
    { as: 'away', afterMs: 0, forMs: 700, fault: isolate('followers:2', random.pick(cuts)) },
    { as: 'first', afterMs: 50, forMs: 1_000, fault: stalled('leader') },
    { afterMs: 450, forMs: random.int(1_200, 1_600), fault: isolate('unlike:away', 'black-hole') },
    { afterMs: 470, forMs: 150, fault: powerCut('like:first') },
  ],
});

/**
 * Tests that nodes flush a vote before granting it. An election is forced while the disks of all followers
 * are stalled, and then the power is cut. A node that voted without flushing forgets its vote, and can help
 * elect a second leader in the same term. The power cut comes after 650 ms, which gives a faulty cluster two
 * election timeouts of 300 ms to elect the first leader.
 */
export const unflushedVotes: FaultTemplate = combination({
  name: 'unflushed votes',
  reports: ['vesoft-inc/nebula#3415, 2021', 'robustmq/robustmq#2039, 2026'],
  kinds: ['stalled-disk', 'power-cut', 'partition'],
  nodesMin: 3,
  deposes: true,
  generate: (random) => [
    { afterMs: 0, forMs: 700, fault: isolate('leader', random.pick(cuts)) },
    { afterMs: 5, forMs: 1_400, fault: stalled(everyFollower) },
    { as: 'new', afterMs: 650, forMs: 1_400, fault: isolate('leader', 'black-hole') },
    { afterMs: 655, forMs: 100, fault: powerCut('unlike:new') },
  ],
});

/**
 * Cuts the power while the nodes write snapshots and compact their logs. A second power cut follows just
 * after the restart, while the nodes are overwriting the files that the first one left behind.
 */
export const unflushedSnapshots: FaultTemplate = combination({
  name: 'power cuts during snapshots',
  reports: ['RedisLabs/redisraft#127, 2021', 'CurvineIO/curvine#1551, 2026'],
  kinds: ['power-cut', 'snapshot'],
  nodesMin: 1,
  deposes: true,
  generate: (random) => [
    { afterMs: 0, forMs: 50, fault: { kind: 'snapshot', target: 'all' } },
    { afterMs: random.int(1, 6), forMs: 100, fault: powerCut('all') },
    { afterMs: random.int(500, 800), forMs: 100, fault: powerCut('all') },
  ],
});

/**
 * Lets a leader without a quorum append many entries, while its successor gets few writes. After the
 * partition is healed, the old leader has the longer log, which must be truncated and repaired entry by
 * entry.
 */
export const longTail: FaultTemplate = combination({
  name: 'a long tail of uncommitted entries',
  reports: ['etcd-io/etcd#1366, 2014', 'matrixarkai/TemporalStore#114, 2026'],
  kinds: ['partition', 'rest', 'burst'],
  nodesMin: 3,
  deposes: true,
  generate: (random) => [
    { as: 'old', afterMs: 0, forMs: 800, fault: withoutQuorum(random.pick(cuts)) },
    { afterMs: 2, forMs: 1_000, fault: { kind: 'rest', target: 'all' } },
    { afterMs: 10, forMs: 100, fault: writes('like:old', random.int(20, 60)) },
    { afterMs: 600, forMs: 100, fault: writes('leader', random.int(1, 40)) },
    { afterMs: random.int(830, 1_000), forMs: 700, fault: isolate('leader', random.pick(cuts)) },
  ],
});
