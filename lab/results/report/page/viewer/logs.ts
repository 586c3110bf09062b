/** Finds the fields that look like a log, and the indexes of their entries. */
import { isContainer, valueAt } from '../../../../formats/recording/fields.ts';
import type { FieldPath, Fields, Value } from '../../../../formats/recording/recording.ts';
import { entriesOf, formatValue, isEqual, isList } from '../../../../formats/recording/values.ts';
import type { NodeColumn } from './node-columns.ts';

const depthMax = 3;
const commandLengthMax = 6;

/** A log is a list, or a map by number, whose elements all have a term. Its name does not matter. */
export function logPathsIn(columns: readonly NodeColumn[]): FieldPath[] {
  const search = (value: Value | undefined, path: FieldPath): FieldPath[] => {
    const parts = entriesOf(value).filter(([, part]) => part !== null);
    const isNumbered = parts.length > 0 && parts.every(([key]) => /^\d+$/.test(key));
    if (isNumbered) return parts.every(([, part]) => termOf(part) !== undefined) ? [path] : [];
    return path.length < depthMax ? parts.flatMap(([key, part]) => search(part, [...path, key])) : [];
  };
  const paths = columns.flatMap(({ fields, before, beforeStop }) =>
    [fields, before, beforeStop].flatMap((each) => search(each, [])),
  );
  return [...new Map(paths.map((path) => [JSON.stringify(path), path])).values()];
}

/** The term of a tuple is its first element. */
const termName = /^(?:t|0)$|term/i;
const indexName = /^(?:log_?)?(?:index|idx)$/i;

function numberNamed(entry: Value, name: RegExp): number | undefined {
  const value = entriesOf(entry).find(([key]) => name.test(key))?.[1];
  return typeof value === 'number' ? value : undefined;
}

export const termOf = (entry: Value): number | undefined => numberNamed(entry, termName);

/** Returns what tells an entry from others of its term: the value that it writes, or else its last word. */
export function commandOf(entry: Value): string {
  const leaves = (value: Value): [string, Value][] =>
    entriesOf(value).flatMap(([key, part]) => (isContainer(part) ? leaves(part) : [[key, part]]));
  const others = leaves(entry).filter(
    ([key, value]) => value !== null && !termName.test(key) && !indexName.test(key),
  );
  const [, value = ''] = others.find(([key]) => /^value$/i.test(key)) ?? others.at(-1) ?? [];
  const word = typeof value === 'string' ? (value.split(' ').at(-1) ?? '') : formatValue(value, Infinity);
  return word.length > commandLengthMax ? `…${word.slice(1 - commandLengthMax)}` : word;
}

/**
 * Returns the index of each entry, if the entries or the node's status give them. Logs behind different snapshots
 * line up only by index.
 */
export function indexesOf(
  { reports = [] }: NodeColumn,
  fields: Fields | undefined,
  path: FieldPath,
): number[] | undefined {
  const log = valueAt(fields, path);
  const own = entriesOf(log).map(([, entry]) => numberNamed(entry, indexName) ?? NaN);
  // A faulty log may have an index twice, and both entries must then be shown.
  if (own.every((index, at) => index > (own[at - 1] ?? -1))) return own;
  // In the middle of an event, a log is like one that the node has reported on only at its start.
  const agreeingOn = (part: FieldPath) =>
    reports.find((each) => isEqual(valueAt(each.fields, part), valueAt(fields, part)));
  const report = agreeingOn(path) ?? agreeingOn([...path, '0']);
  const { lastLogIndex, snapshotIndex = 0 } = report?.status ?? {};
  const reported = valueAt(report?.fields, path);
  if (typeof lastLogIndex !== 'number' || !isList(reported)) return undefined;
  const first = lastLogIndex - reported.length + 1;
  return first === snapshotIndex || first - 1 === snapshotIndex ? own.map((_, at) => first + at) : undefined;
}
