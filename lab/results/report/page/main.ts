/**
 * The entry point of the script in `report.html`. It connects the timeline to its controls, and to the
 * buttons that highlight a piece of evidence.
 */
import { find } from '../../../support/page/elements.ts';
import { clusterTracks } from './cluster-tracks.ts';
import { indexOperations } from './index-operations.ts';
import { translate } from './language.ts';
import { createLayout, faultHeight, gutter, nodeHeight, type TrackBox } from './layout.ts';
import { bandAt, showNodes } from './nodes.ts';
import { numberTracks } from './number-tracks.ts';
import { operationTracks } from './operation-tracks.ts';
import { createOverview } from './overview.ts';
import { createPainter } from './painter.ts';
import { watchKeys, watchPointer } from './pointer-and-keys.ts';
import { scenarioTrack } from './scenario-track.ts';
import { currentColours } from './theme.ts';
import type { Timeline, TimelineState } from './timeline.ts';
import { unpackedData } from './unpack.ts';
import { createView, timeText } from './view.ts';
import { startViewers } from './viewer/start.ts';

translate(document);
await startViewers();

const byId = (id: string): HTMLElement => find(`#${id}`, HTMLElement);
const canvas = find('#timeline', HTMLCanvasElement);
const keyChoice = find('#key', HTMLSelectElement);
const data = await unpackedData(byId('run-data').textContent);
const { operations } = data;
const index = indexOperations(operations, data.lanes);
const layout = createLayout(data, []);
const state: TimelineState = {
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
const isFaint = (at: number): boolean =>
  !state.highlighted.has(at) &&
  (state.key === undefined ? state.highlighted.size > 0 : operations.key[at] !== state.key);
const view = createView(data.endUs, redraw);
const painter = createPainter(canvas, layout, view);
const parts: Timeline = { painter, data, layout, index, view, state, isFaint };
const tracks = [
  ...clusterTracks(parts),
  ...scenarioTrack(parts),
  ...numberTracks(parts),
  ...operationTracks(parts),
];
const overview = createOverview(find('#overview', HTMLCanvasElement), parts);

let frame: number | undefined;
function redraw(): void {
  frame ??= requestAnimationFrame(() => {
    frame = undefined;
    const colours = currentColours(data.hues);
    painter.clear();
    for (const track of tracks) track(colours);
    overview.draw(colours);
    const span = view.to - view.from;
    byId('span').textContent =
      `${span < view.whole ? `${timeText(span, span / 30)} of ` : ''}${timeText(view.whole, 1e5)}`;
    moveCursorTo(state.cursor);
  });
}

/**
 * Moves the time cursor. The cursor is an HTML element on top of the canvas, so moving it needs no repaint.
 */
function moveCursorTo(us: number): void {
  state.cursor = us;
  const cursorUs = view.nearest(us);
  const top = canvas.offsetTop + layout.nodes.top - 4;
  byId('cursor').style.cssText =
    `left:${Math.round(painter.x(cursorUs))}px;top:${top}px;height:${layout.nodes.height + 4}px`;
  find('#nodes b', HTMLElement).textContent = moment(cursorUs);
  showNodes(find('#nodes table', HTMLTableElement), data, cursorUs);
}

/** Formats a time with the precision of the current zoom level. */
const moment = (us: number): string => timeText(us, painter.usPerPixel() * 10);
const kinds = ['ok', 'refused', 'unknown'];

/** Returns the tooltip lines for a canvas position, or undefined if nothing is there. */
function describe(x: number, y: number): string[] | undefined {
  const us = painter.us(x);
  if (x < gutter) return undefined;
  const within = (track: TrackBox): boolean => y >= track.top && y < track.bottom;
  if (within(layout.lanes)) {
    const lane = layout.shownLanes[Math.floor((y - layout.lanes.top) / layout.laneHeight)] ?? -1;
    const operation = index.nearest(lane, us, painter.usPerPixel() * 4);
    return operation === undefined ? undefined : describeOperation(operation);
  }
  if (within(layout.faults)) {
    const [name] = data.faultRows[Math.floor((y - layout.faults.top) / faultHeight)] ?? [];
    const slackUs = painter.usPerPixel() * 2;
    const lines = data.faults
      .filter(({ row, times }) => row === name && us >= times[0] - slackUs && us <= times[3] + slackUs)
      .flatMap(({ label, step, times }) => [
        label,
        `${step}: active from ${moment(times[1])} to ${moment(times[2])}`,
      ]);
    return lines.length === 0 ? undefined : lines;
  }
  if (within(layout.nodes)) {
    const node = Math.floor((y - layout.nodes.top) / nodeHeight);
    const name = data.nodes[node];
    if (name === undefined) return undefined;
    const band = bandAt(data, node, us);
    if (band === undefined) return [name, 'no response'];
    const [role, term, from, to] = band;
    return [`${name}: ${role}`, ...(term > 0 ? [`term ${term}`] : []), `${moment(from)} to ${moment(to)}`];
  }
  if (within(layout.phases)) {
    const scenario = data.scenarios.find(({ from, to }) => us >= from && us <= to);
    if (scenario !== undefined)
      return [
        scenario.name,
        scenario.title,
        `${scenario.outcome}, ${moment(scenario.from)} to ${moment(scenario.to)}`,
      ];
    const phase = data.phases.find(([, from, to]) => us >= from && us <= to);
    return phase && [`phase ${phase[0]}`, `${moment(phase[1])} to ${moment(phase[2])}`];
  }
  return undefined;
}

function describeOperation(at: number): string[] {
  const from = operations.from[at] ?? 0;
  const endLine = operations.endLine[at] ?? -1;
  const error = operations.error[at];
  return [
    operations.call[at] ?? '',
    `client ${operations.process[at]} at ${data.nodes[operations.node[at] ?? 0]}`,
    `${kinds[operations.outcome[at] ?? 0]}${error === '' ? '' : `: ${error}`}`,
    `started at ${moment(from)}, took ${((operations.length[at] ?? 0) / 1e3).toFixed(1)} ms`,
    `history lines ${(operations.line[at] ?? 0) + 1}${endLine < 0 ? '' : ` and ${endLine + 1}`}`,
  ];
}

/**
 * Highlights the events on some lines of the history, given as JSON, and zooms to their time range. All other
 * operations are dimmed.
 */
function showEvidence(lines = '[]'): void {
  state.lines = new Set(JSON.parse(lines) as number[]);
  state.highlighted = new Set(index.withLines(state.lines));
  const marks = data.marks.filter(([line]) => state.lines.has(line));
  const highlighted = [...state.highlighted].flatMap((at) => [
    operations.from[at] ?? 0,
    operations.to[at] ?? 0,
  ]);
  const times = [...highlighted, ...marks.map(([, at]) => at)];
  if (times.length === 0) return;
  const [least, most] = [Math.min(...times), Math.max(...times)];
  const margin = Math.max(2_000, (most - least) * 0.12);
  showClients(false);
  chooseKey('');
  view.show(least - margin, most + margin);
  byId('forget').hidden = false;
}

function chooseKey(value: string): void {
  keyChoice.value = value;
  state.key = value === '' ? undefined : Number(value);
  if (state.key !== undefined) showClients(true);
  redraw();
}

/** The lanes of highlighted operations are always shown. */
function showClients(showsAll: boolean): void {
  const needed = new Set([...state.highlighted].map((at) => operations.lane[at]));
  const lanes = Array.from({ length: data.lanes }, (_, lane) => lane);
  byId('clients').ariaPressed = String(showsAll);
  Object.assign(
    layout,
    createLayout(
      data,
      lanes.filter((lane) => showsAll || needed.has(lane)),
    ),
  );
  fit();
}

function fit(): void {
  painter.resize();
  overview.resize();
  redraw();
}

function scrollToTimeline(): void {
  byId('timeline-section').scrollIntoView({ behavior: 'smooth', block: 'start' });
}

function zoomTo(from: number, to: number): void {
  view.show(from - (to - from) * 0.3, to + (to - from) * 0.3);
  scrollToTimeline();
}

function showScenario(name: string | undefined): void {
  const scenario = data.scenarios.find((each) => each.name === name);
  if (scenario !== undefined) zoomTo(scenario.from, scenario.to);
}

const onPoint = (x: number): void => moveCursorTo(painter.us(x));
watchPointer({ canvas, tip: byId('tip'), painter, view, describe, onPoint });
const moveCursor = (byUs: number): void => moveCursorTo(view.nearest(view.nearest(state.cursor) + byUs));
const actions = watchKeys(canvas, view, moveCursor);
byId('zoom-in').addEventListener('click', actions.in);
byId('zoom-out').addEventListener('click', actions.out);
byId('zoom-all').addEventListener('click', actions.all);
byId('clients').addEventListener('click', () => showClients(byId('clients').ariaPressed !== 'true'));
keyChoice.addEventListener('change', () => chooseKey(keyChoice.value));
byId('forget').addEventListener('click', () => {
  state.highlighted = new Set();
  state.lines = new Set();
  state.fault = undefined;
  byId('forget').hidden = true;
  showClients(byId('clients').ariaPressed === 'true');
});
for (const [at, key] of data.keys.entries()) keyChoice.append(new Option(`key ${key}`, String(at)));
for (const button of document.querySelectorAll<HTMLElement>('[data-lines]'))
  button.addEventListener('click', () => {
    showEvidence(button.dataset.lines);
    scrollToTimeline();
  });
for (const button of document.querySelectorAll<HTMLElement>('[data-step]'))
  button.addEventListener('click', () => {
    const fault = data.faults.find(({ step }) => step === button.dataset.step);
    if (fault === undefined) return;
    state.fault = fault.step;
    byId('forget').hidden = false;
    zoomTo(fault.times[0], fault.times[3]);
  });
for (const button of document.querySelectorAll<HTMLElement>('[data-scenario]'))
  button.addEventListener('click', () => showScenario(button.dataset.scenario));
const scenarioChoice = document.querySelector<HTMLSelectElement>('select#scenario');
scenarioChoice?.addEventListener('change', () => showScenario(scenarioChoice.value));
// The reader may zoom elsewhere, and then choose the same scenario again.
scenarioChoice?.addEventListener('blur', () => (scenarioChoice.value = ''));
addEventListener('themechange', redraw);

for (const track of ['ruler', 'faults', 'nodes', 'rate', 'latency'] as const)
  document
    .querySelector<HTMLElement>(`.legend [data-track=${track}]`)
    ?.style.setProperty('top', `${layout[track].top}px`);
addEventListener('resize', fit);
fit();
showEvidence(byId('timeline-section').dataset.evidence);
