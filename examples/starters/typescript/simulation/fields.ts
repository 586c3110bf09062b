/** Reads the fields of your Raft, whatever their names, and notices their changes. */
import { Client } from '../plumbing/client.ts';
import { Registers } from '../plumbing/registers.ts';

/** Without a value, it removes a key, or the end of an array. */
export interface Write {
  path: string[];
  value?: unknown;
}

const DEPTH_MAX = 8;
const TEXT_MAX = 300;
/** A quick comparison looks into this many items at the end of an array. Of the others, it checks the identity. */
const TAIL = 8;

/** Returns the items of a list, the fields of another object, or undefined for a value that has no parts. */
function partsOf(value: unknown, owners: unknown[]): unknown[] | Record<string, unknown> | undefined {
  if (typeof value !== 'object' || value === null || value instanceof Client) return undefined;
  if (owners.length > DEPTH_MAX || owners.includes(value)) return undefined;
  if (Array.isArray(value)) return value as unknown[];
  if (value instanceof Set) return [...(value as Set<unknown>)];
  if (value instanceof Registers) return { ...value.dump() };
  if (value instanceof Map) {
    const entries = Array.from(value as Map<unknown, unknown>);
    return Object.fromEntries(
      entries.map(([key, item], at) => [typeof key === 'object' ? `(key ${at})` : key, item]),
    ) as Record<string, unknown>;
  }
  // The lab adds this method to each class that has #private fields.
  const { $privateFields } = value as { $privateFields?: () => object };
  return ($privateFields === undefined ? value : { ...value, ...$privateFields.call(value) }) as Record<
    string,
    unknown
  >;
}

function describe(value: unknown): unknown {
  if (value === null || typeof value === 'boolean' || Number.isFinite(value)) return value;
  if (typeof value === 'string')
    return value.length > TEXT_MAX ? { $: `${value.slice(0, TEXT_MAX)}…` } : value;
  if (typeof value === 'object') return { $: value instanceof Client ? 'Client' : '…' };
  return { $: typeof value === 'function' ? 'function' : String(value as number | undefined) };
}

/** A value as it was when it was last compared. */
export class Copy {
  #value: unknown;
  readonly #owners: unknown[];
  readonly #parts: Copy[] | Map<string, Copy> | undefined;

  /** @param owners the objects that contain the value */
  constructor(value: unknown, owners: unknown[] = []) {
    this.#value = value;
    this.#owners = owners;
    const parts = partsOf(value, owners);
    if (Array.isArray(parts)) this.#parts = Array.from(parts, (item) => this.#copyOf(item));
    else if (parts) this.#parts = new Map(Object.keys(parts).map((key) => [key, this.#copyOf(parts[key])]));
  }

  toJSON(): unknown {
    const parts = this.#parts;
    if (parts === undefined) return describe(this.#value);
    return Array.isArray(parts)
      ? parts.map((part) => part.toJSON())
      : Object.fromEntries(Array.from(parts, ([key, part]) => [key, part.toJSON()]));
  }

  /** Catches up with the value, and returns what has changed in it. */
  update(isQuick: boolean): Write[] {
    const [parts, now, writes] = [this.#parts, partsOf(this.#value, this.#owners), [] as Write[]];
    if (Array.isArray(parts) && Array.isArray(now)) {
      if (parts.splice(now.length).length > 0) writes.push({ path: [String(now.length)] });
      for (let at = 0; at < now.length; at++) {
        const part = parts[at];
        if (isQuick && at < now.length - TAIL && part !== undefined && part.#value === now[at]) continue;
        parts[at] = this.#updatePart(at, part, now[at], isQuick, writes);
      }
    } else if (parts instanceof Map && now !== undefined) {
      for (const key of parts.keys())
        if (!Object.hasOwn(now, key) && parts.delete(key)) writes.push({ path: [key] });
      for (const [key, item] of Object.entries(now))
        parts.set(key, this.#updatePart(key, parts.get(key), item, isQuick, writes));
    }
    return writes;
  }

  #updatePart(
    key: string | number,
    part: Copy | undefined,
    item: unknown,
    isQuick: boolean,
    writes: Write[],
  ): Copy {
    if (part === undefined || !(Object.is(part.#value, item) || this.#continues(part, item))) {
      const copy = this.#copyOf(item);
      writes.push({ path: [String(key)], value: copy.toJSON() });
      return copy;
    }
    part.#value = item;
    if (part.#parts !== undefined)
      for (const write of part.update(isQuick)) writes.push({ ...write, path: [String(key), ...write.path] });
    return part;
  }

  /** Whether a new object is a copy of the old one, with changes: a longer or shorter log, or the next dump. */
  #continues(part: Copy, item: unknown): boolean {
    const parts = part.#parts;
    if (!Array.isArray(parts)) return this.#value instanceof Registers && parts !== undefined;
    return Array.isArray(item) && item[0] === (parts[0] && parts[0].#value);
  }

  #copyOf(item: unknown): Copy {
    return new Copy(item, [...this.#owners, this.#value]);
  }
}
