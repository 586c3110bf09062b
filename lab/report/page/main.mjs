/** Ties the timeline, its controls and the evidence together. */
import { deliveriesIn, votesIn } from './arrows.mjs';
import { indexOperations } from './index-operations.mjs';
import { createLayout, gutter, nodeHeight } from './layout.mjs';
import { bandAt } from './node-at.mjs';
import { createNodes } from './nodes.mjs';
import { createOverview } from './overview.mjs';
import { createPainter } from './painter.mjs';
import { createTip, watchKeys, watchPointer } from './pointer-and-keys.mjs';
import { unpackedRows, unpackedTrace } from './rows.mjs';
import { watchStory } from './story.mjs';
import { createTheme } from './theme.mjs';
import { unpackedData } from './unpack.mjs';
import { createView, timeText } from './view.mjs';

if (navigator.language.startsWith('zh'))
  for (const element of document.querySelectorAll('[data-zh]')) {
    element.textContent = element.dataset.zh;
    element.lang = 'zh';
  }

const find = (id) => document.getElementById(id);
const data = await unpackedData(find('run-data').textContent);
const { operations } = data;
const index = indexOperations(operations, data.lanes);
const layout = createLayout(data);
const theme = createTheme();
/** The traces of the nodes, if there are any, and the log entry of each write. */
const traces = (data.traces ?? []).map(unpackedTrace);
const arrows = { votes: votesIn(traces), deliveries: deliveriesIn(traces) };
const entries = new Map(unpackedRows(data.entries ?? {}).map((row) => [row.operation, row]));
/** The emphasised evidence, key and fault, and the last place of the pointer. */
const state = {
  lit: new Set(),
  lines: new Set(),
  key: undefined,
  fault: undefined,
  cursor: data.endUs,
  pointed: undefined,
};

let frame;
/** Whether anything else than the cursor has changed. */
let isStale = false;
const redrawCursor = () => {
  frame ??= requestAnimationFrame(() => {
    frame = undefined;
    painter.draw(isStale);
    if (isStale) {
      overview.draw();
      const span = view.to - view.from;
      find('span').textContent = `${timeText(span, span / 30)} of ${timeText(view.whole, 1e5)}`;
      isStale = false;
    }
    const cursor = view.nearest(state.cursor);
    nodes.show(cursor, moment(cursor));
  });
};
const redraw = () => {
  isStale = true;
  redrawCursor();
};
const view = createView(data.endUs, redraw);
const parts = { data, layout, index, view, state, traces, arrows, entries, theme: theme.colours };
const painter = createPainter({ ...parts, canvas: find('timeline') });
const overview = createOverview({ ...parts, canvas: find('overview') });
const nodes = createNodes({ ...parts, element: find('nodes') });

/** A moment as exactly as the timeline shows it. */
const moment = (us) => timeText(us, painter.usPerPixel() * 10);
const kinds = ['ok', 'refused', 'unknown'];

/** The operation at this place of the canvas, or undefined. */
function operationAt(x, y) {
  const { top, bottom } = layout.lanes;
  if (x < gutter || y < top || y >= bottom) return undefined;
  const lane = Math.floor((y - top) / layout.laneHeight);
  return index.nearest(lane, painter.us(x), painter.usPerPixel() * 4);
}

/** Lines about the thing at this place of the canvas, or undefined. */
function describe(x, y) {
  const us = painter.us(x);
  if (x < gutter) return undefined;
  const operation = operationAt(x, y);
  if (operation !== undefined) return describeOperation(operation);
  const within = (track) => y >= track.top && y < track.bottom;
  if (within(layout.faults)) {
    const row = Math.floor((y - layout.faults.top) / 20);
    const fault = data.faults.find(({ row: its, times }) => its === row && us >= times[0] && us <= times[3]);
    return (
      fault && [
        fault.label,
        `step ${fault.step}`,
        `in force ${moment(fault.times[1])} to ${moment(fault.times[2])}`,
      ]
    );
  }
  if (within(layout.nodes)) {
    const node = Math.floor((y - layout.nodes.top) / nodeHeight);
    const band = bandAt(data.bands[node], us);
    if (band === undefined) return [data.nodes[node], 'did not answer'];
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
  const entry = entries.get(at);
  return [
    operations.call[at],
    `process ${operations.process[at]} at ${data.nodes[operations.node[at]]}`,
    `${kinds[operations.outcome[at]]}${error === '' ? '' : `: ${error}`}`,
    `at ${moment(from)}, for ${(operations.length[at] / 1e3).toFixed(1)} ms`,
    ...(entry === undefined ? [] : [`entry ${entry.index} of term ${entry.term}`]),
    `history lines ${operations.line[at] + 1}${operations.endLine[at] < 0 ? '' : ` and ${operations.endLine[at] + 1}`}`,
  ];
}

/** Emphasises the lines of one piece of evidence, dims the rest, and shows the time in which they are. */
function showEvidence(lines) {
  state.lines = new Set(lines);
  state.lit = new Set(index.withLines(state.lines));
  const marks = data.marks.filter(([line]) => state.lines.has(line));
  const lit = [...state.lit].flatMap((at) => [operations.from[at], operations.to[at]]);
  const times = [...lit, ...marks.map(([, at]) => at)];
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

const tip = createTip(find('tip'));
const onPoint = (x, y) => {
  state.cursor = painter.us(x);
  state.pointed = operationAt(x, y);
  redrawCursor();
};
watchPointer({ canvas: find('timeline'), tip, painter, view, find: describe, onPoint });
const moveCursor = (byUs) => {
  state.cursor = view.nearest(view.nearest(state.cursor) + byUs);
  state.pointed = undefined;
  redrawCursor();
};
const actions = watchKeys(find('timeline'), view, moveCursor);
find('zoom-in').addEventListener('click', actions.in);
find('zoom-out').addEventListener('click', actions.out);
find('zoom-all').addEventListener('click', actions.all);
find('key').addEventListener('change', (event) => chooseKey(event.target.value));
find('forget').addEventListener('click', () => {
  state.lit = new Set();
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
find('nodes').addEventListener('toggle', redrawCursor);
const recolour = () => {
  theme.forget();
  redraw();
};
find('theme').addEventListener('click', () => {
  const dark = getComputedStyle(document.documentElement).colorScheme === 'dark';
  document.documentElement.dataset.theme = dark ? 'light' : 'dark';
  recolour();
});
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', recolour);

const fit = () => {
  painter.resize();
  overview.resize();
  redraw();
};
addEventListener('resize', fit);
fit();
watchStory();
// The timeline opens on the evidence of a failure.
const evidence = document.querySelector('.property.fail [data-lines]');
if (evidence !== null) showEvidence(JSON.parse(evidence.dataset.lines));
