import { randomText, type Random } from '../random.ts';
import type { Completion, RegisterRequest, WorkloadOptions } from '../workload.ts';
import { DataVariety } from './data-variety.ts';
import { isUnusualValue } from './unusual-data.ts';

type Write = Exclude<RegisterRequest, { f: 'read' }>;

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

/** The keys `w0`, `w1` and so on. Each gets one random value, and is then only read, unless `DataVariety` varies that. */
export class LastingKeys {
  readonly #random: Random;
  readonly #valueBytesMax: number;
  readonly #acknowledged: string[] = [];
  readonly #long: string[] = [];
  readonly #variety: DataVariety | undefined;
  /** The keys that a request has tried to change, with the latest last. */
  readonly #changed: string[] = [];
  /** The latest writes without an acknowledgement. A refused one must never appear, and no other may come and go. */
  #unacknowledged: readonly string[] = [];
  #issued = 0;
  #longBytes = 0;
  #longestKey: string | undefined;

  constructor(random: Random, { valueBytesMax, data }: WorkloadOptions) {
    this.#random = random;
    this.#valueBytesMax = valueBytesMax;
    this.#variety = data && new DataVariety(random, data);
  }

  /** The number of acknowledged writes. */
  get count(): number {
    return this.#acknowledged.length;
  }

  get all(): string[] {
    return [...this.#acknowledged, ...this.#unacknowledged];
  }

  has(key: string): boolean {
    return /^w\d+$/.test(key) || this.#variety?.hasNamed(key) === true;
  }

  write(): RegisterRequest {
    const key = `w${this.#issued}`;
    this.#issued += 1;
    const length = Math.min(this.#valueBytesMax, this.#lengthOf(key));
    const write = { f: 'write', key, value: randomText(this.#random, length) } as const;
    return this.#variety === undefined || length > shortBytes[1] ? write : this.#variety.vary(write);
  }

  change(): RegisterRequest | undefined {
    const request = this.#variety?.change();
    if (request !== undefined) this.#changed.push(request.key);
    return request;
  }

  written(request: Write, completion: Completion): void {
    const [{ key }, { type }] = [request, completion];
    const value = request.f === 'cas' ? request.to : request.value;
    if (this.#changed.includes(key)) {
      if (completion.type === 'ok' && completion.value !== null)
        this.#variety?.changed({ key, value: completion.value });
      return;
    }
    const isLong = value.length > shortBytes[1] && !isUnusualValue(value);
    if (isLong && type !== 'fail') this.#longBytes += value.length;
    if (type === 'ok') {
      this.#acknowledged.push(key);
      if (isLong) this.#long.push(key);
      else this.#variety?.created({ key, value });
    } else {
      this.#unacknowledged = [...this.#unacknowledged, key].slice(-recentKeys);
      if (key === this.#longestKey) this.#longestKey = undefined;
    }
  }

  /** Prefers the keys that are most at risk: those with long or changed values, and those at either end of the log. */
  sample(): RegisterRequest {
    const all = this.#acknowledged;
    const atRisk = [
      this.#long,
      all.slice(0, recentKeys),
      all.slice(-recentKeys),
      this.#unacknowledged,
      this.#changed.slice(-recentKeys),
    ];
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
