/** Lines up logs whose indexes are unknown. Behind different snapshots, equal positions are different indexes. */
import { valueAt } from '../../../../formats/recording/fields.ts';
import type { FieldPath, Fields, Value } from '../../../../formats/recording/recording.ts';
import { entriesOf, isEqual, isList } from '../../../../formats/recording/values.ts';
import { commandOf } from './logs.ts';

interface Placement {
  /** What to add to an entry's position to get its column. */
  readonly shift: number;
  /** Only logs of the same group are known to line up. */
  readonly group: number;
}

interface Slice {
  readonly entries: readonly Value[];
  /** The fields that say where the log begins. They leave open whether its first element stands for the snapshot. */
  readonly offsets: readonly number[];
}

const offsetName =
  /(?:snap|includ|compact|base|first|start).*(?:index|idx)$|offset$|base$|included$|index0$|^\.x$/i;
const depthMax = 2;

/** Returns no placement for a log that is a map, whose keys line it up. */
export function alignLogs(versions: readonly Fields[], path: FieldPath): ReadonlyMap<Fields, Placement> {
  const slices = versions.flatMap((fields) => {
    const [entries, offsets] = [valueAt(fields, path), offsetsIn(fields)];
    return isList(entries) ? { fields, entries, offsets, start: Math.max(0, ...offsets) } : [];
  });
  const placed = new Map<Fields, Slice & Placement>();
  for (const slice of slices.toSorted((a, b) => a.start - b.start || b.entries.length - a.entries.length)) {
    const others = [...placed.values()];
    const { shift, group } = others.find((other) => beginAlike(slice, other)) ??
      others.flatMap((other) => bySharedEntry(slice, other) ?? [])[0] ?? {
        shift: slice.start,
        group: slice.offsets.length === 0 ? 0 : placed.size,
      };
    placed.set(slice.fields, { ...slice, shift, group });
  }
  const lowest = Math.min(0, ...[...placed.values()].map(({ shift }) => shift));
  return new Map([...placed].map(([fields, { shift, group }]) => [fields, { shift: shift - lowest, group }]));
}

function offsetsIn(value: Value, name = '', depth = 0): number[] {
  if (typeof value === 'number') return offsetName.test(name) ? [value] : [];
  if (depth === depthMax || isList(value)) return [];
  return entriesOf(value).flatMap(([key, part]) => offsetsIn(part, `${name}.${key}`, depth + 1));
}

function beginAlike(a: Slice, b: Slice): boolean {
  return a.offsets.length > 0 ? isEqual(a.offsets, b.offsets) : isEqual(a.entries[0], b.entries[0]);
}

function bySharedEntry({ entries }: Slice, other: Slice & Placement): Placement | undefined {
  const texts = other.entries.map((entry) => JSON.stringify(entry));
  for (const [at, entry] of entries.entries()) {
    const text = JSON.stringify(entry);
    const found = texts.indexOf(text);
    if (found >= 0 && found === texts.lastIndexOf(text) && commandOf(entry) !== '')
      return { shift: other.shift + found - at, group: other.group };
  }
  return undefined;
}
