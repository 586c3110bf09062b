/**
 * Renders a failure. Each part of the screen has a function that fits it into a given number of lines. The proof is
 * always shown, and `claims` shares what it leaves of the budget among the other parts.
 */
import { actionUnlessQuoted } from '../../explain/story/quoted-action.ts';
import type { SourceLocation } from '../../formats/source-location.ts';
import { describeLocation, excerptLines, leadRows } from '../../explain/story/source-story.ts';
import { linkRows, type FailureScreen, type Row } from './failure-screen.ts';
import { fitSteps, quoted, type StepLayout } from './fit-steps.ts';
import { fitRows, linkLines, rowHead, rowIndent } from './row-layout.ts';
import { terminalStyle, type TerminalOptions } from './terminal-style.ts';
import { rowsOf, truncated, wrapped } from './wrapped.ts';

/** A screen should fit a terminal of 40 lines. The user's command and the next prompt take one each. */
export const screenLines = 38;

interface FailureOptions extends TerminalOptions {
  /** The budget of terminal rows. Only the proof, and the links that `fitLinks` keeps, can exceed it. */
  readonly lines?: number;
}

type Part =
  | Exclude<
      keyof FailureScreen,
      'verdict' | 'isSimulationError' | 'node' | 'outputPath' | 'replay' | 'report'
    >
  | 'leads';

/** The parts from top to bottom. An empty line separates the paragraphs. */
const paragraphs: readonly (readonly Part[])[] = [
  ['headline'],
  ['exception', 'location', 'leads'],
  ['steps', 'output'],
  ['faults', 'facts'],
  ['bugs', 'others', 'counts', 'notes'],
  ['links'],
];

/**
 * The proof: what went wrong, where, through which events, and against what. Each of these parts gets up to this many
 * lines, even beyond the budget. The steps take what their key steps need, and so does the first note, which may
 * qualify the proof.
 */
const proofLines: Partial<Record<Part, number>> = {
  headline: 6,
  exception: 4,
  location: 3,
  leads: 2,
  steps: 1,
  output: 6,
  facts: 14,
  notes: 1,
};

/** In this order, each part grows to at most this many lines, as long as lines are left. */
const claims: readonly Partial<Record<Part, number>>[] = [
  { others: 1, links: 3, counts: 3 },
  { links: 8, bugs: 6, location: 5, steps: 10, faults: 4, others: 3, counts: 5 },
  { bugs: 12, location: 7, exception: 6, steps: 14, faults: 6, notes: 3, output: 8, counts: 7 },
  { steps: 20, faults: 10, bugs: 24, others: 6, notes: 8, counts: 10 },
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
  const grown = (shown: Shown, part: Part, room: number): Shown => ({ ...shown, [part]: fit[part](room) });
  const heightOf = (shown: Shown): number =>
    linesOf(shown).flatMap((line) => rowsOf(line, layout.columns)).length;
  let shown: Shown = { links: fit.links(0) };
  for (const [part, room] of entriesOf(proofLines)) shown = grown(shown, part, room);
  // Each further finding gets a line before any part gets more detail.
  for (const [part, most] of [{ bugs: screen.bugs?.length ?? 0 }, ...claims].flatMap(entriesOf)) {
    const before = shown[part]?.length ?? 0;
    const room = Math.min(most, before + lines - heightOf(shown));
    // A part may need more than its room: an empty line before it, or a second row for a long path.
    const attempts = Array.from({ length: Math.max(0, room - before) }, (_, less) => room - less);
    shown =
      attempts
        .values()
        .map((attempt) => grown(shown, part, attempt))
        .find((next) => heightOf(next) <= lines) ?? shown;
  }
  return linesOf(shown).join('\n');
}

type Shown = Readonly<Partial<Record<Part, readonly string[]>>>;

function entriesOf(rooms: Partial<Record<Part, number>>): [Part, number][] {
  return Object.entries(rooms) as [Part, number][];
}

function linesOf(shown: Shown): string[] {
  return paragraphs
    .map((parts) => parts.flatMap((part) => shown[part] ?? []))
    .filter(({ length }) => length > 0)
    .flatMap((paragraph, at) => (at === 0 ? paragraph : ['', ...paragraph]));
}

/** Returns, for each part, a function that renders it in `room` lines. */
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
    others: (room) => fitOthers(others, room, layout),
    faults: (room) => fitList(['plan', 'fault'], screen.faults ?? [], room, layout),
    counts: (room) => fitRows(screen.counts ?? [], room, layout),
    notes: (room) => fitNotes(screen.notes ?? [], room, layout),
    links: (room) => fitLinks(screen, room, layout),
  };
}

const noteLinesMax = 4;

/** Half a note says nothing, so the later ones are left out instead. */
function fitNotes(notes: readonly Row[], room: number, layout: StepLayout): string[] {
  const [first = [], ...others] = notes
    .map((note) => fitRows([note], noteLinesMax, layout))
    .filter(({ length }) => length > 0);
  return others.reduce(
    (lines, note) => (lines.length + note.length <= room ? [...lines, ...note] : lines),
    first,
  );
}

/** Keeps the essential rows, the replay command and the report, which has the other links. Without a report, it keeps them all. */
function fitLinks(screen: FailureScreen, room: number, layout: StepLayout): string[] {
  const { node = '', replay, report } = screen;
  const all: Row[] = [
    ['node', truncated(node, layout.columns - rowIndent), 'essential'],
    ...linkRows(screen),
  ];
  const rows = all.filter(([, text]) => text !== '');
  const needed = rows.filter(
    ([, text, rank]) => report === undefined || rank === 'essential' || text === replay || text === report,
  );
  const kept = [...new Set([...needed, ...rows])].slice(0, Math.max(room, needed.length));
  return linkLines(
    rows.filter((row) => kept.includes(row)),
    layout,
  );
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

/** Each text begins with the name of its check. If the texts do not fit, a long one is left to the report. */
function fitOthers(others: readonly string[], room: number, layout: StepLayout): string[] {
  const whole = fitRows(
    others.map((text, at): Row => [at === 0 ? 'also failed' : '', text]),
    Infinity,
    layout,
  );
  if (whole.length <= room) return whole;
  const short = others.map((text) =>
    text.length <= layout.columns - rowIndent ? text : text.replace(/: .*/s, ''),
  );
  return fitList(['also failed', 'failure'], short, room, layout);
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
