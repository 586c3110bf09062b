/** Paints the time axis with its annotations, and the rows of operations of each visible key. */
import { panelOperation } from './details.ts';
import { byId } from './elements.ts';
import { data } from './history.ts';
import type { Bar, Key, Lane } from './key.ts';
import { endOfStates, stateAfter } from './order.ts';
import { gutter, ticks, view, width, x } from './view.ts';

type Pen = CanvasRenderingContext2D;
type Box = readonly [left: number, top: number, length: number, height: number];

const rowHeight = 24;
// Browsers limit the height of a canvas.
export const heightOf = (key: Key): number => Math.min(rowHeight, 12000 / (key.lanes.length + 1));
const rows = [...new Set(data.annotations.map(({ row }) => row))];
let letter = 7;

const axis = byId('axis', HTMLCanvasElement);
axis.style.height = `${22 + rows.length * rowHeight}px`;

const style = getComputedStyle(document.documentElement);
/** Colours from the style sheet, cached for the current frame. */
const colours = new Map<string, string>();
function colour(name: string): string {
  const value = colours.get(name) ?? style.getPropertyValue('--' + name);
  colours.set(name, value);
  return value;
}

/**
 * Clears the canvas, paints the row labels on the left, and clips all further painting to the right of them.
 */
function penFor(canvas: HTMLCanvasElement, names: readonly string[], rowHeight: number, top = 0): Pen {
  const ratio = devicePixelRatio,
    height = canvas.clientHeight;
  canvas.width = width * ratio;
  canvas.height = height * ratio;
  const pen = canvas.getContext('2d');
  if (pen === null) throw new Error('the browser cannot draw on a canvas');
  pen.scale(ratio, ratio);
  pen.textBaseline = 'middle';
  pen.font = '12px system-ui, sans-serif';
  pen.fillStyle = colour('soft');
  if (rowHeight > 11)
    names.forEach((name, row) => pen.fillText(name, 12, top + (row + 0.5) * rowHeight, gutter - 16));
  pen.font = '12px ui-monospace, Menlo, Consolas, monospace';
  letter = pen.measureText('m').width;
  pen.beginPath();
  pen.rect(gutter, 0, width, height);
  pen.clip();
  return pen;
}

/** Paints as much of the text as fits. Wide characters are compressed. */
function write(pen: Pen, text: string, left: number, middle: number, room: number): void {
  const fits = Math.floor(room / letter);
  if (fits < 2 && fits < text.length) return;
  pen.fillText(text.length > fits ? text.slice(0, fits - 1) + '…' : text, left, middle, room);
}

/** Returns the index of the last entry at or before a position, or 0 if there is none. */
export function lastBefore<Item>(
  list: readonly Item[],
  position: number,
  of: (item: Item) => number,
): number {
  let low = 0,
    high = list.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (of(list[middle] as Item) <= position) low = middle + 1;
    else high = middle;
  }
  return Math.max(0, low - 1);
}

/**
 * Returns the edges of a bar and the start of the next. A pending operation is as wide as its label, if that
 * fits.
 */
export function edges(
  { call, end, text }: Bar,
  following: Bar | undefined,
): Record<'left' | 'right' | 'next', number> {
  const left = x(call),
    next = Math.min(width, x(following?.call ?? Infinity));
  const right = end < Infinity ? x(end) : Math.min(next - 2, left + text.length * letter + 24);
  return { left, right: Math.max(right, left + 2), next };
}

function paintAxis(): void {
  const pen = penFor(axis, rows, rowHeight, 22);
  for (const { row, label, from, to } of data.annotations) {
    const left = Math.max(x(from), gutter),
      right = Math.min(x(to), width),
      top = 22 + rows.indexOf(row) * rowHeight;
    if (right < gutter || left > width) continue;
    pen.fillStyle = colour('beside');
    pen.fillRect(left, top + 2, Math.max(2, right - left - 1), rowHeight - 4);
    pen.fillStyle = colour('ink');
    write(pen, label, left + 5, top + rowHeight / 2, right - left - 9);
  }
  pen.font = '12px system-ui, sans-serif';
  for (const { position, label } of ticks()) {
    pen.fillStyle = colour('line');
    pen.fillRect(x(position), 0, 1, 22);
    pen.fillStyle = colour('soft');
    if (x(position) + 70 < width) pen.fillText(label, x(position) + 5, 11);
  }
}

function paintKey(key: Key, canvas: HTMLCanvasElement): void {
  const rowHeight = heightOf(key),
    height = canvas.clientHeight;
  const firstLane = key.turns.length > 0 ? 1 : 0;
  const nameOf = (lane: Lane): string => {
    const operation = lane[Math.min(lane.length - 1, lastBefore(lane, view.from, ({ call }) => call) + 1)];
    return `process ${operation?.process}`;
  };
  const pen = penFor(canvas, [...(firstLane ? ['state'] : []), ...key.lanes.map(nameOf)], rowHeight);
  pen.fillStyle = colour('line');
  for (const { position } of ticks()) pen.fillRect(x(position), 0, 1, height);
  pen.fillStyle = colour('beside');
  for (const { from, to } of data.annotations)
    for (const edge of [from, to]) pen.fillRect(x(edge), 0, 1, height);
  if (firstLane) paintStates(pen, key, rowHeight);
  pen.fillStyle = colour('illegal');
  if (key.until < Infinity) pen.fillRect(x(key.until), 0, 2, height);
  key.lanes.forEach((lane, row) => paintLane(pen, lane, (row + firstLane) * rowHeight, rowHeight));
}

/** Paints the model state between consecutive changes, up to the end of the linearization. */
function paintStates(pen: Pen, key: Key, rowHeight: number): void {
  const { turns, until } = key;
  const statesUntil = endOfStates(key);
  let covered = -Infinity;
  for (let place = lastBefore(turns, view.from, ({ point }) => point); place < turns.length; place++) {
    const turn = turns[place];
    if (turn === undefined || turn.point > view.to) break;
    const left = Math.max(x(turn.point), gutter);
    const right = Math.min(x(turns[place + 1]?.point ?? statesUntil), width);
    if (right < covered) continue;
    covered = Math.ceil(right);
    pen.fillStyle = colour('state');
    pen.fillRect(left, 3, Math.max(1, right - left - 1), rowHeight - 6);
    if (rowHeight < 14 || right - left < 2 * letter) continue;
    pen.fillStyle = colour('ink');
    write(pen, stateAfter(key, turn.place), left + 4, rowHeight / 2, right - left - 7);
  }
  if (statesUntil === until) return;
  pen.fillStyle = colour('soft');
  write(pen, 'too long to show', x(statesUntil) + 8, rowHeight / 2, width - x(statesUntil) - 12);
}

function paintLane(pen: Pen, lane: Lane, top: number, rowHeight: number): void {
  let covered = -Infinity;
  const onTop: [Bar, Bar | undefined][] = [];
  for (let place = lastBefore(lane, view.from, ({ call }) => call); place < lane.length; place++) {
    const operation = lane[place];
    const following = lane[place + 1];
    if (operation === undefined || operation.call > view.to) break;
    const { right } = edges(operation, following);
    // Operations that fall on the same pixel are painted only once.
    if (operation.kind === 'core' || operation.kind === 'support' || operation === panelOperation)
      onTop.push([operation, following]);
    else if (right >= covered) {
      paintBar(pen, operation, following, top, rowHeight);
      covered = Math.ceil(right);
    }
  }
  for (const [operation, following] of onTop) paintBar(pen, operation, following, top, rowHeight);
}

function paintBar(
  pen: Pen,
  operation: Bar,
  following: Bar | undefined,
  top: number,
  rowHeight: number,
): void {
  const { left, right, next } = edges(operation, following);
  const { kind, text, key } = operation;
  const height = rowHeight - Math.min(6, rowHeight / 4),
    middle = top + rowHeight / 2;
  const box: Box = [left, middle - height / 2, right - left, height];
  pen.fillStyle = colour(kind + '-edge');
  pen.fillRect(...box);
  if (right - left > 5) paintInside(pen, operation, box);
  if (operation === panelOperation) {
    pen.strokeStyle = colour('ink');
    pen.lineWidth = 2;
    pen.strokeRect(...box);
  }
  if (rowHeight < 14) return;
  const inside = Math.max(left, gutter) + 6,
    room = Math.min(right, width) - inside - 4;
  const until = x(key.until),
    roomBehind = (right <= until ? Math.min(next, until) : next) - right - 10;
  const needed = text.length * letter;
  if (needed > room && needed <= roomBehind) {
    if (right < gutter) return;
    pen.fillStyle = colour('soft');
    pen.fillText(text, right + 5, middle);
  } else {
    pen.fillStyle = colour(kind === 'core' ? 'on-core' : 'ink');
    write(pen, text, inside, middle, room);
  }
}

/** Fills a bar, which fades out if the operation is pending, and marks its linearization point above it. */
function paintInside(pen: Pen, { kind, end, point }: Bar, [left, top, length, height]: Box): void {
  pen.fillStyle = colour(kind);
  if (end === Infinity) {
    const fading = pen.createLinearGradient(left, 0, left + length, 0);
    fading.addColorStop(0.4, colour(kind));
    fading.addColorStop(1, colour('paper'));
    pen.fillStyle = fading;
  }
  pen.fillRect(left + 2, top, length - (end === Infinity ? 2 : 4), height);
  if (point === undefined || length < 12) return;
  pen.fillStyle = colour('ink');
  pen.fillRect(Math.min(x(point), left + length - 2) - 1, top - 3, 3, 4);
}

export function paintPage(): void {
  colours.clear();
  paintAxis();
  for (const key of data.keys) if (key.isOnScreen && key.canvas) paintKey(key, key.canvas);
}
