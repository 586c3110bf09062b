/** Chooses the fault templates of a generated plan, and assigns their start times. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import type { Card, Move } from './card.ts';
import { cards, lastChange, longCuts } from './cards.ts';
import { stallMsMax, type FaultKind } from './plan.ts';

/** Clients run for this long before the first fault. */
const quietMs = 1_000;
/** The gap between two hard faults, in which the cluster can elect a leader and serve requests. */
const hardGapMs = [200, 600] as const;
const softGapMs = [200, 600] as const;
const changeGapMs = [2_000, 4_000] as const;
/** The last membership change of a long run starts this long before the final isolation of the leader. */
const lastChangeMs = 4_500;
/** Runs of at least this length end with a long isolation of the leader. No other fault overlaps it. */
const longFromMs = 40_000;
/** Up to this slowdown, a one-minute run has time for combinations and for the long isolation. */
const moderateSlowdown = 2;

interface DealOptions {
  readonly seed: number;
  readonly durationMs: number;
  readonly isPlayable: (card: Card) => boolean;
  /** The factor by which all times in the templates are multiplied. */
  readonly slowdown: number;
}

/** Returns the scheduled templates. All of them end within the duration. */
export function dealCards(options: DealOptions): DealtCard[] {
  const { seed, durationMs, isPlayable, slowdown } = options;
  const playable = cards.filter(isPlayable);
  // The long isolation and the last membership change must leave time for other faults.
  const isLong = durationMs >= longFromMs * Math.max(1, slowdown / moderateSlowdown);
  const usual = deal(playable, isLong, options);
  if (slowdown <= moderateSlowdown) return usual;
  // On a slow system, a few combinations fill the whole run. Single faults cover more kinds in the same time.
  const singles = playable.filter((card) => card.combination === undefined);
  const first = oneOfEachKind(singles, seed);
  const compact = deal([...first, ...singles.filter((card) => !first.includes(card))], false, options);
  return kindCount(compact) > kindCount(usual) ? compact : usual;
}

function kindCount(dealt: readonly DealtCard[]): number {
  return new Set(dealt.flatMap(({ moves }) => moves.map(({ fault }) => fault.kind))).size;
}

/** Returns the first template of each fault kind, shortest first. */
function oneOfEachKind(singles: readonly Card[], seed: number): Card[] {
  const byKind = new Map<FaultKind, Card>();
  for (const card of singles) if (!byKind.has(card.kinds[0])) byKind.set(card.kinds[0], card);
  const lengthMs = (card: Card): number => lengthOf(card, card.deal(seededRandom(seed)));
  return [...byKind.values()].toSorted((one, other) => lengthMs(one) - lengthMs(other));
}

/** @param candidates the templates in order of priority */
function deal(deck: readonly Card[], isLong: boolean, options: DealOptions): DealtCard[] {
  const { seed, durationMs, isPlayable, slowdown } = options;
  const random = seededRandom(forkSeed(seed, 'schedule'));
  const slowed = slowedBy(slowdown);
  const playable = deck.map(slowed);
  const longCut = isLong ? longCuts.filter(isPlayable).map(slowed)[0] : undefined;
  const ending = longCut === undefined ? [] : [dealtUntil(durationMs, longCut, random)];
  const lasting = isLong && isPlayable(lastChange);
  const untilMs = Math.min(durationMs, ...ending.map(({ fromMs }) => fromMs - hardGapMs[1]));
  const changesUntilMs = untilMs - (lasting ? Math.ceil(lastChangeMs * slowdown) : 0);
  const hard = lane(playable, 'hard', hardGapMs, changesUntilMs, random);
  const taken = hard.filter(({ card }) => card.combination !== undefined);
  return [
    ...hard,
    ...lane(playable, 'soft', softGapMs, untilMs, random, taken),
    ...lane(playable, 'membership', changeGapMs, changesUntilMs, random, taken),
    ...(lasting ? [dealtAt(changesUntilMs, slowed(lastChange), random)] : []),
    ...ending,
  ];
}

/**
 * Returns a function that multiplies all times of a template by `factor`, within the limits of a valid plan.
 */
function slowedBy(factor: number): (card: Card) => Card {
  const slow = (ms: number): number => Math.round(ms * factor);
  const slowMove = (move: Move): Move => ({
    ...move,
    afterMs: slow(move.afterMs),
    forMs: Math.min(
      Math.max(1, slow(move.forMs)),
      move.fault.kind === 'stalled-disk' ? stallMsMax : Infinity,
    ),
    ...(move.anewEveryMs !== undefined && { anewEveryMs: Math.max(1, slow(move.anewEveryMs)) }),
  });
  return (card) => ({
    ...card,
    ...(card.beginsWithinMs !== undefined && { beginsWithinMs: slow(card.beginsWithinMs) }),
    deal: (random) => card.deal(random).map(slowMove),
  });
}

export interface DealtCard {
  readonly card: Card;
  /** The steps, with times relative to the start of the plan. */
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
 * Fills one lane with every template that still fits, chosen by priority. The highest-priority template runs
 * first, and the others follow in random order. This repeats while there is time left.
 * @param reserved the scheduled combinations, which no other template may overlap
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

/** Returns the earliest time at or after `atMs` at which `lengthMs` are free. */
function freeFrom(atMs: number, lengthMs: number, taken: readonly DealtCard[]): number {
  return taken.reduce(
    (fromMs, span) => (fromMs < span.toMs && fromMs + lengthMs > span.fromMs ? span.toMs : fromMs),
    atMs,
  );
}

/** Returns the expected time from the start of a template until all of its effects are over. */
function lengthOf({ beginsWithinMs = 0 }: Card, moves: readonly Move[]): number {
  return Math.max(...moves.map(({ afterMs, forMs }) => afterMs + forMs)) + beginsWithinMs;
}
