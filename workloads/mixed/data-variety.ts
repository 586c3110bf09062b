import { randomText, type Random } from '../random.ts';
import type { RegisterRequest, VariedData } from '../workload.ts';
import { isUnusualValue, specialKeys, unusualKeys, unusualValues } from './unusual-data.ts';

/** Every store accepts a value of this length. */
const plainBytes = 8;
/** The share of the new keys with an unusual name. It is high at first, because a slow store gets few keys. */
const unusualKeyShare = { first: 1 / 2, later: 1 / 10 };
const unusualValueShare = 1 / 2;
/** The share of the remaining keys that a compare-and-set creates. */
const createShare = 1 / 8;
/** The share of the keys that may change. A write would hide an earlier loss, so most keys never do. */
const changingShare = 1 / 4;
const keysPerChange = 6;

interface Stored {
  readonly key: string;
  readonly value: string;
}

/** Gives new keys unusual names and values, and changes a few old keys. */
export class DataVariety {
  readonly #random: Random;
  readonly #data: VariedData;
  /** One list for each kind. */
  readonly #values: readonly (readonly string[])[];
  readonly #usedNames = new Set<string>();
  /** The keys that may change, with the one that has been unchanged for longest first. */
  readonly #changing: Stored[] = [];
  /** No key gets an unusual value twice, because the live check needs distinct values. */
  readonly #hadUnusualValue = new Set<string>();
  readonly #counts = { stems: 0, values: 0, keys: 0, changes: 0 };
  #names: string[] = [];

  constructor(random: Random, data: VariedData) {
    this.#random = random;
    this.#data = data;
    this.#values = data.kinds.map(unusualValues).filter(({ length }) => length > 0);
  }

  hasNamed(key: string): boolean {
    return this.#usedNames.has(key);
  }

  /** Returns the request to send instead of the first write of a short value. */
  vary({ key, value }: Stored): RegisterRequest {
    const name = this.#unusualName();
    if (name !== undefined) return { f: 'write', key: name, value: value.slice(0, plainBytes) };
    const unusual = this.#unusualValue(key);
    return unusual === undefined && this.#random.chance(createShare)
      ? { f: 'cas', key, from: null, to: value.slice(0, plainBytes) }
      : { f: 'write', key, value: unusual ?? value };
  }

  created(stored: Stored): void {
    this.#counts.keys += 1;
    if (this.#random.chance(changingShare)) this.#changing.push(stored);
  }

  changed(stored: Stored): void {
    this.#changing.push(stored);
  }

  /** Returns a write or a compare-and-set for an old key, if one is due. */
  change(): RegisterRequest | undefined {
    const random = this.#random;
    if (keysPerChange * (this.#counts.changes + 1) > this.#counts.keys) return undefined;
    const [stored] = this.#changing.splice(random.int(0, this.#changing.length >> 1), 1);
    if (stored === undefined) return undefined;
    this.#counts.changes += 1;
    const { key, value: from } = stored;
    const to = this.#unusualValue(key) ?? randomText(random, plainBytes);
    const isPlain = !this.hasNamed(key) && ![from, to].some(isUnusualValue);
    if (!(isPlain || this.#data.combines) || random.chance(1 / 2)) return { f: 'write', key, value: to };
    // A comparison with a missing key must not swap, not even when the log is applied again.
    return { f: 'cas', key, from: random.chance(1 / 4) ? null : from, to };
  }

  #unusualName(): string | undefined {
    const { kinds } = this.#data;
    if (!this.#random.chance(unusualKeyShare[this.#counts.stems > 1 ? 'later' : 'first'])) return undefined;
    if (this.#names.length === 0) {
      const stem = this.#counts.stems++;
      this.#names = kinds.flatMap((kind) => unusualKeys(kind, `u${stem}`));
      if (stem === 0 && kinds.includes('special-keys')) this.#names.push(...specialKeys);
    }
    const name = this.#names.shift();
    if (name !== undefined) this.#usedNames.add(name);
    return name;
  }

  /** The kinds take turns, and so do the values of each. */
  #unusualValue(key: string): string | undefined {
    const isAllowed = !this.#hadUnusualValue.has(key) && (this.#data.combines || !this.hasNamed(key));
    const { length } = this.#values;
    if (!isAllowed || length === 0 || !this.#random.chance(unusualValueShare)) return undefined;
    this.#hadUnusualValue.add(key);
    const turn = this.#counts.values++;
    const ofKind = this.#values[turn % length];
    return ofKind?.[Math.floor(turn / length) % ofKind.length];
  }
}
