/**
 * Immutable sorted maps with string keys. An update copies only the path to the changed node. They are treaps
 * whose priorities are hashes of the keys, so equal maps have the same shape (Seidel and Aragon 1996), and a
 * comparison can skip shared subtrees.
 */
import { mix, sameStructure, structuralHash } from '../../search/structural-hash.ts';

/** The empty map is null. */
export type SortedMap<Value> = Branch<Value> | null;

interface Branch<Value> {
  readonly key: string;
  readonly value: Value;
  readonly left: SortedMap<Value>;
  readonly right: SortedMap<Value>;
  readonly priority: number;
  /** The hash of this key and value, excluding the subtrees. */
  readonly ownHash: number;
  /** The hash of all keys and values in this subtree, independent of insertion order. */
  readonly hash: number;
}

export function get<Value>(map: SortedMap<Value>, key: string): Value | undefined {
  let branch = map;
  while (branch !== null && branch.key !== key) branch = key < branch.key ? branch.left : branch.right;
  return branch?.value;
}

export function set<Value>(map: SortedMap<Value>, key: string, value: Value): Branch<Value> {
  if (map === null) {
    const priority = mix(0, structuralHash(key));
    const hash = mix(priority, structuralHash(value));
    return { key, value, left: null, right: null, priority, ownHash: hash, hash };
  }
  if (map.key === key) return withBranches(set<Value>(null, key, value), map.left, map.right);
  if (key < map.key) {
    const left = set(map.left, key, value);
    return leads(left, map)
      ? withBranches(left, left.left, withBranches(map, left.right, map.right))
      : withBranches(map, left, map.right);
  }
  const right = set(map.right, key, value);
  return leads(right, map)
    ? withBranches(right, withBranches(map, map.left, right.left), right.right)
    : withBranches(map, map.left, right);
}

export function remove<Value>(map: SortedMap<Value>, key: string): SortedMap<Value> {
  if (map === null) return null;
  if (map.key === key) return joined(map.left, map.right);
  return key < map.key
    ? withBranches(map, remove(map.left, key), map.right)
    : withBranches(map, map.left, remove(map.right, key));
}

/** Yields the entries with keys in `[start, end)`, in order. */
export function* between<Value>(
  map: SortedMap<Value>,
  start = '',
  end?: string,
): Generator<readonly [key: string, value: Value]> {
  if (map === null) return;
  const { key, value, left, right } = map;
  if (start < key) yield* between(left, start, end);
  if (end !== undefined && key >= end) return;
  if (start <= key) yield [key, value];
  yield* between(right, start, end);
}

export function same<Value>(a: SortedMap<Value>, b: SortedMap<Value>): boolean {
  if (a === b) return true;
  return (
    a !== null &&
    b !== null &&
    a.hash === b.hash &&
    a.key === b.key &&
    sameStructure(a.value, b.value) &&
    same(a.left, b.left) &&
    same(a.right, b.right)
  );
}

/** Joins two maps, where all keys of `a` are less than all keys of `b`. */
function joined<Value>(a: SortedMap<Value>, b: SortedMap<Value>): SortedMap<Value> {
  if (a === null) return b;
  if (b === null) return a;
  return leads(a, b)
    ? withBranches(a, a.left, joined(a.right, b))
    : withBranches(b, joined(a, b.left), b.right);
}

function leads(a: Branch<unknown>, b: Branch<unknown>): boolean {
  return a.priority === b.priority ? a.key < b.key : a.priority > b.priority;
}

function withBranches<Value>(
  { key, value, priority, ownHash }: Branch<Value>,
  left: SortedMap<Value>,
  right: SortedMap<Value>,
): Branch<Value> {
  const hash = (ownHash + (left?.hash ?? 0) + (right?.hash ?? 0)) | 0;
  return { key, value, left, right, priority, ownHash, hash };
}
