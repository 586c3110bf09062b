/**
 * The entry point of the script in `report.html`. It connects the timeline to its controls, and to the
 * buttons that highlight a piece of evidence.
 */
import { clusterTracks } from './cluster-tracks.mjs';
import { indexOperations } from './index-operations.mjs';
import { createLayout, gutter, nodeHeight } from './layout.mjs';
import { bandAt, showNodes } from './nodes.mjs';
import { numberTracks } from './number-tracks.mjs';
import { operationTracks } from './operation-tracks.mjs';
import { createOverview } from './overview.mjs';
import { createPainter } from './painter.mjs';
import { watchKeys, watchPointer } from './pointer-and-keys.mjs';
import { translatePage, watchStories } from './story.mjs';
import { currentColours } from './theme.mjs';
import { unpackedData } from './unpack.mjs';
import { createView, timeText } from './view.mjs';

translatePage();

const find = (id) => document.getElementById(id);
const data = await unpackedData(find('run-data').textContent);
const { operations } = data;
const index = indexOperations(operations, data.lanes);
const layout = createLayout(data);
/**
 * What the user has highlighted (operations, lines of the history file, a register key and a fault), and the
 * time at the cursor.
 */
const state = {
  highlighted: new Set(),
  lines: new Set(),
  key: undefined,
  fault: undefined,
  cursor: data.endUs,
};
/**
 * Returns whether an operation is dimmed. While the user highlights a piece of evidence or a register key,
 * all unrelated operations are dimmed.
 */
const isFaint = (at) =>
  !state.highlighted.has(at) &&
  (state.key === undefined ? state.highlighted.size > 0 : operations.key[at] !== state.key);
const view = createView(data.endUs, redraw);
const painter = createPainter(find('timeline'), layout, view);
const parts = { painter, data, layout, index, view, state, isFaint };
const tracks = [...clusterTracks(parts), ...numberTracks(parts), ...operationTracks(parts)];
const overview = createOverview({ ...parts, canvas: find('overview') });

let frame;
function redraw() {
  frame ??= requestAnimationFrame(() => {
    frame = undefined;
    const colours = currentColours(data.hues);
    painter.clear();
    for (const track of tracks) track(colours);
    overview.draw(colours);
    const span = view.to - view.from;
    find('span').textContent = `${timeText(span, span / 30)} of ${timeText(view.whole, 1e5)}`;
    moveCursorTo(state.cursor);
  });
}

/**
 * Moves the time cursor. The cursor is an HTML element on top of the canvas, so moving it needs no repaint.
 */
function moveCursorTo(us) {
  state.cursor = us;
  const cursorUs = view.nearest(us);
  const top = find('timeline').offsetTop + layout.nodes.top - 4;
  find('cursor').style.cssText =
    `left:${Math.round(painter.x(cursorUs))}px;top:${top}px;height:${layout.nodes.height + 4}px`;
  find('nodes').querySelector('b').textContent = moment(cursorUs);
  showNodes(find('nodes').querySelector('table'), data, cursorUs);
}

/** Formats a time with the precision of the current zoom level. */
const moment = (us) => timeText(us, painter.usPerPixel() * 10);
const kinds = ['ok', 'refused', 'unknown'];

/** Returns the tooltip lines for a canvas position, or undefined if nothing is there. */
function describe(x, y) {
  const us = painter.us(x);
  if (x < gutter) return undefined;
  const within = (track) => y >= track.top && y < track.bottom;
  if (within(layout.lanes)) {
    const lane = Math.floor((y - layout.lanes.top) / layout.laneHeight);
    const operation = index.nearest(lane, us, painter.usPerPixel() * 4);
    return operation === undefined ? undefined : describeOperation(operation);
  }
  if (within(layout.faults)) {
    const row = Math.floor((y - layout.faults.top) / 20);
    const fault = data.faults.find(
      ({ row: faultRow, times }) => faultRow === row && us >= times[0] && us <= times[3],
    );
    return (
      fault && [
        fault.label,
        `step ${fault.step}`,
        `active from ${moment(fault.times[1])} to ${moment(fault.times[2])}`,
      ]
    );
  }
  if (within(layout.nodes)) {
    const node = Math.floor((y - layout.nodes.top) / nodeHeight);
    const band = bandAt(data.bands[node], us);
    if (band === undefined) return [data.nodes[node], 'no response'];
    const [role, term, from, to] = band;
    return [
      `${data.nodes[node]}: ${role}`,
      ...(term > 0 ? [`term ${term}`] : []),
      `${moment(from)} to ${moment(to)}`,
    ];
  }
  if (within(layout.phases)) {
    const phase = data.phases.find(([, from, to]) => us >= from && us <= to);
    return phase && [`phase ${phase[0]}`, `${moment(phase[1])} to ${moment(phase[2])}`];
  }
  return undefined;
}

function describeOperation(at) {
  const from = operations.from[at];
  const error = operations.error[at];
  return [
    operations.call[at],
    `process ${operations.process[at]} at ${data.nodes[operations.node[at]]}`,
    `${kinds[operations.outcome[at]]}${error === '' ? '' : `: ${error}`}`,
    `started at ${moment(from)}, took ${(operations.length[at] / 1e3).toFixed(1)} ms`,
    `history lines ${operations.line[at] + 1}${operations.endLine[at] < 0 ? '' : ` and ${operations.endLine[at] + 1}`}`,
  ];
}

/**
 * Highlights the events on the given lines of the history file, and zooms to their time range. All other
 * operations are dimmed.
 */
function showEvidence(lines) {
  state.lines = new Set(lines);
  state.highlighted = new Set(index.withLines(state.lines));
  const marks = data.marks.filter(([line]) => state.lines.has(line));
  const highlighted = [...state.highlighted].flatMap((at) => [operations.from[at], operations.to[at]]);
  const times = [...highlighted, ...marks.map(([, at]) => at)];
  if (times.length === 0) return;
  const [least, most] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max(2_000, (most - least) * 0.12);
  chooseKey('');
  view.show(least - margin, most + margin);
  find('forget').hidden = false;
}

function chooseKey(value) {
  find('key').value = value;
  state.key = value === '' ? undefined : Number(value);
  redraw();
}

const onPoint = (x) => moveCursorTo(painter.us(x));
watchPointer({ canvas: find('timeline'), tip: find('tip'), painter, view, describe, onPoint });
const moveCursor = (byUs) => moveCursorTo(view.nearest(view.nearest(state.cursor) + byUs));
const actions = watchKeys(find('timeline'), view, moveCursor);
find('zoom-in').addEventListener('click', actions.in);
find('zoom-out').addEventListener('click', actions.out);
find('zoom-all').addEventListener('click', actions.all);
find('key').addEventListener('change', (event) => chooseKey(event.target.value));
find('forget').addEventListener('click', () => {
  state.highlighted = new Set();
  state.lines = new Set();
  state.fault = undefined;
  find('forget').hidden = true;
  redraw();
});
for (const [at, key] of data.keys.entries()) find('key').append(new Option(`key ${key}`, String(at)));
for (const button of document.querySelectorAll('[data-lines]'))
  button.addEventListener('click', () => {
    showEvidence(JSON.parse(button.dataset.lines));
    find('timeline-section').scrollIntoView({ behavior: 'smooth', block: 'start' });
  });
for (const button of document.querySelectorAll('[data-step]'))
  button.addEventListener('click', () => {
    const fault = data.faults.find(({ step }) => step === button.dataset.step);
    state.fault = fault.step;
    find('forget').hidden = false;
    const [from, , , to] = fault.times;
    view.show(from - (to - from) * 0.3, to + (to - from) * 0.3);
    find('timeline-section').scrollIntoView({ behavior: 'smooth', block: 'start' });
  });
find('theme').addEventListener('click', () => {
  const dark = getComputedStyle(document.documentElement).colorScheme === 'dark';
  document.documentElement.dataset.theme = dark ? 'light' : 'dark';
  redraw();
});
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', redraw);

const fit = () => {
  painter.resize();
  overview.resize();
  redraw();
};
addEventListener('resize', fit);
fit();
watchStories();
// For a failed run, the timeline initially shows the first piece of evidence.
const evidence = document.querySelector('.property.fail [data-lines]');
if (evidence !== null) showEvidence(JSON.parse(evidence.dataset.lines));
