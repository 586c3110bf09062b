/**
 * Describes the operation that is chosen or pointed at: its effect, its place in the order, and the state
 * around it.
 */
export const details = String.raw`
const panel = document.getElementById('details');
const hint = panel.firstElementChild;
/** The operation that the panel tells of, and the one it returns to when the pointer leaves. */
let panelOperation, chosen;

function make(tag, className, ...inner) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...inner);
  return element;
}

function show(operation) {
  if (operation === panelOperation) return;
  panelOperation = operation;
  panel.replaceChildren(...(operation ? paragraphsOn(operation) : [hint]));
  repaint();
}

function paragraphsOn(operation) {
  const { id, process, call, end, text, isRefused } = operation;
  const time = end === Infinity ? 'from ' + moment(call) + ', never answered'
    : moment(call) + ' to ' + moment(end);
  const refused = isRefused ? ', refused' : '';
  return [
    make('p', '', make('code', 'what', text), ' ', make('span', 'soft', 'process ' + process + ', ' + time + refused + ', operation ' + id)),
    make('p', '', [placeOf(operation), roleOf(operation)].join(' ')),
    make('p', 'states', ...statesAround(operation)),
  ];
}

function placeOf(operation) {
  const { key, number, isRefused, call } = operation;
  if (operation === key.breaking) return 'No order explains this answer and all that ended before it.';
  if (number) return 'Takes effect as number ' + number + ' of ' + key.order.length + ' in the order that was found.';
  if (isRefused) return 'It was refused, and has no place in the order.';
  if (!key.states && !key.order.length) return 'No order was found.';
  return call < key.until ? 'The order that was found does without it.' : 'The order ends before it.';
}

function roleOf({ kind, isBounding }) {
  if (isBounding) return 'It is part of the contradiction, and so is its time.';
  if (kind === 'core') return 'It is part of the contradiction.';
  return kind === 'support' ? 'The contradiction builds on it.' : '';
}

function statesAround(operation) {
  const { key, number } = operation;
  const done = (number ?? key.order.length + 1) - 1;
  if (!key.states || done > key.states.changes.length) return [];
  if (operation === key.breaking) return ['State ', ...excerpt(stateAfter(key, done), 0, 0), ' → impossible'];
  const change = key.states.changes[number - 1];
  if (change === undefined) return [];
  const after = stateAfter(key, number);
  if (change === 0) return ['State ', ...excerpt(after, 0, 0), ' stays'];
  const before = stateAfter(key, number - 1), [start, kept] = change;
  return ['State ', ...excerpt(before, start, before.length - kept), ' → ', ...excerpt(after, start, after.length - kept)];
}

/** A text with a part of it marked. A long text is cut to the surroundings of that part. */
function excerpt(text, from, to) {
  const around = 40, longest = 120;
  const begin = from > around ? from - around : 0;
  const marked = text.slice(from, to);
  return [make('code', '',
    (begin > 0 ? '…' : '') + text.slice(begin, from),
    make('mark', '', marked.length > longest ? marked.slice(0, longest) + '…' : marked),
    text.slice(to, to + around) + (to + around < text.length ? '…' : ''),
  )];
}
`;
