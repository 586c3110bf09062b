import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { namesMax, type Card, type Move } from './card.ts';
import { cards, lastChange, longCuts } from './cards.ts';
import { changesOf } from './needs-of-fault.ts';
import type { CoverageNeed, Fault, FaultKind, Plan, Step } from './plan.ts';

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
/** Before the first fault clients run on a quiet cluster for this long. */
const quietMs = 1_000;
/** Between two hard faults the cluster gets this long to elect and to serve. */
const hardGapMs = [200, 600] as const;
const softGapMs = [200, 600] as const;
const changeGapMs = [2_000, 4_000] as const;
/** The last change of a long run begins this long before the leader's long isolation. */
const lastChangeMs = 4_500;
/**
 * In a minute every node compacts dozens of times, and a node that misses a second or two needs a snapshot.
 */
const snapshotEntries = 100;
/** Runs as long as this end with a long cut and nothing else in force: other faults would blur its judgement. */
const longFromMs = 40_000;

/** A plan is a function of its options: the same options give the same plan, to the letter. */
export function drawPlan(options: PlanOptions): Plan {
  const { seed, durationMs, times = usualTimes, changesJointly = true } = options;
  const names = Array.from({ length: options.nodes + 1 }, (_, i) => `n${i + 1}`);
  const voters = names.slice(0, options.nodes);
  const changes = options.kinds.includes('membership') && options.nodes < namesMax;
  const nodes = changes ? names : voters;
  const random = seededRandom(forkSeed(seed, 'schedule'));
  const isPlayable = (card: Card) =>
    card.nodesMin <= options.nodes &&
    card.kinds.every((kind) => options.kinds.includes(kind) && (changes || kind !== 'membership')) &&
    (changesJointly || !card.deal(seededRandom(seed)).some(({ fault }) => isJointChange(fault)));
  const [, longestMs] = times.electionMs;
  const slowed = slowedBy(longestMs / usualTimes.electionMs[1]);
  const playable = cards.filter(isPlayable).map(slowed);
  const isLong = durationMs >= longFromMs;
  const longCut = isLong ? longCuts.filter(isPlayable).map(slowed)[0] : undefined;
  const ending = longCut === undefined ? [] : [dealtUntil(durationMs, longCut, random)];
  const lasting = isLong && isPlayable(lastChange);
  const untilMs = Math.min(durationMs, ...ending.map(({ fromMs }) => fromMs - hardGapMs[1]));
  const changesUntilMs = untilMs - (lasting ? lastChangeMs : 0);
  const hard = lane(playable, 'hard', hardGapMs, changesUntilMs, random);
  const taken = hard.filter(({ card }) => card.combination !== undefined);
  const dealt = [
    ...hard,
    ...lane(playable, 'soft', softGapMs, untilMs, random, taken),
    ...lane(playable, 'membership', changeGapMs, changesUntilMs, random, taken),
    ...(lasting ? [dealtAt(changesUntilMs, slowed(lastChange), random)] : []),
    ...ending,
  ];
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
    coverage: coverageNeeds(schedule, dealt, durationMs),
  };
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

function isJointChange(fault: Fault): boolean {
  return fault.kind === 'membership' && (fault.change === 'replace' || /:[2-9]/.test(fault.target));
}

/** The same cards with all their times multiplied. */
function slowedBy(factor: number): (card: Card) => Card {
  const slow = (ms: number): number => Math.round(ms * factor);
  return (card) => ({
    ...card,
    ...(card.beginsWithinMs !== undefined && { beginsWithinMs: slow(card.beginsWithinMs) }),
    deal: (random) =>
      card.deal(random).map((move) => ({ ...move, afterMs: slow(move.afterMs), forMs: slow(move.forMs) })),
  });
}

interface DealtCard {
  readonly card: Card;
  /** With their times in the plan. */
  readonly moves: readonly Move[];
  readonly fromMs: number;
  readonly toMs: number;
}

function dealtAt(atMs: number, card: Card, random: Random, moves = card.deal(random)): DealtCard {
  return { card, moves: movedTo(atMs, moves), fromMs: atMs, toMs: atMs + lengthOf(card, moves) };
}

function dealtUntil(untilMs: number, card: Card, random: Random): DealtCard {
  const moves = card.deal(random);
  return dealtAt(untilMs - lengthOf(card, moves), card, random, moves);
}

export function movedTo(atMs: number, moves: readonly Move[]): Move[] {
  return moves.map((move) => ({ ...move, afterMs: atMs + move.afterMs }));
}

/**
 * Deals one lane: every card that still fits, the worthiest first. The first one opens, the others follow in
 * random order. If time is left after that, the deck is dealt anew.
 * @param taken the times of combinations, in which no other card is in force
 */
function lane(
  playable: readonly Card[],
  name: Card['lane'],
  gapMs: readonly [number, number],
  untilMs: number,
  random: Random,
  taken: readonly DealtCard[] = [],
): DealtCard[] {
  const deck = playable.filter((card) => card.lane === name);
  const dealt: DealtCard[] = [];
  let atMs = quietMs;
  for (;;) {
    let leftMs = untilMs - atMs - takenBetween(atMs, untilMs, taken);
    const fitting = deck
      .map((card) => ({ card, moves: card.deal(random), restMs: random.int(...gapMs) }))
      .filter(({ card, moves, restMs }) => {
        const lengthMs = lengthOf(card, moves) + restMs;
        if (lengthMs > leftMs) return false;
        leftMs -= lengthMs;
        return true;
      });
    const before = dealt.length;
    for (const { card, moves, restMs } of [
      ...fitting.slice(0, 1),
      ...random.sample(fitting.slice(1), fitting.length),
    ]) {
      const lengthMs = lengthOf(card, moves);
      const fromMs = freeFrom(atMs, lengthMs, taken);
      if (fromMs + lengthMs > untilMs) continue;
      dealt.push(dealtAt(fromMs, card, random, moves));
      atMs = fromMs + lengthMs + restMs;
    }
    if (dealt.length === before) return dealt;
  }
}

function takenBetween(fromMs: number, untilMs: number, taken: readonly DealtCard[]): number {
  const lengths = taken.map((span) => Math.min(untilMs, span.toMs) - Math.max(fromMs, span.fromMs));
  return lengths.reduce((sum, ms) => sum + Math.max(0, ms), 0);
}

/** The first time from `atMs` on that begins a free stretch of `lengthMs`. */
function freeFrom(atMs: number, lengthMs: number, taken: readonly DealtCard[]): number {
  return taken.reduce(
    (fromMs, span) => (fromMs < span.toMs && fromMs + lengthMs > span.fromMs ? span.toMs : fromMs),
    atMs,
  );
}

/** Until all that a card does is over, as far as that can be told. */
function lengthOf({ beginsWithinMs = 0 }: Card, moves: readonly Move[]): number {
  return Math.max(...moves.map(({ afterMs, forMs }) => afterMs + forMs)) + beginsWithinMs;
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
): CoverageNeed[] {
  const deposed = dealt.filter(({ card }) => card.deposes).length;
  const kinds = new Set(schedule.map(({ fault }) => `fault:${fault.kind}`));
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
export function drawnSeed(): number {
  return seededRandom(Date.now() >>> 0).int(0, 2 ** 32 - 1);
}
