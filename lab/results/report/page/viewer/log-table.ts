/** Renders a field that looks like a log in compact form, with one row for each node. */
import { isContainer, startsWith, valueAt } from '../../../../formats/recording/fields.ts';
import type { FieldPath, Fields, Value } from '../../../../formats/recording/recording.ts';
import { joined, markup, type Content, type Markup } from '../../../../support/escape.ts';
import { termColour } from '../../../diagram/colours.ts';
import type { NodeColumn } from './node-columns.ts';
import { classes, runsOf, valueLink, type PaneContext } from './pane.ts';
import { entriesOf, formatPath, formatValue, isEqual } from '../../values.ts';

/** The entries by their index if they have one, and otherwise by their key in the field. */
type Log = ReadonlyMap<number, { readonly key: string; readonly entry: Value }>;

interface LogRow {
  readonly label: Content;
  /** Undefined for a log that no longer exists. */
  readonly node?: string;
  readonly log: Log;
  readonly before?: Log | undefined;
}

const depthMax = 3;
const entriesShown = 8;
const commandLengthMax = 12;
const tooltipLengthMax = 600;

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

const termOf = (entry: Value): number | undefined => numberNamed(entry, termName);

/** Returns what tells an entry from others of its term: the value that it writes, or else its last word. */
function commandOf(entry: Value): string {
  const leaves = (value: Value): [string, Value][] =>
    entriesOf(value).flatMap(([key, part]) => (isContainer(part) ? leaves(part) : [[key, part]]));
  const others = leaves(entry).filter(
    ([key, value]) => value !== null && !termName.test(key) && !indexName.test(key),
  );
  const [, value = ''] = others.find(([key]) => /^value$/i.test(key)) ?? others.at(-1) ?? [];
  return typeof value === 'string'
    ? (value.split(' ').at(-1) ?? '').slice(-commandLengthMax)
    : formatValue(value, commandLengthMax);
}

export function logTable(context: PaneContext, columns: readonly NodeColumn[], path: FieldPath): Markup {
  const { session, texts } = context;
  const partsOf = (fields: Fields | undefined): [string, Value][] => entriesOf(valueAt(fields, path));
  // A faulty log may have an index twice, and both entries must then be shown.
  const hasIndexes = columns
    .flatMap(({ fields, before, beforeStop }) => [fields, before, beforeStop])
    .every((fields) =>
      partsOf(fields)
        .map(([, entry]) => numberNamed(entry, indexName) ?? NaN)
        .every((index, at, all) => index > (all[at - 1] ?? -1)),
    );
  const logOf = (fields: Fields): Log =>
    new Map(
      partsOf(fields).map(([key, entry]) => [
        Number(hasIndexes ? numberNamed(entry, indexName) : key),
        { key, entry },
      ]),
    );
  const { event } = session.row;
  const rows = columns.flatMap(({ id, state, fields, before, beforeStop }): LogRow[] => {
    const isCompared =
      state === 'down' || columns.length === 1 || (event?.node === id && event.input.kind === 'start');
    const stopped =
      beforeStop !== undefined && isCompared
        ? [{ label: markup`${id} <span class="soft">${texts.beforeStop}</span>`, log: logOf(beforeStop) }]
        : [];
    const now = {
      label: id,
      node: id,
      log: logOf(fields),
      before: session.data.recording && before && logOf(before),
    };
    return state === 'down' ? stopped : [...stopped, now];
  });
  const differs = (slot: number): boolean =>
    rows
      .flatMap(({ log }) => log.get(slot) ?? [])
      .some(({ entry }, _, [first]) => !isEqual(entry, first?.entry));
  const runs = foldedSlots(rows, [
    differs,
    (slot) => rows.some((row) => isHighlighted(context, row, path, slot)),
    (slot) => rows.some((row) => isChanged(row, slot)),
  ]);
  const across = (render: (slot: number) => Markup): Content =>
    runs.map(({ isShown, items }) => (isShown ? items.map(render) : markup`<td class="soft">⋯</td>`));
  const head = (slot: number): Markup =>
    differs(slot)
      ? markup`<th scope="col" class="differs">≠ ${slot}</th>`
      : markup`<th scope="col">${slot}</th>`;
  return joined([
    markup`<p class="note"><b class="mono">${formatPath(path)}</b> ${hasIndexes ? texts.byIndex : texts.byPosition}</p>`,
    markup`<table class="log"><tr><td></td>${across(head)}</tr>`,
    rows.map(
      (row) =>
        markup`<tr><th scope="row">${row.label}</th>${across((slot) => entryCell(context, row, path, slot))}</tr>`,
    ),
    markup`</table>`,
  ]);
}

/** Keeps the first slot that matches each test, with its neighbours, and the end of each log. */
function foldedSlots(
  rows: readonly LogRow[],
  tests: readonly ((slot: number) => boolean)[],
): { isShown: boolean; items: number[] }[] {
  const slots = [
    ...new Set(rows.flatMap(({ log, before = log }) => [...log.keys(), ...before.keys()])),
  ].toSorted((a, b) => a - b);
  const firsts = tests.flatMap((test) => slots.find(test) ?? []);
  const wanted = [
    ...firsts,
    ...slots.slice(-1),
    ...firsts.flatMap((slot) => [slot - 1, slot + 1]),
    ...rows.flatMap(({ log }) => [...log.keys()].slice(-1)),
    ...slots.toReversed(),
  ];
  const shown = new Set([...new Set(wanted)].filter((slot) => slots.includes(slot)).slice(0, entriesShown));
  return runsOf(slots, (slot) => shown.has(slot));
}

function isChanged({ log, before = log }: LogRow, slot: number): boolean {
  return !isEqual(log.get(slot)?.entry, before.get(slot)?.entry);
}

function isHighlighted(
  { session: { place, data } }: PaneContext,
  { node, log }: LogRow,
  path: FieldPath,
  slot: number,
): boolean {
  const key = log.get(slot)?.key;
  if (key === undefined || node === undefined) return false;
  if (place.values?.node !== node) return data.marked?.includes(slot) === true;
  return place.values.paths.some((each) => startsWith(each, [...path, key]));
}

function entryCell(context: PaneContext, row: LogRow, path: FieldPath, slot: number): Markup {
  const { node, log, before } = row;
  const found = log.get(slot) ?? before?.get(slot);
  if (found === undefined) return markup`<td></td>`;
  const { key, entry } = found;
  const term = termOf(entry);
  const text = markup`<b>${term ?? '–'}</b> <span>${commandOf(entry)}</span>`;
  const style = classes({
    entry: true,
    changed: isChanged(row, slot),
    removed: !log.has(slot),
    highlighted: isHighlighted(context, row, path, slot),
  });
  const content =
    node === undefined
      ? markup`<span class="value">${text}</span>`
      : valueLink(context, node, [...path, key], text);
  return markup`<td class="${style}" style="--term:${termColour(term ?? 0)}" title="${formatValue(entry, tooltipLengthMax)}">${content}</td>`;
}
