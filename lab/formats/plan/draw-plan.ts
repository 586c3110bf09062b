import { seededRandom } from '@raft-lab/workloads';
import { namesMax, type Card, type Move } from './card.ts';
import { cards } from './cards.ts';
import { dealCards, type DealtCard } from './deal-cards.ts';
import { changesOf } from './needs-of-fault.ts';
import type { CoverageNeed, Fault, FaultKind, Plan, Step } from './plan.ts';

export { movedTo } from './deal-cards.ts';

/** The options of a drawn plan. Everything else follows from the seed. */
export interface PlanOptions {
  readonly seed: number;
  /** The number of voters in the beginning. Plans that change the configuration have a spare beside them. */
  readonly nodes: number;
  readonly durationMs: number;
  readonly kinds: readonly FaultKind[];
  readonly rate: number;
  readonly concurrency?: number;
  readonly keys?: number;
  /** The nodes' times in the place of Raft's own suggestion. Faults last as much longer as elections do. */
  readonly times?: Times | undefined;
  /** Whether the nodes can change several voters at once. Default true. */
  readonly changesJointly?: boolean;
  /**
   * The coverage demands these kinds even if the schedule has no room for them, so that such a run cannot pass. Default: with
   * the default election timeout none, with another one all of `kinds` that the cluster allows.
   */
  readonly requiredKinds?: readonly FaultKind[];
}

export type Times = Pick<Plan, 'heartbeatMs' | 'electionMs'>;

/** Raft's own suggestion (Raft §9.3), and a heartbeat a third of the shortest timeout. */
const usualTimes: Times = { heartbeatMs: 50, electionMs: [150, 300] };
const requestTimeoutMs = 2_000;
const recoverWithinMs = 5_000;
/** The same limit in longest election timeouts; the longer of the two counts. */
const recoverWithinElections = 10;
/** Enough that some are free while the others wait for an answer. */
const clientsPerNode = 10;
const keysByDefault = 5;
/**
 * In a minute every node compacts dozens of times, and a node that misses a second or two needs a snapshot.
 */
const snapshotEntries = 100;

/** A plan is a function of its options: the same options give the same plan, to the letter. */
export function generatePlan(options: PlanOptions): Plan {
  const { seed, durationMs, times = usualTimes } = options;
  const names = Array.from({ length: options.nodes + 1 }, (_, i) => `n${i + 1}`);
  const voters = names.slice(0, options.nodes);
  const nodes = hasSpare(options) ? names : voters;
  const { requiredKinds = slowdownOf(options) === 1 ? [] : possibleKinds(options) } = options;
  const [, longestMs] = times.electionMs;
  const dealt = dealCards({
    seed,
    durationMs,
    isPlayable: playableWith(options),
    slowdown: slowdownOf(options),
  });
  const schedule = scheduleOf(dealt.map(({ moves }) => moves));
  return {
    version: 1,
    seed,
    nodes,
    voters,
    durationMs,
    heartbeatMs: times.heartbeatMs,
    electionMs: times.electionMs,
    snapshotEntries,
    requestTimeoutMs,
    recoverWithinMs: Math.max(recoverWithinMs, recoverWithinElections * longestMs),
    workload: {
      name: 'registers',
      rate: options.rate,
      concurrency: options.concurrency ?? clientsPerNode * nodes.length,
      keys: options.keys ?? keysByDefault,
    },
    schedule,
    coverage: coverageNeeds(schedule, dealt, durationMs, requiredKinds),
  };
}

export const drawPlan = generatePlan;

/** The requested kinds of fault that a plan for this cluster has, given enough time. */
export function possibleKinds(options: PlanOptions): FaultKind[] {
  const playable = cards.filter(playableWith(options));
  return [...new Set(options.kinds)].filter((kind) => playable.some(({ kinds }) => kinds.includes(kind)));
}

/** How many times longer than with the default times an election takes, and so each fault. */
export function slowdownOf({ times = usualTimes }: Pick<PlanOptions, 'times'>): number {
  return times.electionMs[1] / usualTimes.electionMs[1];
}

function hasSpare({ kinds, nodes }: PlanOptions): boolean {
  return kinds.includes('membership') && nodes < namesMax;
}

function playableWith(options: PlanOptions): (card: Card) => boolean {
  const { seed, nodes, kinds, changesJointly = true } = options;
  return (card) =>
    card.nodesMin <= nodes &&
    card.kinds.every((kind) => kinds.includes(kind) && (kind !== 'membership' || hasSpare(options))) &&
    (changesJointly || !card.deal(seededRandom(seed)).some(({ fault }) => isJointChange(fault)));
}

function isJointChange(fault: Fault): boolean {
  return fault.kind === 'membership' && (fault.change === 'replace' || /:[2-9]/.test(fault.target));
}

/**
 * The steps of cards that were dealt, in the order of their times. Names that moves of one card have for each
 * other become the ids of their steps.
 */
export function scheduleOf(dealt: readonly (readonly Move[])[], idPrefix = 's'): Step[] {
  return dealt
    .flatMap((moves, card) => moves.map((move) => ({ ...move, card })))
    .sort((a, b) => a.afterMs - b.afterMs)
    .map((move, i) => ({ ...move, id: `${idPrefix}${i + 1}` }))
    .map(({ card, as: _name, ...step }, _, all): Step => {
      const idOf = (name: string) =>
        all.find((other) => other.card === card && other.as === name)?.id ?? name;
      const inIds = (target: string) => target.replace(/(?<=^(?:un)?like:).+/, idOf);
      const fault = { ...step.fault, target: inIds(step.fault.target) };
      if ('others' in fault && fault.others !== undefined) fault.others = inIds(fault.others);
      return { ...step, fault };
    });
}

/** Elections that a run must see under load, where it deposes that many leaders. */
const electionsNeeded = 3;
/** The number of nodes that a snapshot must bring up to date in a run, if that many fall behind or join. */
const installsNeeded = 2;
/** Far below what any node serves: a run with fewer operations than this has tested nothing. */
const operationsPerSecondMin = 5;

function coverageNeeds(
  schedule: readonly Step[],
  dealt: readonly DealtCard[],
  durationMs: number,
  requiredKinds: readonly FaultKind[],
): CoverageNeed[] {
  const deposed = dealt.filter(({ card }) => card.deposes).length;
  const kinds = new Set(
    [...schedule.map(({ fault }) => fault.kind), ...requiredKinds].map((kind) => `fault:${kind}`),
  );
  // In a combination other faults may keep a change from coming about.
  const alone = dealt.filter(({ card }) => card.combination === undefined).flatMap(({ moves }) => moves);
  const changes = new Set(alone.flatMap(({ fault }) => changesOf(fault)));
  const newcomers = schedule.filter(
    ({ fault }) => fault.kind === 'membership' && fault.change === 'add',
  ).length;
  const installs = newcomers + schedule.filter(({ fault }) => fault.kind === 'fall-behind').length;
  const partitions = new Set(
    schedule.flatMap(({ fault }) => (fault.kind === 'partition' ? [`fault:partition:${fault.cut}`] : [])),
  );
  return [
    {
      name: 'operations-ok',
      atLeast: Math.max(1, Math.floor((operationsPerSecondMin * durationMs) / 1_000)),
    },
    ...(deposed > 0 ? [{ name: 'elections', atLeast: Math.min(electionsNeeded, deposed) }] : []),
    ...(installs > 0 ? [{ name: 'snapshot-installs', atLeast: Math.min(installsNeeded, installs) }] : []),
    ...(newcomers > 0 ? [{ name: 'snapshot-installs:joiner', atLeast: 1 }] : []),
    ...[...kinds, ...partitions, ...changes].sort().map((name) => ({ name, atLeast: 1 })),
  ];
}

/** The one draw that does not come from a seed, since it is the seed. */
export function randomSeed(): number {
  return seededRandom(Date.now() >>> 0).int(0, 2 ** 32 - 1);
}
