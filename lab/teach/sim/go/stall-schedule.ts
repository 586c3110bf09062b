/**
 * Decides when a goroutine stalls. Each decision is a hash of the incarnation's seed, the site, and how often
 * that site has been passed. Leaving out one stall therefore does not move the others.
 */
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { Stall } from '../../../formats/recording/program-run.ts';

/** At most sites, a goroutine now and then yields briefly, which reorders the goroutines of one instant. */
const usual = { chance: 0.02, longestNs: 0.1 * nsPerMs };
/** This share of the sites is slow in an incarnation. Each of them picks a chance and a longest stall. */
const slowShare = 1 / 4;
const slowChances = [0.02, 0.1, 0.5];
const slowLongestNs = [2, 20, 200, 1_000].map((ms) => ms * nsPerMs);

/**
 * Some goroutines and sends, such as those that deliver a snapshot, occur only a few times in a run. So the
 * first passes of such sites are at least this slow.
 */
const early = { passes: 8, chance: 0.15, longestNs: 200 * nsPerMs };

export class StallSchedule {
  readonly #seed: number;
  readonly #sites: { readonly chance: number; readonly longestNs: number; passes: number }[] = [];

  constructor(seed: number) {
    this.#seed = seed;
  }

  /** Counts a pass of the site, and returns the length of its stall in nanoseconds, or 0. */
  draw(site: number, kind: Stall['kind']): number {
    const habit = (this.#sites[site] ??= { ...this.#habitOf(site), passes: 0 });
    habit.passes += 1;
    const least = habit.passes <= early.passes && (kind === 'go' || kind === 'send') ? early : habit;
    const fraction = this.#fraction(site, habit.passes) / Math.max(habit.chance, least.chance);
    return fraction < 1 ? Math.ceil(fraction * Math.max(habit.longestNs, least.longestNs)) : 0;
  }

  passesOf(site: number): number {
    return this.#sites[site]?.passes ?? 0;
  }

  #habitOf(site: number): typeof usual {
    if (this.#fraction(site, -1) >= slowShare) return usual;
    const pick = (items: readonly number[], draw: number): number =>
      items[Math.floor(this.#fraction(site, draw) * items.length)] ?? 0;
    return { chance: pick(slowChances, -2), longestNs: pick(slowLongestNs, -3) };
  }

  /** Returns a number in [0, 1). */
  #fraction(site: number, draw: number): number {
    return (mix(mix(mix(this.#seed) + site) + draw) >>> 0) / 2 ** 32;
  }
}

const { imul } = Math;

/** The finalizer of MurmurHash3. */
function mix(word: number): number {
  const first = imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
