/** The entry point of the page: one section per key, and the handlers for buttons, keyboard and pointer. */
import type { Verdict } from '../../result.ts';
import { show } from './details.ts';
import { byId, make } from './elements.ts';
import { paintWith, repaint } from './frame.ts';
import { data, operations } from './history.ts';
import type { Bar, Key } from './key.ts';
import { stateAfter } from './order.ts';
import { edges, heightOf, lastBefore, paintPage } from './paint.ts';
import { fitWidth, gutter, length, look, move, positionAt, view, whole, width, zoom } from './view.ts';

const sections = byId('keys', HTMLElement);
const filter = byId('filter', HTMLInputElement);
/** Maximum number of keys shown at once. The others can be found with the search box. */
const sectionsMax = 100;

/** The selected operation, which is shown again when the pointer leaves. */
let chosen: Bar | undefined;

const keysByCanvas = new WeakMap<EventTarget, Key>();
const keyOf = (target: EventTarget | null): Key | undefined =>
  target ? keysByCanvas.get(target) : undefined;

const observer = new IntersectionObserver(
  (entries) => {
    for (const { target, isIntersecting } of entries) {
      const key = keyOf(target);
      if (key?.canvas !== target) continue;
      key.isOnScreen = isIntersecting;
      // Free the memory of an off-screen canvas.
      if (!isIntersecting) key.canvas.width = 0;
    }
    repaint();
  },
  { rootMargin: '200px' },
);

function sectionOf(key: Key): HTMLElement {
  const canvas = make('canvas', '');
  key.canvas = canvas;
  keysByCanvas.set(canvas, key);
  canvas.tabIndex = 0;
  canvas.style.height = `${heightOf(key) * (key.lanes.length + (key.turns.length > 0 ? 1 : 0))}px`;
  canvas.role = 'slider';
  canvas.ariaLabel = 'Operations' + (key.key && ' on key ' + key.key);
  canvas.ariaValueMin = '1';
  canvas.ariaValueMax = String(key.operations.length);
  canvas.ariaValueNow = '1';
  observer.observe(canvas);
  const verdict = key.verdict + (key.anomaly ? ': ' + key.anomaly : '');
  const heading = make(
    'h2',
    '',
    key.key ? 'Key ' : 'All operations ',
    make('code', '', key.key),
    ' ',
    make('span', 'verdict ' + key.verdict, verdict),
  );
  const button = make('button', '', 'Show the contradiction');
  button.onclick = () => showCore(key);
  button.hidden = key.core.length === 0;
  return make('section', '', heading, button, make('p', '', key.sentence ?? key.reason ?? ''), canvas);
}

function showKeys(): void {
  observer.disconnect();
  for (const key of data.keys) key.isOnScreen = false;
  const named = data.keys.filter(({ key }) => key.includes(filter.value));
  const hidden = named.length - sectionsMax;
  sections.replaceChildren(...named.slice(0, sectionsMax).map(sectionOf));
  if (hidden > 0) sections.append(make('p', 'soft', `${hidden} more keys: find them by name.`));
  if (named.length === 0 && filter.value) sections.append(make('p', 'soft', 'No key has that in its name.'));
}

function showCore(key: Key): void {
  const from = Math.min(...key.core.map(({ call }) => call));
  const to = Math.max(...key.core.map(({ call, end }) => (end === Infinity ? call : end)));
  const margin = (to - from) * 0.15 || length / 100;
  look(from - margin, to + margin * 2);
  choose(key.breaking ?? key.core.at(-1));
}

function choose(operation: Bar | undefined): void {
  if (operation === undefined) return;
  chosen = operation;
  show(operation);
  const { call, point = call, text, number, key } = operation;
  if (key.canvas) {
    const hasState = number !== undefined && number <= (key.states?.changes.length ?? 0);
    key.canvas.ariaValueNow = String(key.sequence.indexOf(operation) + 1);
    key.canvas.ariaValueText = hasState ? `${text}, state ${stateAfter(key, number)}` : text;
  }
  const margin = (view.to - view.from) * 0.05;
  if (point < view.from + margin || point > view.to - margin)
    move((point - view.from) / (view.to - view.from) - 0.5);
}

/**
 * Returns the operation under the pointer. In the state row, that is the operation that produced the state.
 */
function operationAt({ target, offsetX, offsetY }: PointerEvent): Bar | undefined {
  const key = keyOf(target);
  if (!key) return undefined;
  const row = Math.floor(offsetY / heightOf(key)) - (key.turns.length > 0 ? 1 : 0);
  const position = positionAt(offsetX);
  if (offsetX < gutter) return undefined;
  if (row < 0) {
    const turn = key.turns[lastBefore(key.turns, position, ({ point }) => point)];
    return turn && position < key.until ? key.order[turn.place - 1] : undefined;
  }
  const lane = key.lanes[row];
  if (!lane) return undefined;
  const place = lastBefore(lane, positionAt(offsetX + 2), ({ call }) => call);
  const operation = lane[place];
  if (!operation) return undefined;
  const { left, right } = edges(operation, lane[place + 1]);
  return left <= offsetX + 2 && offsetX <= right + 2 ? operation : undefined;
}

let drag: { readonly from: number; readonly view: typeof view; moved: boolean } | undefined;
sections.onpointerdown = (event) => {
  if (!keyOf(event.target) || event.button !== 0) return;
  drag = { from: event.clientX, view: { ...view }, moved: false };
};
sections.onpointermove = (event) => {
  if (drag) {
    const pixels = drag.from - event.clientX;
    if (!drag.moved && Math.abs(pixels) < 4) return;
    if (!drag.moved && event.target instanceof Element) event.target.setPointerCapture(event.pointerId);
    drag.moved = true;
    const by = (pixels / (width - gutter)) * (drag.view.to - drag.view.from);
    look(drag.view.from + by, drag.view.to + by);
  } else if (event.target instanceof HTMLCanvasElement) {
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
sections.onpointercancel = () => {
  drag = undefined;
};
sections.onpointerleave = () => show(chosen);
sections.addEventListener(
  'wheel',
  (event) => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoom(event.deltaY > 0 ? 1.25 : 0.8, positionAt(event.clientX));
  },
  { passive: false },
);

sections.onkeydown = (event) => {
  const key = keyOf(event.target);
  if (!key || event.ctrlKey || event.metaKey || event.altKey) return;
  const at = chosen?.key === key ? key.sequence.indexOf(chosen) : -1;
  const to = { ArrowRight: at + 1, ArrowLeft: at - 1, Home: 0, End: key.sequence.length - 1 }[event.key];
  if (to !== undefined) choose(key.sequence[Math.min(Math.max(to, 0), key.sequence.length - 1)]);
  else if (event.key === '+') zoom(0.8);
  else if (event.key === '-') zoom(1.25);
  else return;
  event.preventDefault();
};

byId('closer', HTMLElement).onclick = () => zoom(0.5);
byId('farther', HTMLElement).onclick = () => zoom(2);
byId('whole', HTMLElement).onclick = () => look(whole.from, whole.to);
filter.oninput = showKeys;
new ResizeObserver(fitWidth).observe(document.body);
matchMedia('(prefers-color-scheme: dark)').onchange = repaint;

const verdicts: readonly Verdict[] = ['illegal', 'undecided', 'linearizable'];
const counts = verdicts.flatMap((verdict) => {
  const count = data.keys.filter((key) => key.verdict === verdict).length;
  return count > 0 ? `${count} ${verdict}` : [];
});
const onKeys = data.keys.length > 1 ? ` on ${data.keys.length} keys: ${counts.join(', ')}` : '';
byId('summary', HTMLElement).textContent = `${operations.length} operations${onKeys}`;
filter.hidden = data.keys.length < 8;

const kinds = new Set<string>(operations.map(({ kind }) => kind));
if (operations.some(({ number }) => number)) kinds.add('effect');
if (data.keys.some(({ until }) => until < Infinity)) kinds.add('until');
const meanings = {
  ok: 'completed',
  info: 'unknown outcome',
  fail: 'failed',
  core: 'contradiction',
  support: 'needed for the contradiction',
  effect: 'linearization point',
  until: 'not linearizable from here on',
};
const legend = Object.entries(meanings).filter(([kind]) => kinds.has(kind));
byId('legend', HTMLElement).append(...legend.map(([kind, meaning]) => make('li', kind, meaning)));

paintWith(paintPage);
showKeys();
show(undefined);
if (data.keys[0]?.core.length) showCore(data.keys[0]);
else repaint();
