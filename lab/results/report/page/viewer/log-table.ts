/** Renders a field that looks like a log in compact form, with one row for each node. */
import { startsWith, valueAt } from '../../../../formats/recording/fields.ts';
import type { FieldPath, Fields, Value } from '../../../../formats/recording/recording.ts';
import { joined, markup, type Content, type Markup } from '../../../../support/escape.ts';
import { termColour } from '../../../../explain/diagram/colours.ts';
import { alignLogs } from './align-logs.ts';
import { commandOf, indexesOf, termOf } from './logs.ts';
import type { NodeColumn } from './node-columns.ts';
import { classes, runsOf, valueLink, type PaneContext } from './pane.ts';
import { entriesOf, formatPath, formatValue, isEqual } from '../../../../formats/recording/values.ts';

interface Cell {
  readonly key: string;
  readonly entry: Value;
  /** Cells of different groups may have different indexes. */
  readonly group: number;
}

/** The entries by their index if that is known, and otherwise as `alignLogs` has placed them. */
type Log = ReadonlyMap<number, Cell>;

interface LogRow {
  readonly label: Content;
  /** Undefined for a log that no longer exists. */
  readonly node?: string;
  readonly log: Log;
  readonly before?: Log | undefined;
}

const entriesShown = 8;
const markedShown = 5;
const tooltipLengthMax = 600;

export function logTable(context: PaneContext, columns: readonly NodeColumn[], path: FieldPath): Markup {
  const { session, texts } = context;
  const hasIndexes = columns.every((column) =>
    [column.fields, column.before, column.beforeStop].every(
      (fields) => indexesOf(column, fields, path) !== undefined,
    ),
  );
  const versions = columns.flatMap(({ fields, before, beforeStop }) =>
    [fields, before ?? [], beforeStop ?? []].flat(),
  );
  const placements = hasIndexes ? undefined : alignLogs(versions, path);
  const { event } = session.row;
  const rows = columns.flatMap((column): LogRow[] => {
    const { id, state, fields, before, beforeStop } = column;
    const logOf = (version: Fields): Log => {
      const indexes = hasIndexes ? indexesOf(column, version, path) : undefined;
      const { shift = 0, group = 0 } = placements?.get(version) ?? {};
      return new Map(
        entriesOf(valueAt(version, path)).map(([key, entry], at) => [
          indexes?.[at] ?? Number(key) + shift,
          { key, entry, group },
        ]),
      );
    };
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
    return valueAt(fields, path) === undefined ? stopped : [...stopped, now];
  });
  const differs = (slot: number): boolean => {
    const cells = rows.flatMap(({ log }) => log.get(slot) ?? []);
    return cells.some((a) => cells.some((b) => a.group === b.group && areInConflict(a, b)));
  };
  const runs = foldedSlots(rows, session.data.marked?.slice(0, markedShown) ?? [], [
    differs,
    (slot) => rows.some((row) => isHighlighted(context, row, path, slot)),
    (slot) => rows.some((row) => isChanged(row, slot)),
  ]);
  const across = (render: (slot: number) => Markup): Content =>
    runs.map(({ isShown, items }) => (isShown ? items.map(render) : markup`<td class="soft">⋯</td>`));
  const head = (slot: number): Markup =>
    differs(slot)
      ? markup`<th scope="col" class="${classes({ differs: true, 'in-view': session.place === session.start })}">≠ ${slot}</th>`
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

/**
 * Keeps the first slot that matches each test, with its neighbours, and the end of each log. A marked slot is shown
 * even if no log has it, because its entry may be the one that was lost.
 */
function foldedSlots(
  rows: readonly LogRow[],
  marked: readonly number[],
  tests: readonly ((slot: number) => boolean)[],
): { isShown: boolean; items: number[] }[] {
  const slots = [
    ...new Set([...marked, ...rows.flatMap(({ log, before = log }) => [...log.keys(), ...before.keys()])]),
  ].toSorted((a, b) => a - b);
  const firsts = tests.flatMap((test) => slots.find(test) ?? []);
  const wanted = [
    ...marked,
    ...firsts,
    ...slots.slice(-1),
    ...[...marked.slice(0, 1), ...firsts].flatMap((slot) => [slot - 1, slot + 1]),
    ...rows.flatMap(({ log }) => [...log.keys()].slice(-1)),
    ...slots.toReversed(),
  ];
  const shown = new Set([...new Set(wanted)].filter((slot) => slots.includes(slot)).slice(0, entriesShown));
  return runsOf(slots, (slot) => shown.has(slot));
}

/** A first element without a command may only stand for the snapshot, and need not have its term. */
function areInConflict(a: Cell, b: Cell): boolean {
  const placeholders = [a, b].filter(({ key, entry }) => key === '0' && commandOf(entry) === '');
  if (placeholders.length === 0) return !isSameEntry(a.entry, b.entry);
  return placeholders.every(({ entry }) => (termOf(entry) ?? 0) > 0) && termOf(a.entry) !== termOf(b.entry);
}

/** An entry without a command may lack the key, or have null. */
function isSameEntry(a: Value, b: Value | undefined): boolean {
  const filled = (entry: Value | undefined): Fields =>
    Object.fromEntries(entriesOf(entry).filter(([, part]) => part !== null));
  return isEqual(filled(a), filled(b));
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
