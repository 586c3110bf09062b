/**
 * Renders a failure within a budget of lines. Each part of the screen has a function that fits it into a given
 * number of lines, and `claims` decides how the budget is shared among the parts.
 */
import { actionUnlessQuoted } from '../../explain/story/quoted-action.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import { describeLocation, excerptLines, leadRows } from '../../explain/story/source-story.ts';
import { linkRows, type FailureScreen } from './failure-screen.ts';
import { fitSteps, keyStepLines, quoted, type StepLayout } from './fit-steps.ts';
import { fitRows, linkLines, rowHead, rowIndent } from './row-layout.ts';
import { terminalStyle, type TerminalOptions } from './terminal-style.ts';
import { rowsOf, truncated, wrapped } from './wrapped.ts';

/** A screen has at most 40 lines. The user's command and the next prompt take one each. */
export const screenLines = 38;

export interface FailureOptions extends TerminalOptions {
  /** The most terminal rows that the text may take. Only links that are longer than this can exceed it. */
  readonly lines?: number;
}

type Part =
  | Exclude<
      keyof FailureScreen,
      'verdict' | 'isSimulationError' | 'node' | 'outputPath' | 'replay' | 'report' | 'links'
    >
  | 'leads';

/** The parts from top to bottom. An empty line follows each paragraph, and the links come last. */
const paragraphs: readonly (readonly Part[])[] = [
  ['headline'],
  ['exception', 'location', 'leads'],
  ['steps', 'output'],
  ['faults', 'facts'],
  ['bugs', 'others', 'counts', 'notes'],
];

const minimum = {
  headline: 1,
  bugs: 1,
  others: 1,
  exception: 2,
  location: 2,
  leads: 1,
  counts: 3,
  facts: 3,
  steps: 3,
};

/** In this order, each part grows to at most this many lines, as long as lines are left. */
const claims: readonly Partial<Record<Part, number>>[] = [
  {
    headline: 3,
    location: 5,
    bugs: 6,
    exception: 4,
    facts: 6,
    steps: 10,
    faults: 4,
    output: 4,
    notes: 1,
    others: 3,
    counts: 5,
  },
  {
    headline: 5,
    bugs: 12,
    location: 7,
    exception: 6,
    facts: 9,
    steps: 14,
    faults: 6,
    notes: 3,
    output: 8,
    counts: 7,
  },
  { steps: 20, faults: 10, bugs: 24, facts: 14, others: 6, notes: 8, counts: 10 },
];

export function renderFailure(
  screen: FailureScreen,
  { lines = screenLines, ...options }: FailureOptions = {},
): string {
  const where = screen.report === undefined ? '' : ' in the report';
  const layout: StepLayout = {
    ...terminalStyle(options),
    omitted: (count, noun) => `… ${count} more ${noun}${count === 1 ? '' : 's'}${where}`,
  };
  const fit = fitters(screen, layout);
  const node = truncated(screen.node ?? '', layout.columns - rowIndent);
  const links = linkLines([['node', node], ...linkRows(screen)], layout);
  const used = paragraphs.filter((parts) => parts.some((part) => fit[part](1).length > 0));
  let left = lines - used.length - links.flatMap((link) => rowsOf(link, layout.columns)).length;
  const shown = new Map<Part, readonly string[]>();
  // The key steps and a line for each finding come before any part gets more than its minimum.
  const essential = {
    headline: 3,
    steps: keyStepLines(screen.steps ?? [], layout),
    bugs: screen.bugs?.length ?? 1,
  };
  const ordered = [minimum, essential, ...claims];
  for (const [part, most] of ordered.flatMap((claim) => Object.entries(claim) as [Part, number][])) {
    const before = shown.get(part)?.length ?? 0;
    if (left <= 0) break;
    if (most <= before) continue;
    const grown = fit[part](Math.min(most, before + left));
    shown.set(part, grown);
    left -= grown.length - before;
  }
  const body = used.map((parts) => parts.flatMap((part) => shown.get(part) ?? []));
  return [...body, links]
    .filter(({ length }) => length > 0)
    .map((paragraph) => paragraph.join('\n'))
    .join('\n\n');
}

/** Returns, for each part, a function that renders it in at most `room` lines. `room` is at least 1. */
function fitters(screen: FailureScreen, layout: StepLayout): Record<Part, (room: number) => string[]> {
  const { verdict = 'fail', headline, steps = [], output = [], others = [] } = screen;
  const { text, width } = layout.badge(verdict);
  return {
    headline: (room) =>
      wrapped(`${text} `, headline, layout.columns, width + 1, room).map((line) =>
        layout.paint('bold', line),
      ),
    exception: (room) => fitRows(screen.exception ?? [], room, layout),
    location: (room) =>
      screen.location === undefined ? [] : fitLocation(screen.location, headline, room, layout),
    leads: (room) => fitRows(leadRows(screen.location), room, layout),
    bugs: (room) => fitFindings(screen, room, layout),
    steps: (room) => fitSteps(steps, room, layout),
    output: (room) => fitOutput(output, room, layout),
    facts: (room) => fitRows(screen.facts ?? [], room, layout),
    others: (room) => fitList(['also failed', 'failure'], others, room, layout),
    faults: (room) => fitList(['plan', 'fault'], screen.faults ?? [], room, layout),
    counts: (room) => fitRows(screen.counts ?? [], room, layout),
    notes: (room) => fitRows(screen.notes ?? [], room, layout),
  };
}

function fitLocation(location: SourceLocation, headline: string, room: number, layout: StepLayout): string[] {
  const text = [describeLocation(location), ...actionUnlessQuoted(location, headline)].join(': ');
  const head = fitRows([['shows at', text]], room > 2 ? 2 : 1, layout);
  const code = excerptLines(location, Math.floor((room - head.length - 1) / 2));
  return [...head, ...code.map((line) => quoted(line, ' '.repeat(rowIndent), layout))];
}

/** Gives each finding the same number of lines, with the most important facts first. A command is never cut. */
function fitFindings({ bugs: findings = [] }: FailureScreen, room: number, layout: StepLayout): string[] {
  const listed = findings.length <= room ? findings : findings.slice(0, room - 1);
  const width = layout.columns - rowIndent;
  const lines = listed.flatMap(({ name, headline, severity, consequence, location, replay }, at) => {
    const where = location === undefined ? '' : `, at ${describeLocation(location)}`;
    return [
      `${severity}${where} (${name})`,
      consequence,
      headline,
      replay !== undefined && replay.length <= width ? replay : [],
    ]
      .flat()
      .slice(0, Math.max(1, Math.floor(room / findings.length)))
      .map((text, row) => rowHead(row === 0 ? `finding ${at + 2}` : '', layout) + truncated(text, width));
  });
  const rest = findings.length - listed.length;
  return rest === 0 ? lines : [...lines, rowHead('', layout) + layout.omitted(rest, 'finding')];
}

function fitList(
  [label, noun]: readonly [string, string],
  items: readonly string[],
  room: number,
  layout: StepLayout,
): string[] {
  const listed = items.length <= room ? items : items.slice(0, room - 1);
  const rest = items.length - listed.length;
  return [...listed, ...(rest === 0 ? [] : [layout.omitted(rest, noun)])].map(
    (text, at) => rowHead(at === 0 ? label : '', layout) + truncated(text, layout.columns - rowIndent),
  );
}

/** Keeps the first lines and the last one, because stack traces have their message at either end. */
function fitOutput(
  output: readonly string[],
  room: number,
  { columns, paint, omitted }: StepLayout,
): string[] {
  const kept = Math.max(0, room - 2);
  const lines =
    output.length <= room || room < 3
      ? output.slice(0, room)
      : [...output.slice(0, kept), omitted(output.length - kept - 1, 'line'), ...output.slice(-1)];
  return lines.map((line) => `  ${paint('dim', '│')} ${truncated(line, columns - 4)}`);
}
