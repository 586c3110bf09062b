/**
 * Generates random step sequences for fuzzing. A sequence is built from short groups of related steps
 * (`Move`). The fake peers always follow the protocol, so a correct node passes every sequence.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { Feature } from '../../formats/history/features.ts';
import { missingFeature, needsPowerCuts, type Receivers, type Step, type StepOf } from '../steps/steps.ts';

const peers = ['n2', 'n3', 'n4', 'n5'];
const moves = 12;
const manyWrites = 9;

type Move = (random: Random) => readonly Step[];

const election: Move = (random) => [{ do: 'elect', by: some(random, [2, 2, 3, 4]) }];
const append: Move = (random) => [
  { do: 'append', writes: random.pick([1, 1, 2, 3, manyWrites]), peers: holders(random) },
];
const healing: Move = (random) => [{ do: 'connect', to: peers, ...maybe(random, { open: true }) }];
/** Partitions the node from the majority, which elects a new leader and commits writes. */
const cutOff: Move = (random) => [
  { do: 'connect', to: some(random, [0, 0, 1]), ...maybe(random, { beats: some(random, [1, 2]) }) },
  { do: 'lead', peer: random.pick(peers) },
  { do: 'append', writes: random.int(1, 3), peers: random.pick(['all', 'most']) },
];
const restart: Move = (random) => [{ do: 'restart', ...maybe(random, { power: true }) }];
const voteRequest: Move = (random) => [{ do: 'ask', peer: random.pick(peers) }];
const write: Move = (random) => [
  {
    do: 'write',
    key: random.pick(['x', 'y']),
    ...maybe(random, { open: true }),
    ...(random.chance(1 / 5) && { large: true }),
  },
];
const read: Move = (random) => [
  { do: random.pick(['read', 'read', 'swap']), key: 'x', ...maybe(random, { open: true }) },
];
const sleep: Move = (random) => [
  { do: 'sleep' },
  { do: 'lead', peer: random.pick(peers) },
  { do: 'append', writes: 1, peers: 'all' },
  { do: 'read', key: 'x', open: true },
];

/**
 * The groups of steps to pick from while the node is leader. Listing a group repeatedly makes it more likely.
 */
const asLeader: readonly Move[] = [
  ...[write, write, write, write, read, read, healing, healing, cutOff, cutOff],
  ...[restart, voteRequest, sleep],
  (random) => [
    {
      do: 'connect',
      to: some(random, [1, 1, 2, 2, 3]),
      ...maybe(random, { open: true }),
      ...maybe(random, { beats: peers }),
    },
    { do: 'write', key: 'x', ...maybe(random, { open: true }) },
  ],
  (random) => [
    { do: 'connect', to: peers, late: some(random, [1, 2, 3]) },
    { do: 'write', key: 'x', open: true },
  ],
  (random) => [
    { do: 'write', key: 'x', client: 2 },
    { do: 'write', key: 'x' },
    { do: 'retry', back: random.pick([0, 1]), ...maybe(random, { open: true }) },
  ],
  (random) => [
    { do: 'stall' },
    { do: 'write', key: 'x', open: true },
    random.chance(1 / 2) ? { do: 'works' } : { do: 'restart', power: true },
  ],
  (random) => [
    { do: 'transfer', peer: random.pick(peers), open: true, ...maybe(random, { fails: true }) },
    ...random.pick([write, read])(random),
  ],
  (random) => [{ do: 'retry', back: random.pick([0, 1]) }, ...read(random)],
  // The node learns of a new leader and then receives a write. All messages from the node are lost.
  (random) => [
    { do: 'connect', to: [], hears: peers },
    { do: 'lead', peer: random.pick(peers) },
    { do: 'write', key: 'x' },
  ],
  () => [{ do: 'snapshot' }],
  (random) => [members(random)],
  // A membership change while the node is connected to a majority, or to one voter fewer than a majority.
  (random) => [{ do: 'connect', to: some(random, [1, 2, 2, 3]) }, members(random), ...write(random)],
];

/** The groups of steps to pick from while a fake peer is leader, or while there is no leader. */
const asFollower: readonly Move[] = [
  ...[election, election, election, election, election, election, append, append, append, append],
  ...[cutOff, cutOff, healing, healing, restart, voteRequest, read],
  (random) => [
    { do: 'elect', by: some(random, [0, 1]), against: some(random, [0, 1]), late: some(random, [0, 2]) },
  ],
  // Several candidates in the same term, one of which may win.
  (random) => {
    const [one = '', other = ''] = random.sample(peers, 2);
    return [
      random.chance(1 / 2) ? { do: 'elect', by: [], against: [one] } : { do: 'ask', peer: one },
      ...(random.chance(1 / 2) ? [{ do: 'lead' as const, peer: one, term: 'same' as const }] : []),
      { do: 'ask', peer: other, term: 'same' },
    ];
  },
  (random) => [
    { do: 'ask', peer: random.pick(peers) },
    { do: 'ask', peer: random.pick(peers), term: random.pick(['same', 'old']) },
  ],
  (random) => [
    { do: 'lead', peer: random.pick(peers), ...maybe(random, { term: 'same' }) },
    ...append(random),
  ],
  (random) => [
    { do: 'stall' },
    { do: 'append', writes: 1, peers: random.pick(['one', 'all']) },
    ...(random.chance(1 / 2) ? voteRequest(random) : [{ do: 'lead' as const, peer: random.pick(peers) }]),
    random.chance(1 / 2) ? { do: 'works' } : { do: 'restart', power: true },
  ],
  () => [{ do: 'late' }],
  (random) => [
    { do: 'lead', peer: random.pick(peers) },
    ...random.pick([election, voteRequest, restart])(random),
  ],
  (random) => [{ do: 'repeat', back: random.int(0, 4), count: random.int(0, 3) }],
  () => [{ do: 'wait' }],
  () => [{ do: 'snapshot' }],
  () => [{ do: 'install' }],
  (random) => [{ ...members(random), ...maybe(random, { peers: holders(random) }) }],
  (random) => [{ ...members(random), half: true }],
];

/** @param hasPower whether this machine can inject power cuts and disk stalls */
export function generateSteps(seed: number, features: readonly Feature[], hasPower = true): readonly Step[] {
  const random = seededRandom(forkSeed(seed, 'steps'));
  const isAble = (step: Step): boolean =>
    missingFeature(step, features) === undefined && (hasPower || !needsPowerCuts([step]));
  const steps: Step[] = random.chance(1 / 5) ? [{ do: 'behind' }] : [];
  if (random.chance(1 / 2)) steps.push({ do: 'echo' });
  for (let move = 0; move < moves; move += 1)
    steps.push(...random.pick(leadsAfter(steps) ? asLeader : asFollower)(random));
  return steps.filter(isAble);
}

/** Returns whether the node, if it is correct, should be leader after these steps. */
function leadsAfter(steps: readonly Step[]): boolean {
  const last = steps.findLast(
    (step) =>
      ['elect', 'ask', 'lead', 'append', 'restart', 'transfer', 'wait'].includes(step.do) || isHalf(step),
  );
  return last?.do === 'elect' && last.by.length * 2 >= peers.length;
}

const isHalf = (step: Step): boolean => step.do === 'members' && step.half === true;

function maybe<const T extends object>(random: Random, fields: T): Partial<T> {
  return random.chance(1 / 3) ? fields : {};
}

function holders(random: Random): Receivers {
  return random.pick(['all', 'all', 'most', 'one', 'none']);
}

function some(random: Random, counts: readonly number[]): string[] {
  return random.sample(peers, random.pick(counts)).toSorted();
}

/** Usually adds or removes a single voter, and sometimes picks an arbitrary configuration. */
function members(random: Random): StepOf<'members'> {
  const all = ['n1', ...peers, 'n6'];
  const [changed] = random.sample(all, 1);
  const isNear = random.chance(2 / 3);
  const picked = all.filter((node) =>
    isNear ? (node !== 'n6') !== (node === changed) : random.chance(2 / 3),
  );
  const voters = picked.length === 0 ? ['n2'] : picked;
  const learners = all.filter((node) => !voters.includes(node) && random.chance(1 / 2));
  return { do: 'members', voters, learners };
}
