/** The fault templates from which random plans are generated. */
import type { Random } from '@raft-lab/workloads';
import { faultTraits, type Fault, type FaultKind } from '../plan.ts';
import {
  changeWithoutNewMajority,
  changeWithoutQuorum,
  concurrentVotes,
  deposedDuringChange,
  everyNodeDown,
  lateResponses,
  longTail,
  removedWhileIsolated,
  retriesAtNextLeader,
  shiftingMajorities,
  unflushedEntries,
  unflushedLeader,
  unflushedSnapshots,
  unflushedVotes,
  unreachableNewNode,
} from './combinations.ts';
import {
  atOnce,
  changeOf,
  cuts,
  isolate,
  slow,
  type Change,
  type Cut,
  type FaultTemplate,
  type Range,
  type TemplateStep,
} from './fault-template.ts';

const bytesLost: readonly Cut[] = ['black-hole', 'hold'];

/**
 * A fault duration that exceeds the clients' short timeout, so that some operations start and end while the
 * fault is active.
 */
const longerThanRequest: Range = [800, 1_600];
const brief: Range = [500, 1_200];
const aWhile: Range = [1_000, 2_500];
/** A fault duration that gives the other nodes enough time to compact their logs. */
const untilCompacted: Range = [2_500, 3_000];

function single(
  kind: FaultKind,
  nodesMin: number,
  forMs: Range,
  generateFault: (random: Random) => Fault,
  deposes = false,
): FaultTemplate {
  const generate = (random: Random): TemplateStep[] => [
    { afterMs: 0, forMs: random.int(...forMs), fault: generateFault(random) },
  ];
  return { lane: 'hard', kinds: [kind], nodesMin, deposes, generate };
}

const isolateLeader = (cut: Cut): FaultTemplate =>
  single('partition', 2, longerThanRequest, () => isolate('leader', cut), true);

const shaped = (
  shape: 'halves' | 'bridge' | 'majorities-ring' | 'no-quorum',
  nodesMin: number,
): FaultTemplate =>
  single('partition', nodesMin, brief, (random) => ({
    kind: 'partition',
    shape,
    target: 'all',
    cut: random.pick(cuts),
  }));

const oneWay = (direction: 'inbound' | 'outbound'): FaultTemplate =>
  single('partition', 2, brief, (random) => {
    const cut = random.pick(bytesLost);
    return { kind: 'partition', shape: 'one-way', target: 'leader', cut, direction };
  });

const killed = (target: string, nodesMin: number, forMs: Range, deposes: boolean): FaultTemplate =>
  single('kill', nodesMin, forMs, () => ({ kind: 'kill', target }), deposes);

const paused = (target: string, nodesMin: number, deposes: boolean): FaultTemplate =>
  single('pause', nodesMin, longerThanRequest, () => ({ kind: 'pause', target }), deposes);

const changed = (change: Change, target: string, nodesMin: number, beginsWithinMs = 500): FaultTemplate => ({
  ...single('membership', nodesMin, aWhile, () => changeOf(change, target)),
  lane: 'membership',
  beginsWithinMs,
});

function soft(kind: FaultKind, nodesMin: number, generateFault: (random: Random) => Fault): FaultTemplate {
  // Snapshots, transfers and bursts are one-off requests. There is nothing to heal afterwards, so their plan
  // steps are short.
  const forMs = faultTraits[kind].ending === 'instant' ? atOnce : brief;
  return { ...single(kind, nodesMin, forMs, generateFault), lane: 'soft' };
}

const someNode = (random: Random): string => random.pick(['leader', 'followers:1', 'voters:1']);

const lost = (kind: 'lost-answers' | 'lost-requests', generateFault = someNode): FaultTemplate =>
  soft(kind, 1, (random) => ({ kind, target: generateFault(random), cut: random.pick(cuts) }));

/**
 * A long run ends by isolating the leader for this long, if possible during a membership change. The duration
 * exceeds the time limit for recovery. A shorter isolation would not show whether the next leader completes
 * the change.
 */
const longCutMs = 6_500;
const longIsolation = single(
  'partition',
  3,
  [longCutMs, longCutMs],
  (random) => isolate('leader', random.pick(cuts)),
  true,
);
export const longCuts: readonly FaultTemplate[] = [
  deposedDuringChange('demote', 'followers:2', longCutMs),
  longIsolation,
];

const removedLeader: FaultTemplate = {
  ...changed('remove', 'leader', 3),
  lane: 'hard',
  deposes: true,
};

const killInRound = (target: string, afterMs: number, forMs: number): TemplateStep => ({
  fault: { kind: 'kill', target },
  next: [],
  round: 'staggered-kills',
  afterMs,
  forMs,
});

/** A follower is killed before a write, and the others after it. It restarts first, and must not be elected (Raft §5.4.1). */
export const staggeredKills: FaultTemplate = {
  lane: 'hard',
  kinds: ['kill'],
  nodesMin: 3,
  deposes: true,
  generate: () => [
    { as: 'short', ...killInRound('followers:1', 0, 700), next: [{ until: 'write', ms: 300 }] },
    killInRound('leader', 300, 2_400),
    {
      as: 'rest',
      ...killInRound('all', 300, 800),
      next: [{ ends: ['short'] }, { ends: ['rest'] }, { ms: 1_600 }],
    },
  ],
  combination: { name: 'staggered kills', reports: ['jgroups-extras/jgroups-raft#251, 2024'] },
  gapMs: 400,
};

/**
 * All fault templates, in order of priority. A plan that is too short for all of them gets the first ones.
 */
export const faultTemplates: readonly FaultTemplate[] = [
  shiftingMajorities,
  killed('all', 1, atOnce, true),
  unflushedEntries,
  unreachableNewNode,
  unflushedVotes,
  concurrentVotes,
  unflushedLeader,
  changeWithoutNewMajority,
  unflushedSnapshots,
  changeWithoutQuorum('demote', 'followers:2', 5),
  isolateLeader('black-hole'),
  paused('leader', 2, true),
  single(
    'failing-disk',
    1,
    brief,
    (random) => ({ kind: 'failing-disk', target: 'all', how: random.pick(['full', 'read-only']) }),
    true,
  ),
  removedLeader,
  single('fall-behind', 3, untilCompacted, (random) => ({
    kind: 'fall-behind',
    target: 'followers:1',
    cut: random.pick(cuts),
  })),
  isolateLeader('hold'),
  longTail,
  killed('leader', 2, brief, true),
  isolateLeader('close'),
  shiftingMajorities,
  unflushedSnapshots,
  unflushedEntries,
  unflushedLeader,
  unflushedVotes,
  retriesAtNextLeader,
  changeWithoutQuorum('demote', 'voters:1', 3),
  deposedDuringChange('remove', 'voters:2'),
  shaped('halves', 2),
  lateResponses,
  oneWay('inbound'),
  oneWay('outbound'),
  removedWhileIsolated,
  everyNodeDown('kill'),
  everyNodeDown('power-cut'),
  single('power-cut', 1, atOnce, () => ({ kind: 'power-cut', target: 'all' }), true),
  killed('minority', 3, brief, false),
  shaped('no-quorum', 3),
  shaped('bridge', 5),
  shaped('majorities-ring', 5),
  paused('followers:1', 3, false),
  staggeredKills,

  lost('lost-answers'),
  lost('lost-requests'),
  soft('transfer', 2, (random) => ({ kind: 'transfer', target: random.pick(['followers:1', 'behind']) })),
  soft('reset', 2, (random) => ({ kind: 'reset', target: someNode(random), afterMs: random.int(0, 300) })),
  soft('bandwidth', 2, (random) => ({
    kind: 'bandwidth',
    target: someNode(random),
    kilobytesPerSecond: random.int(20, 200),
  })),
  soft('slicer', 2, (random) => {
    const averageBytes = random.int(16, 256);
    return {
      kind: 'slicer',
      target: someNode(random),
      averageBytes,
      variationBytes: averageBytes >> 1,
      delayUs: random.int(0, 500),
    };
  }),
  soft('latency', 2, (random) =>
    slow(random.pick(['all', 'leader', 'followers:1']), random.int(5, 60), random.int(0, 20)),
  ),
  soft('burst', 1, () => ({ kind: 'burst', target: 'all', of: 'read', count: 10 })),
  lost('lost-answers', () => 'leader'),
  soft('snapshot', 1, (random) => ({ kind: 'snapshot', target: random.pick(['all', 'leader', 'voters:1']) })),
  soft('stalled-disk', 1, (random) => ({ kind: 'stalled-disk', target: someNode(random) })),
  soft('rest', 1, (random) => ({ kind: 'rest', target: someNode(random) })),

  changed('add', 'spare', 1, 4_000),
  changed('remove', 'followers:1', 3),
  changed('demote', 'voters:1', 3),
  changed('replace', 'followers:1', 2, 2_000),
  changed('remove', 'voters:2', 5),
];

/**
 * The last membership change of a long run. A spare node permanently replaces a voter, so that the reads at
 * the end of the run also test a node that joined later.
 */
export const lastChange: FaultTemplate = {
  ...changed('replace', 'followers:1', 2, 2_000),
  generate: (random) => [
    {
      afterMs: 0,
      forMs: random.int(...aWhile),
      fault: { ...changeOf('replace', random.pick(['leader', 'followers:1'])), stays: true },
    },
  ],
};
