/** Renders the fields of the nodes side by side. */
import { isContainer, startsWith, valueAt } from '../../../../formats/recording/fields.ts';
import type { FieldPath, Value } from '../../../../formats/recording/recording.ts';
import { joined, markup, nothing, type Markup } from '../../../../support/escape.ts';
import { logTable } from './log-table.ts';
import { logPathsIn } from './logs.ts';
import { nodeColumns, type NodeColumn } from './node-columns.ts';
import { classes, valueLink, type PaneContext } from './pane.ts';
import { entriesOf, formatPath, formatValue, isEqual, isList } from '../../../../formats/recording/values.ts';

const cellLengthMax = 80;
const tooltipLengthMax = 600;

export function nodesPane(context: PaneContext): Markup {
  const { session, texts, language } = context;
  const columns = nodeColumns(session);
  if (columns.length === 0) return markup`<p class="note">${texts.noFields}</p>`;
  const heads = columns.map(
    ({ id, state }) =>
      markup`<th scope="col" class="${classes({ active: id === session.row.event?.node })}">${id} <span class="soft">${texts.states[state]}</span></th>`,
  );
  const logs = logPathsIn(columns);
  const note = session.data.stateNote?.[language];
  return joined([
    logs.map((path) => logTable(context, columns, path)),
    markup`<table class="fields" style="--nodes:${columns.length}"><thead><tr><th scope="col">${texts.field}</th>${heads}</tr></thead>`,
    markup`<tbody>${fieldRows(context, columns, logs, [])}</tbody></table>`,
    note === undefined ? nothing : markup`<p class="note">${note}</p>`,
  ]);
}

function fieldRows(
  context: PaneContext,
  columns: readonly NodeColumn[],
  logs: readonly FieldPath[],
  parent: FieldPath,
): Markup[] {
  const { session, on } = context;
  const keysAt = (path: FieldPath): string[] =>
    columns.flatMap(({ fields, before }) =>
      [fields, before].flatMap((each) => entriesOf(valueAt(each, path)).map(([key]) => key)),
    );
  return [...new Set(keysAt(parent))].flatMap((name) => {
    const path = [...parent, name];
    const key = JSON.stringify(path);
    const isLog = logs.some((log) => startsWith(path, log));
    // A reported log is only an excerpt, whose length and positions mean nothing.
    if (isLog && session.data.recording === undefined) return [];
    const hasHighlight = session.place.values?.paths.some(
      (each) => each.length > path.length && startsWith(each, path),
    );
    const isOpen = session.opened.get(key) ?? (hasHighlight === true && !isLog);
    const label =
      keysAt(path).length === 0
        ? name || '""'
        : markup`<button aria-expanded="${String(isOpen)}" ${on(`open ${key}`, () => session.opened.set(key, !isOpen))}>${name}</button>`;
    return [
      markup`<tr><th scope="row" style="--depth:${parent.length}" title="${formatPath(path)}">${label}</th>${columns.map((column) => cell(context, column, path, isLog))}</tr>`,
      ...(isOpen ? fieldRows(context, columns, logs, path) : []),
    ];
  });
}

function cell(
  context: PaneContext,
  { id, fields, before }: NodeColumn,
  path: FieldPath,
  isLog: boolean,
): Markup {
  const [value, old] = [valueAt(fields, path), valueAt(before ?? fields, path)];
  if (value === undefined && old === undefined) return markup`<td></td>`;
  const { node, paths = [] } = context.session.place.values ?? {};
  const rank =
    node === id ? paths.findIndex((each) => each.length === path.length && startsWith(each, path)) : -1;
  const changed = !isEqual(value, old);
  const content = [
    changed && old !== undefined && !isContainer(value) ? markup`<del>${brief(old)}</del> ` : nothing,
    value === undefined ? nothing : markup`<span>${brief(value)}</span>`,
  ];
  const style = classes({ changed, highlighted: rank >= 0, 'in-view': rank === 0 && !isLog });
  return markup`<td class="${style}" title="${value === undefined ? '' : formatValue(value, tooltipLengthMax)}">${valueLink(context, id, path, content)}</td>`;
}

function brief(value: Value): string {
  return `${isList(value) && value.some(isContainer) ? `(${value.length}) ` : ''}${formatValue(value, cellLengthMax)}`;
}
