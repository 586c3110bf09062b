/** Reads the fields of your Raft, whatever their names, and notices their changes. */
import { Client } from '../plumbing/client.ts';
import { Registers } from '../plumbing/registers.ts';

/** Without a value, it removes a key, or the end of an array. */
export interface Write {
  path: string[];
  value?: unknown;
}

type Fields = Record<string, unknown>;

const DEPTH_MAX = 8;
const TEXT_MAX = 300;
/** A quick comparison looks into this many items at the end of an array. Of the others, it checks the identity. */
const TAIL = 4;
const OUTLINE_MAX = 8;

function hasParts(value: unknown, owners: unknown[]): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Client) return false;
  return owners.length <= DEPTH_MAX && !owners.includes(value);
}

/** Returns the items of a list, or the fields of another object. */
function partsOf(value: unknown): unknown[] | Fields {
  if (Array.isArray(value)) return value as unknown[];
  if (value instanceof Set) return [...(value as Set<unknown>)];
  if (value instanceof Registers) return { ...value.dump() };
  if (value instanceof Map) {
    const fields = Object.create(null) as Fields;
    let objects = 0;
    for (const [key, item] of value as Map<string | object, unknown>)
      fields[typeof key === 'object' ? `(object ${++objects})` : key] = item;
    return fields;
  }
  // The lab adds this method to each class that has #private fields.
  const object = value as Fields & { $privateFields?: () => object };
  return object.$privateFields === undefined ? object : { ...object, ...object.$privateFields() };
}

function describe(value: unknown): unknown {
  if (value === null || typeof value === 'boolean' || Number.isFinite(value)) return value;
  if (typeof value === 'string')
    return value.length > TEXT_MAX ? { $: `${value.slice(0, TEXT_MAX)}…` } : value;
  if (typeof value === 'object') return { $: value instanceof Client ? 'Client' : '…' };
  return { $: typeof value === 'number' || typeof value === 'bigint' ? String(value) : typeof value };
}

/** Returns the first parts of a value, without the parts of those. */
export function outline(value: unknown): unknown {
  if (!hasParts(value, [])) return describe(value);
  const parts = partsOf(value);
  const all = Object.entries(Array.isArray(parts) ? parts.slice(0, OUTLINE_MAX + 1) : parts);
  const first = all.slice(0, OUTLINE_MAX).map(([key, part]): [string, unknown] => [key, describe(part)]);
  if (all.length > OUTLINE_MAX) first.push(['…', { $: '…' }]);
  return Array.isArray(parts) ? first.map(([, part]) => part) : Object.fromEntries(first);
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
    const parts = hasParts(value, owners) && partsOf(value);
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

  /** Catches up with the value, and adds what has changed in it to `writes`. */
  update(isQuick: boolean, writes: Write[]): void {
    const parts = this.#parts;
    if (Array.isArray(parts)) {
      const now = partsOf(this.#value) as unknown[];
      if (parts.length > now.length) writes.push({ path: [String((parts.length = now.length))] });
      for (let at = 0; at < now.length; at++) {
        const part = parts[at];
        if (isQuick && at < now.length - TAIL && part !== undefined && part.#value === now[at]) continue;
        parts[at] = this.#updatePart(at, part, now[at], isQuick, writes);
      }
    } else if (parts !== undefined) {
      const now = partsOf(this.#value) as Fields;
      const keys = Object.keys(now);
      for (const key of keys) {
        const part = parts.get(key);
        const updated = this.#updatePart(key, part, now[key], isQuick, writes);
        if (updated !== part) parts.set(key, updated);
      }
      if (parts.size === keys.length) return;
      for (const key of parts.keys())
        if (!Object.hasOwn(now, key) && parts.delete(key)) writes.push({ path: [key] });
    }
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
    const known = writes.length;
    part.#value = item;
    part.update(isQuick, writes);
    for (let at = known; at < writes.length; at++) writes[at]?.path.unshift(String(key));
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
