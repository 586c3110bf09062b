/**
 * The details panel for the selected or hovered operation, with its position in the
 * linearization and the states before and after it.
 */
import { byId, make } from './elements.ts';
import { repaint } from './frame.ts';
import type { Bar } from './key.ts';
import { stateAfter } from './order.ts';
import { moment } from './view.ts';

const panel = byId('details', HTMLElement);
const hint = [...panel.children];
/** The operation shown in the panel. */
export let panelOperation: Bar | undefined;

export function show(operation: Bar | undefined): void {
  if (operation === panelOperation) return;
  panelOperation = operation;
  panel.replaceChildren(...(operation ? paragraphsOn(operation) : hint));
  repaint();
}

function paragraphsOn(operation: Bar): Element[] {
  const { id, process, call, end, text, isRefused } = operation;
  const time =
    end === Infinity ? 'from ' + moment(call) + ', no response' : moment(call) + ' to ' + moment(end);
  const refused = isRefused ? ', failed' : '';
  return [
    make(
      'p',
      '',
      make('code', 'what', text),
      ' ',
      make('span', 'soft', `process ${process}, ${time}${refused}, operation ${id}`),
    ),
    make('p', '', [placeOf(operation), roleOf(operation)].join(' ')),
    make('p', 'states', ...statesAround(operation)),
  ];
}

function placeOf(operation: Bar): string {
  const { key, number, isRefused, call } = operation;
  if (operation === key.breaking)
    return 'No linearization allows this response together with all earlier ones.';
  if (number) return `Takes effect as number ${number} of ${key.order.length} in the linearization.`;
  if (isRefused) return 'It failed, so it is not in the linearization.';
  if (!key.states && !key.order.length) return 'No linearization was found.';
  return call < key.until ? 'The linearization does not need it.' : 'The linearizable prefix ends before it.';
}

function roleOf({ kind, isBounding }: Bar): string {
  if (isBounding) return 'It is part of the contradiction, and its timing matters.';
  if (kind === 'core') return 'It is part of the contradiction.';
  return kind === 'support' ? 'The contradiction depends on it.' : '';
}

function statesAround(operation: Bar): (Element | string)[] {
  const { key, number } = operation;
  const done = (number ?? key.order.length + 1) - 1;
  if (!key.states || done > key.states.changes.length) return [];
  if (operation === key.breaking) return ['State ', ...excerpt(stateAfter(key, done), 0, 0), ' → impossible'];
  if (number === undefined) return [];
  const change = key.states.changes[number - 1];
  if (change === undefined) return [];
  const after = stateAfter(key, number);
  if (change === 0) return ['State ', ...excerpt(after, 0, 0), ' unchanged'];
  const before = stateAfter(key, number - 1),
    [start, kept] = change;
  return [
    'State ',
    ...excerpt(before, start, before.length - kept),
    ' → ',
    ...excerpt(after, start, after.length - kept),
  ];
}

/** Renders text with one part highlighted. Long text is truncated around that part. */
function excerpt(text: string, from: number, to: number): Element[] {
  const around = 40,
    longest = 120;
  const begin = from > around ? from - around : 0;
  const marked = text.slice(from, to);
  return [
    make(
      'code',
      '',
      (begin > 0 ? '…' : '') + text.slice(begin, from),
      make('mark', '', marked.length > longest ? marked.slice(0, longest) + '…' : marked),
      text.slice(to, to + around) + (to + around < text.length ? '…' : ''),
    ),
  ];
}
