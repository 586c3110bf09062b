import { uniformFloat64 } from 'pure-rand/distribution/uniformFloat64';
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';

/** A seeded random number generator. The same seed always produces the same values. */
export interface Random {
  /** Returns an integer from `low` to `high`, inclusive. */
  int(low: number, high: number): number;
  /** Returns true with the given probability. */
  chance(probability: number): boolean;
  /** Returns one of `items`, which must not be empty. */
  pick<T>(items: readonly T[]): T;
  /** Returns `count` distinct items in random order, or all items if there are fewer. */
  sample<T>(items: readonly T[], count: number): T[];
}

/** @param seed an integer from 0 to 2^32 - 1 */
export function seededRandom(seed: number): Random {
  const generator = xoroshiro128plus(seed | 0);
  const int = (low: number, high: number): number => uniformInt(generator, low, high);
  return {
    int,
    chance: (probability) => uniformFloat64(generator) < probability,
    pick: (items) => {
      const item = items[int(0, items.length - 1)];
      if (item === undefined) throw new RangeError('cannot pick from an empty list');
      return item;
    },
    sample: (items, count) => {
      const pool = [...items];
      // A partial Fisher-Yates shuffle of the first `count` positions.
      for (let i = 0; i < Math.min(count, pool.length); i += 1) {
        const j = int(i, pool.length - 1);
        [pool[i], pool[j]] = [pool[j] as (typeof pool)[number], pool[i] as (typeof pool)[number]];
      }
      return pool.slice(0, count);
    },
  };
}

/**
 * Derives a new seed from `seed` and `name`, using FNV-1a. Each name thus gets its own random sequence, so
 * that consuming values from one sequence does not change the others.
 */
export function forkSeed(seed: number, name: string): number {
  let hash = 0x811c9dc5 ^ seed;
  for (let i = 0; i < name.length; i += 1) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}

/** No store or adapter needs to escape these. */
const alphabet = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXY0123456789';

/** Returns random letters and digits, which a store can compress by only a quarter. */
export function randomText(random: Random, length: number): string {
  const codes = new Uint8Array(length).map(() => alphabet.charCodeAt(random.int(0, alphabet.length - 1)));
  return new TextDecoder().decode(codes);
}
