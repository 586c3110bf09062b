import { randomText, type Random } from '../random.ts';
import type { Completion, RegisterRequest } from '../workload.ts';

type Write = Extract<RegisterRequest, { f: 'write' }>;

const shortBytes = [8, 32] as const;
const longShare = 1 / 6;
/** A long value has 2^n to 2^(n+1) bytes, for an n in this range. */
const longExponents = [6, 13] as const;
/** The total size of the long values: several chunks of a snapshot, which a node still writes in milliseconds. */
const longBytesMax = 640 * 1_024;
/** One value has the maximum length, once this many keys exist. */
const longestFrom = 100;
/** The number of keys that count as recent. */
const recentKeys = 30;

/** The keys `w0`, `w1` and so on. Each gets one random value, and is then only read. */
export class WriteOnceKeys {
  readonly #random: Random;
  readonly #valueBytesMax: number;
  readonly #acknowledged: string[] = [];
  readonly #long: string[] = [];
  /** The latest writes without an acknowledgement. A refused one must never appear, and no other may come and go. */
  #unacknowledged: readonly string[] = [];
  #issued = 0;
  #longBytes = 0;
  #longestKey: string | undefined;

  constructor(random: Random, valueBytesMax: number) {
    this.#random = random;
    this.#valueBytesMax = valueBytesMax;
  }

  /** The number of acknowledged writes. */
  get count(): number {
    return this.#acknowledged.length;
  }

  get all(): string[] {
    return [...this.#acknowledged, ...this.#unacknowledged];
  }

  has(key: string): boolean {
    return /^w\d+$/.test(key);
  }

  write(): Write {
    const key = `w${this.#issued}`;
    this.#issued += 1;
    const length = Math.min(this.#valueBytesMax, this.#lengthOf(key));
    return { f: 'write', key, value: randomText(this.#random, length) };
  }

  written({ key, value }: Write, { type }: Completion): void {
    const isLong = value.length > shortBytes[1];
    if (isLong && type !== 'fail') this.#longBytes += value.length;
    if (type === 'ok') {
      this.#acknowledged.push(key);
      if (isLong) this.#long.push(key);
    } else {
      this.#unacknowledged = [...this.#unacknowledged, key].slice(-recentKeys);
      if (key === this.#longestKey) this.#longestKey = undefined;
    }
  }

  /** Prefers the keys that are most at risk: those with long values, and those at either end of the log. */
  sample(): RegisterRequest {
    const all = this.#acknowledged;
    const atRisk = [this.#long, all.slice(0, recentKeys), all.slice(-recentKeys), this.#unacknowledged];
    const pool = this.#random.chance(0.5)
      ? all
      : this.#random.pick(atRisk.filter(({ length }) => length > 0));
    return { f: 'read', key: this.#random.pick(pool) };
  }

  #lengthOf(key: string): number {
    const random = this.#random;
    if (this.#longBytes >= longBytesMax || !random.chance(longShare)) return random.int(...shortBytes);
    if (this.#longestKey === undefined && this.count >= longestFrom) {
      this.#longestKey = key;
      return this.#valueBytesMax;
    }
    const least = 2 ** random.int(...longExponents);
    return random.int(least, 2 * least);
  }
}
