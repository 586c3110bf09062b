/**
 * Page script: the details panel for the selected or hovered operation, with its position in the
 * linearization and the states before and after it.
 */
export const details = String.raw`
const panel = document.getElementById('details');
const hint = panel.firstElementChild;
/** The operation shown in the panel, and the selected one, which is shown again when the pointer leaves. */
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
  const time = end === Infinity ? 'from ' + moment(call) + ', no response'
    : moment(call) + ' to ' + moment(end);
  const refused = isRefused ? ', failed' : '';
  return [
    make('p', '', make('code', 'what', text), ' ', make('span', 'soft', 'process ' + process + ', ' + time + refused + ', operation ' + id)),
    make('p', '', [placeOf(operation), roleOf(operation)].join(' ')),
    make('p', 'states', ...statesAround(operation)),
  ];
}

function placeOf(operation) {
  const { key, number, isRefused, call } = operation;
  if (operation === key.breaking) return 'No linearization allows this response together with all earlier ones.';
  if (number) return 'Takes effect as number ' + number + ' of ' + key.order.length + ' in the linearization.';
  if (isRefused) return 'It failed, so it is not in the linearization.';
  if (!key.states && !key.order.length) return 'No linearization was found.';
  return call < key.until ? 'The linearization does not need it.' : 'The linearizable prefix ends before it.';
}

function roleOf({ kind, isBounding }) {
  if (isBounding) return 'It is part of the contradiction, and its timing matters.';
  if (kind === 'core') return 'It is part of the contradiction.';
  return kind === 'support' ? 'The contradiction depends on it.' : '';
}

function statesAround(operation) {
  const { key, number } = operation;
  const done = (number ?? key.order.length + 1) - 1;
  if (!key.states || done > key.states.changes.length) return [];
  if (operation === key.breaking) return ['State ', ...excerpt(stateAfter(key, done), 0, 0), ' → impossible'];
  const change = key.states.changes[number - 1];
  if (change === undefined) return [];
  const after = stateAfter(key, number);
  if (change === 0) return ['State ', ...excerpt(after, 0, 0), ' unchanged'];
  const before = stateAfter(key, number - 1), [start, kept] = change;
  return ['State ', ...excerpt(before, start, before.length - kept), ' → ', ...excerpt(after, start, after.length - kept)];
}

/** Renders text with one part highlighted. Long text is truncated around that part. */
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
