/** Hashes and compares plain data, without serializing simple values. */
import { isMap, isSet, structuralKey } from './structural-key.ts';

/**
 * A long array is hashed from three samples of this size: its first elements, its last elements, and evenly
 * spaced elements.
 */
const sampled = 8;
const mostWhole = 3 * sampled;

/** Returns a hash of plain data. Values with the same `structuralKey` have the same hash. */
export function structuralHash(value: unknown): number {
  switch (typeof value) {
    case 'number':
      return hashOfNumber(value);
    case 'string':
      return hashOfString(value);
    case 'boolean':
      return value ? 1 : 2;
    case 'undefined':
      return 3;
    case 'object':
      return value === null ? 4 : hashOfObject(value);
    default:
      return hashOfString(structuralKey(value));
  }
}

/** Whether two values are equal as data. */
export function sameStructure(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) {
    return Number.isNaN(a) && Number.isNaN(b);
  }
  if (Array.isArray(a) && Array.isArray(b)) {
    if (a.length !== b.length) return false;
    for (let index = 0; index < a.length; index++) if (!sameStructure(a[index], b[index])) return false;
    return true;
  }
  if (isRecord(a) && isRecord(b)) return sameRecord(a, b);
  if (isSet(a) && isSet(b) && a.size === b.size) {
    let simple = true;
    for (const element of a) {
      if (b.has(element)) continue;
      if (typeof element !== 'object') return false;
      simple = false;
    }
    if (simple) return true;
  }
  if (isMap(a) && isMap(b)) return a.size === b.size && sameMap(a, b);
  return structuralKey(a) === structuralKey(b);
}

type PlainRecord = Readonly<Record<string, unknown>>;

/**
 * Whether the value is a plain object, including one from another JavaScript realm, such as a `vm` context.
 */
export function isRecord(value: object): value is PlainRecord {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}

function sameRecord(a: PlainRecord, b: PlainRecord): boolean {
  let fields = 0;
  for (const key in a) {
    if (!sameStructure(a[key], b[key]) || !Object.hasOwn(b, key)) return false;
    fields++;
  }
  for (const _ in b) fields--;
  return fields === 0;
}

/** Whether two maps have equal entries. The caller must have checked that they have the same size. */
function sameMap(a: ReadonlyMap<unknown, unknown>, b: ReadonlyMap<unknown, unknown>): boolean {
  for (const [key, held] of a) {
    // Object keys must be compared by content, which `Map.has` does not do.
    if (typeof key === 'object' && key !== null) return structuralKey(a) === structuralKey(b);
    if (!b.has(key) || !sameStructure(held, b.get(key))) return false;
  }
  return true;
}

function hashOfObject(value: object): number {
  if (Array.isArray(value)) return hashOfArray(value);
  if (isRecord(value)) {
    // Sum the field hashes, so that the field order does not matter.
    let hash = 5;
    for (const key in value) {
      hash = (hash + mix(key.length * 31 + key.charCodeAt(0), structuralHash(value[key]))) | 0;
    }
    return hash;
  }
  if (isSet(value)) {
    let hash = value.size;
    for (const element of value) hash = (hash + mix(1, structuralHash(element))) | 0;
    return hash;
  }
  if (isMap(value)) {
    let hash = value.size;
    for (const [key, held] of value) hash = (hash + mix(structuralHash(key), structuralHash(held))) | 0;
    return hash;
  }
  return hashOfString(structuralKey(value));
}

function hashOfArray(value: readonly unknown[]): number {
  const { length } = value;
  let hash = length;
  if (length <= mostWhole) {
    for (const element of value) hash = mix(hash, structuralHash(element));
    return hash;
  }
  const stride = Math.floor(length / sampled);
  for (let index = 0; index < sampled; index++) {
    hash = mix(hash, structuralHash(value[index]));
    hash = mix(hash, structuralHash(value[index * stride]));
    hash = mix(hash, structuralHash(value[length - 1 - index]));
  }
  return hash;
}

function hashOfNumber(value: number): number {
  const whole = value | 0;
  // Fractions, NaN and numbers beyond 32 bits are hashed as strings.
  return whole === value ? whole : hashOfString(String(value));
}

/**
 * Hashes a string. To bound the time, a long string is hashed from its last 64 characters and about 500
 * sampled ones. The distance between samples varies with the hash so far. In a repetitive string such as
 * "x1;x2;x3;", a fixed distance could sample only the "x"s.
 */
function hashOfString(text: string): number {
  const { length } = text;
  const farthest = (1 << (32 - Math.clz32(length >> 9))) - 1;
  let hash = length;
  for (let index = 0; index < length; index += index + 64 < length ? 1 + (hash & farthest) : 1) {
    hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0;
  }
  return hash;
}

/** Combines a hash with the next one. The order matters. */
export function mix(hash: number, next: number): number {
  const mixed = Math.imul(hash ^ next, 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}
