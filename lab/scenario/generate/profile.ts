/** What stays the same throughout one episode. A value that is listed twice is chosen twice as often. */
import type { Random } from '@raft-lab/workloads';
import type { EpisodeLimits } from './limits.ts';

export interface Profile {
  readonly nodes: number;
  readonly rate: number;
  readonly compactEvery: number;
  /** Whether bursts of writes have large values, which fill batches, windows and snapshots. */
  readonly hasLargeValues: boolean;
  /** The chance that a fault hits the leader. At 0, one leader stays, and whatever it leaks adds up. */
  readonly leaderChance: number;
  /** The chance that a move aims at the same node as the one before. */
  readonly repeatChance: number;
  /** The chance that a fault interrupts an election, a request or a repair. */
  readonly triggerChance: number;
  /** The chance that a round follows protocol events. */
  readonly eventChance: number;
  /** The range of the links' lasting one-way latencies. */
  readonly latencyMs?: readonly [min: number, max: number];
  /** The chance that a round is a race. */
  readonly raceChance: number;
}

/** Three voters cost least of the sizes that survive a fault. A sole voter costs next to nothing. */
const usualSizes = [1, 1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5];

export function drawProfile(limits: EpisodeLimits, random: Random): Profile {
  const { sizes = usualSizes, largeValues = true, abilities, prefersEvents, rate, compactEvery } = limits;
  const profile = {
    nodes: random.pick(sizes),
    // Load costs CPU, and its writes repair what a bug has left behind.
    rate: random.pick([1, 1, 1, 2, 2, 10]),
    compactEvery: random.pick([5, 5, 10, 20, 1_000, 1_000]),
    hasLargeValues: random.chance(0.35) && largeValues,
    leaderChance: random.pick([0, 0.3, 0.6, 0.9]),
    repeatChance: random.pick([0.2, 0.5, 0.8]),
    triggerChance: random.pick([0, 0.25, 0.5]),
    eventChance: abilities.capture && limits.kinds.includes('message') ? random.pick([0, 0.5, 1]) : 0,
    raceChance: 0,
    ...drawNetwork(limits, random),
    ...(prefersEvents === true && {
      rate: random.pick([2, 2, 5]),
      compactEvery: random.pick([2, 3, 5, 10, 30, 1_000]),
      eventChance: random.pick([0.6, 1, 1]),
    }),
  };
  return {
    ...profile,
    rate: Math.ceil(rate ?? profile.rate),
    compactEvery: compactEvery ?? profile.compactEvery,
  };
}

function drawNetwork({ latencyMsMax, aim }: EpisodeLimits, random: Random): Partial<Profile> {
  if (latencyMsMax === undefined) return {};
  const rate = random.pick([1, 1, 1, 2, 2, 2, 10, 30, 30, 100]);
  // A quarter of the episodes keep the bare loopback, on which a node's own threads race most.
  if (aim === undefined && random.chance(0.25)) return { rate };
  const maxMs = Math.ceil(latencyMsMax * (aim === undefined ? random.pick([0.3, 0.6, 1, 1]) : 1));
  const minMs = Math.ceil(maxMs * random.pick([0.1, 0.5, 1]));
  return { rate, latencyMs: [minMs, maxMs], raceChance: random.pick([0, 0.5, 1]) };
}
