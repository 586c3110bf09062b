/** Renders the diagram of each lab: a space-time diagram, a legend of its arrows, and the logs before and after. */
import { standalone } from '../../../../explain/diagram/colours.ts';
import { renderIndexes, renderLog } from '../../../../explain/diagram/log-strip.ts';
import type { Moment, RoleSpan, Transmission } from '../../../../explain/diagram/moment.ts';
import { renderBadge, renderSpaceTime } from '../../../../explain/diagram/space-time.ts';
import { markup, stacked, type Markup } from '../../../../support/escape.ts';
import { withVariants } from '../../../../sim/reference/changed-node.ts';
import { nsPerMs } from '../../../../sim/world/virtual-time.ts';
import { Experiment } from '../experiment.ts';
import { ScenarioDriver } from '../scenario.ts';
import { arrowsOf, clientLane } from './arrows.ts';
import { labRuns, labSetup, labVariants, OtherWinner, type LabRun } from './lab-runs.ts';

const seedsMax = 100;
/** A script notices an event up to this late, so a diagram includes the messages from this long before. */
const pollNs = 2 * nsPerMs;
const width = 792;
const margin = 16;
const logLength = 8;

interface Row {
  readonly height: number;
  readonly content: Markup;
}

/** Returns the SVG of each picture by file name. */
export async function renderPictures(): Promise<ReadonlyMap<string, string>> {
  const rendered = new Map<string, string>();
  for (const [at, run] of labRuns.entries()) rendered.set(`lab-${at + 1}.svg`, await renderRun(run));
  return rendered;
}

async function renderRun(run: LabRun): Promise<string> {
  const node = withVariants([...labVariants, ...(run.variants ?? [])]);
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    const experiment = new Experiment({ ...labSetup, ...run.setup, seed }, [], node);
    const driver = new ScenarioDriver(experiment);
    try {
      await run.prepare(driver);
      const before = driver.now;
      await run.show(driver);
      const arrows = arrowsOf(experiment, run, before.atNs - pollNs);
      return renderRows(run.title, [
        { height: 28, content: text(0, run.title, 'font-size:16px;font-weight:650') },
        spaceTimeRow(experiment, run, arrows),
        ...arrows.map(legendRow),
        ...(run.showsLogs ? logRows(run, before, driver.now) : []),
        note(`The reference node in the simulator, seed ${seed}. Other messages are omitted.`),
      ]);
    } catch (error) {
      if (!(error instanceof OtherWinner)) throw error;
    } finally {
      experiment.end();
    }
  }
  throw new Error(`no seed elects the leaders of the diagram "${run.title}"`);
}

function spaceTimeRow({ moments }: Experiment, run: LabRun, arrows: readonly Transmission[]): Row {
  const timesNs = arrows.flatMap(({ sentNs, endNs = sentNs }) => [sentNs, endNs]);
  const [firstNs, lastNs] = [Math.min(...timesNs), Math.max(...timesNs)];
  // The space on the left is for the first captions.
  const timeWindow = moments.between(firstNs - (lastNs - firstNs) * 0.2, lastNs + (lastNs - firstNs) * 0.03);
  const hasClient = arrows.some(({ from }) => from === clientLane);
  const content = renderSpaceTime({
    ...timeWindow,
    nodes: hasClient ? [clientLane, ...run.nodes] : run.nodes,
    roleSpans: timeWindow.roleSpans
      .filter(({ node }) => run.nodes.includes(node))
      .map((span) => withCaption(span, timeWindow.fromNs, timeWindow.toNs)),
    transmissions: arrows,
  });
  return { height: sizeOf(content).height + 4, content: placed(0, content) };
}

/** Adds a caption if the span is long enough for it. */
function withCaption(span: RoleSpan, fromNs: number, toNs: number): RoleSpan {
  const { state, role, term } = span;
  const caption = state !== 'up' ? state : role === 'idle' ? 'not a member' : `${role}, term ${term}`;
  const share = (Math.min(span.toNs, toNs) - Math.max(span.fromNs, fromNs)) / (toNs - fromNs);
  const letterWidth = 6.5;
  return share * width >= caption.length * letterWidth ? { ...span, caption } : span;
}

function legendRow({ number = 0, topic, from, to, says }: Transmission): Row {
  const content = markup`${renderBadge(number, topic, 9, 9)}${text(26, `${from} → ${to}`)}${text(116, says)}`;
  return { height: 22, content };
}

function logRows(run: LabRun, before: Moment, after: Moment): Row[] {
  const row = (height: number, cell: (moment: Moment, x: number) => Markup): Row => ({
    height,
    content: markup`<g transform="translate(0 10)">${cell(before, 0)}${cell(after, 340)}</g>`,
  });
  const hasSnapshot = after.nodes.some(({ snapshotIndex }) => snapshotIndex > 0);
  const logOf = (id: string, { nodes }: Moment, x: number): Markup[] =>
    nodes.filter((node) => node.id === id).map((node) => placed(x + 80, renderLog(node, 1, logLength)));
  return [
    row(14, (_, x) => placed(x + 80, renderIndexes(1, logLength))),
    ...run.nodes.map((id) =>
      row(
        26,
        (moment, x) =>
          markup`${text(x, `${id} ${moment === before ? 'before' : 'after'}`)}${logOf(id, moment, x)}`,
      ),
    ),
    note(
      `Each entry shows its term, and is solid once the node knows that it is committed.${hasSnapshot ? ' A bar is a snapshot.' : ''}`,
    ),
  ];
}

function note(sentence: string): Row {
  return {
    height: 18,
    content: markup`<g transform="translate(0 10)">${text(0, sentence, 'fill:var(--soft)')}</g>`,
  };
}

function text(x: number, words: string, style = 'font-size:14px'): Markup {
  return markup`<text x="${x}" y="14" style="text-anchor:start;${style}">${words}</text>`;
}

function sizeOf(svg: Markup): { readonly width: number; readonly height: number } {
  const [, across, down] = /viewBox="0 0 (\d+) (\d+)"/.exec(svg.text) ?? [];
  return { width: Number(across), height: Number(down) };
}

/** Gives a nested SVG its natural size. Otherwise it would fill the whole picture. */
function placed(x: number, svg: Markup): Markup {
  const size = sizeOf(svg);
  return markup`<svg x="${x}" width="${size.width}" height="${size.height}">${svg}</svg>`;
}

/** The picture has its own background, because a page's theme may differ from the browser's. */
function renderRows(title: string, rows: readonly Row[]): string {
  const topOf = (at: number): number => rows.slice(0, at).reduce((sum, row) => sum + row.height, margin);
  const height = topOf(rows.length) + margin + 4;
  return standalone(
    stacked([
      markup`<svg class="diagram" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" aria-label="${title}">`,
      markup`<style>svg svg{overflow:visible}.diagram line.heartbeat{stroke-width:1.4}</style>`,
      markup`<rect width="100%" height="100%" rx="8" fill="var(--background)"/>`,
      ...rows.map(
        ({ content }, at) => markup`<g transform="translate(${margin} ${topOf(at)})">${content}</g>`,
      ),
      markup`</svg>`,
    ]),
  );
}
