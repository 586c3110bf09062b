/** Page script: one section per key, and the handlers for buttons, keyboard and pointer. */
export const controls = String.raw`
const axis = document.getElementById('axis');
const sections = document.getElementById('keys');
const filter = document.getElementById('filter');
/** Maximum number of keys shown at once. The others can be found with the search box. */
const sectionsMax = 100;

axis.style.height = 22 + rows.length * rowHeight + 'px';

const observer = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries) {
    target.key.isOnScreen = isIntersecting;
    // Free the memory of an off-screen canvas.
    if (!isIntersecting) target.width = 0;
  }
  repaint();
}, { rootMargin: '200px' });

function sectionOf(key) {
  const canvas = make('canvas', '');
  key.canvas = canvas;
  canvas.key = key;
  canvas.tabIndex = 0;
  canvas.style.height = heightOf(key) * (key.lanes.length + (key.turns.length > 0 ? 1 : 0)) + 'px';
  canvas.role = 'slider';
  canvas.ariaLabel = 'Operations' + (key.key && ' on key ' + key.key);
  canvas.ariaValueMin = 1;
  canvas.ariaValueMax = key.operations.length;
  canvas.ariaValueNow = 1;
  observer.observe(canvas);
  const verdict = key.verdict + (key.anomaly ? ': ' + key.anomaly : '');
  const heading = make('h2', '', key.key ? 'Key ' : 'All operations ', make('code', '', key.key), ' ', make('span', 'verdict ' + key.verdict, verdict));
  const button = make('button', '', 'Show the contradiction');
  button.onclick = () => showCore(key);
  button.hidden = key.core.length === 0;
  return make('section', '', heading, button, make('p', '', key.sentence ?? key.reason ?? ''), canvas);
}

function showKeys() {
  observer.disconnect();
  for (const key of data.keys) key.isOnScreen = false;
  const named = data.keys.filter(({ key }) => key.includes(filter.value));
  const hidden = named.length - sectionsMax;
  sections.replaceChildren(...named.slice(0, sectionsMax).map(sectionOf));
  if (hidden > 0) sections.append(make('p', 'soft', hidden + ' more keys: find them by name.'));
  if (named.length === 0 && filter.value) sections.append(make('p', 'soft', 'No key has that in its name.'));
}

function showCore(key) {
  const from = Math.min(...key.core.map(({ call }) => call));
  const to = Math.max(...key.core.map(({ call, end }) => (end === Infinity ? call : end)));
  const margin = (to - from) * 0.15 || length / 100;
  look(from - margin, to + margin * 2);
  choose(key.breaking ?? key.core.at(-1));
}

function choose(operation) {
  chosen = operation;
  show(operation);
  const { call, point = call, text, number, key } = operation;
  const place = key.sequence.indexOf(operation) + 1;
  key.canvas.ariaValueNow = place;
  key.canvas.ariaValueText = text + (number <= key.states?.changes.length ? ', state ' + stateAfter(key, number) : '');
  const margin = (view.to - view.from) * 0.05;
  if (point < view.from + margin || point > view.to - margin) move((point - view.from) / (view.to - view.from) - 0.5);
}

/**
 * Returns the operation under the pointer. In the state row, that is the operation that produced the state.
 */
function operationAt({ target: { key }, offsetX, offsetY }) {
  const row = Math.floor(offsetY / heightOf(key)) - (key.turns.length > 0 ? 1 : 0);
  const position = positionAt(offsetX);
  if (offsetX < gutter) return undefined;
  if (row < 0) return position < key.until ? key.order[key.turns[lastBefore(key.turns, position, ({ point }) => point)].place - 1] : undefined;
  const lane = key.lanes[row];
  if (!lane) return undefined;
  const place = lastBefore(lane, positionAt(offsetX + 2), ({ call }) => call);
  const { left, right } = edges(lane, place);
  return left <= offsetX + 2 && offsetX <= right + 2 ? lane[place] : undefined;
}

let drag;
sections.onpointerdown = (event) => {
  if (!event.target.key || event.button !== 0) return;
  drag = { from: event.clientX, view: { ...view }, moved: false };
};
sections.onpointermove = (event) => {
  if (drag) {
    const pixels = drag.from - event.clientX;
    if (!drag.moved && Math.abs(pixels) < 4) return;
    if (!drag.moved) event.target.setPointerCapture(event.pointerId);
    drag.moved = true;
    const by = (pixels / (width - gutter)) * (drag.view.to - drag.view.from);
    look(drag.view.from + by, drag.view.to + by);
  } else if (event.target.key) {
    const operation = operationAt(event);
    event.target.style.cursor = operation ? 'pointer' : 'grab';
    show(operation ?? chosen);
  }
};
sections.onpointerup = (event) => {
  const operation = drag && !drag.moved && operationAt(event);
  drag = undefined;
  if (operation) choose(operation);
};
sections.onpointercancel = () => { drag = undefined; };
sections.onpointerleave = () => show(chosen);
sections.addEventListener('wheel', (event) => {
  if (!event.ctrlKey && !event.metaKey) return;
  event.preventDefault();
  zoom(event.deltaY > 0 ? 1.25 : 0.8, positionAt(event.clientX));
}, { passive: false });

sections.onkeydown = (event) => {
  const { key } = event.target;
  if (!key || event.ctrlKey || event.metaKey || event.altKey) return;
  const at = chosen?.key === key ? key.sequence.indexOf(chosen) : -1;
  const to = { ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: key.sequence.length - 1 }[event.key];
  if (to !== undefined) choose(key.sequence[Math.min(Math.max(to, 0), key.sequence.length - 1)]);
  else if (event.key === '+') zoom(0.8);
  else if (event.key === '-') zoom(1.25);
  else return;
  event.preventDefault();
};

document.getElementById('closer').onclick = () => zoom(0.5);
document.getElementById('farther').onclick = () => zoom(2);
document.getElementById('whole').onclick = () => look(whole.from, whole.to);
filter.oninput = showKeys;
new ResizeObserver(() => {
  width = document.documentElement.clientWidth;
  repaint();
}).observe(document.body);
matchMedia('(prefers-color-scheme: dark)').onchange = repaint;

const counts = ['illegal', 'undecided', 'linearizable']
  .map((verdict) => [data.keys.filter((key) => key.verdict === verdict).length, verdict])
  .filter(([count]) => count > 0);
document.getElementById('summary').textContent = operations.length + ' operations'
  + (data.keys.length > 1 ? ' on ' + data.keys.length + ' keys: ' + counts.map((each) => each.join(' ')).join(', ') : '');
filter.hidden = data.keys.length < 8;

const kinds = new Set(operations.map(({ kind }) => kind));
if (operations.some(({ number }) => number)) kinds.add('effect');
if (data.keys.some(({ until }) => until < Infinity)) kinds.add('until');
const meanings = {
  ok: 'completed', info: 'unknown outcome', fail: 'failed', core: 'contradiction', support: 'needed for the contradiction',
  effect: 'linearization point', until: 'not linearizable from here on',
};
const legend = Object.entries(meanings).filter(([kind]) => kinds.has(kind));
document.getElementById('legend').append(...legend.map(([kind, meaning]) => make('li', kind, meaning)));

showKeys();
show(undefined);
if (data.keys[0]?.core.length > 0) showCore(data.keys[0]); else repaint();
`;
