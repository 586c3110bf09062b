/** Renders the source, with the lines that ran in the selected event. */
import {
  isSameLine,
  type Caused,
  type RecordedEvent,
  type SourceLine,
} from '../../../../formats/recording/recording.ts';
import { joined, markup, nothing, trusted, type Markup } from '../../../../support/escape.ts';
import type { Quote } from '../../view-data.ts';
import { subjectOf } from './describe-event.ts';
import { classes, runsOf, type PaneContext } from './pane.ts';
import type { Session } from './session.ts';
import { formatPath, formatValue } from '../../../../formats/recording/values.ts';

type Listing = Pick<Quote, 'file' | 'excerpt'>;

/** Lines that are further than this from any that ran are folded. */
const contextLines = 3;
/** The same around the selected line, whose other branches matter most. */
const selectedContextLines = 12;
const notesMax = 2;
const noteLengthMax = 24;

export function codePane(context: PaneContext): Markup {
  const { session, texts } = context;
  const listings = listingsOf(session).flatMap((each) => listing(context, each));
  const { diagram = '' } = session.row.captions[0] ?? {};
  if (listings.length === 0 && diagram === '') return markup`<p class="note">${texts.noLines}</p>`;
  return joined([listings, trusted(diagram)]);
}

function listingsOf({ data: { recording, location }, row }: Session): Listing[] {
  if (recording === undefined) {
    const quote = row.captions[0]?.quote ?? location;
    return quote === undefined ? [] : [quote];
  }
  return recording.sources.map(({ file, text: whole }) => ({
    file,
    excerpt: whole.split(/\r?\n/).map((text, at) => ({ line: at + 1, text })),
  }));
}

function listing(context: PaneContext, { file, excerpt }: Listing): Markup[] {
  const { session, on } = context;
  const { line: selected, place, row, data, start } = session;
  const event = place.isEarlier === true ? undefined : row.event;
  const lines = event?.lines ?? [];
  const positions = Map.groupBy(
    [...lines.keys()].filter((at) => lines[at]?.file === file),
    (at) => lines[at]?.line ?? 0,
  );
  const isShown = ({ line }: Pick<SourceLine, 'line'>): boolean =>
    session.showsWholeFile ||
    data.recording === undefined ||
    (selected?.file === file && Math.abs(selected.line - line) <= selectedContextLines) ||
    [...positions.keys()].some((ran) => Math.abs(ran - line) <= contextLines);
  if (!excerpt.some(isShown)) return [];
  const effects = [...(event?.writes ?? []), ...(event?.outputs ?? []), event?.exception];
  const noted = new Set([...positions.keys(), ...effects.map((effect) => effect?.at?.line)]);

  const render = ({ line, text }: Listing['excerpt'][number]): Markup => {
    const [at, own = []] = [{ file, line }, positions.get(line)];
    const style = classes({
      ran: own.length > 0,
      later: (own[0] ?? -1) > (place.position ?? Infinity),
      current: isSameLine(selected, at),
      marked: isSameLine(start.at ?? data.location, at),
      'in-view': isSameLine(selected ?? lines[0], at),
    });
    // Each click on a line in a loop goes to its next execution.
    const next = own.find((position) => position > (place.position ?? -1)) ?? own[0];
    const position = data.recording?.lines === 'ordered' ? next : undefined;
    const select = (): void => session.go({ row: place.row, values: place.values, at, position });
    return markup`<div class="${style}" ${on(`${file}:${line}`, select)}><span class="number">${line}</span><code>${text}${event === undefined || !noted.has(line) ? nothing : notesOn(context, event, at)}</code></div>`;
  };
  const unfold = on('unfold', () => (session.showsWholeFile = true));
  const runs = runsOf(excerpt, isShown).map((run) =>
    run.isShown || run.items.length === 1 ? run.items.map(render) : markup`<p class="gap" ${unfold}>⋯</p>`,
  );
  return [markup`<p class="file">${file}</p><div class="listing">${runs}</div>`];
}

/** Says what a line did, and whether its condition held. */
function notesOn({ session, texts }: PaneContext, event: RecordedEvent, line: SourceLine): Markup[] {
  const { writes, outputs, exception, lines } = event;
  if (exception !== undefined && isSameLine(exception.at, line))
    return [markup`<i class="failed">${exception.message}</i>`];
  const { position: now = -1 } = session.place;
  // The selected line may have run several times, and shows only what it did this time.
  const own = <Effect extends Caused>(effects: readonly Effect[]): Effect[] =>
    effects.filter(
      ({ at, position = now }) => isSameLine(at, line) && (position === now || !isSameLine(lines[now], line)),
    );
  const results = own(
    lines.flatMap((at, position) => (at.returned === undefined ? [] : { at, position, value: at.returned })),
  );
  const notes = [
    ...own(writes).map(
      ({ path, value }) =>
        `${formatPath(path)} ${value === undefined ? texts.removed : `= ${formatValue(value, noteLengthMax)}`}`,
    ),
    ...own(outputs).map(
      (output) =>
        `${'peer' in output || 'client' in output ? '→' : texts.labels[output.kind]} ${subjectOf(output, texts)}`,
    ),
    ...new Set(results.map(({ value }) => `${texts.leads.result} ${formatValue(value, noteLengthMax)}`)),
  ];
  const outcomes = own(
    lines.flatMap((at, position) => (at.held === undefined ? [] : { at, position, held: at.held })),
  );
  const conditions = [...Map.groupBy(outcomes, ({ held }) => held)].map(
    ([held, { length }]) =>
      markup`<i class="condition ${held ? 'pass' : 'undecided'}">${String(held)}${length > 1 ? ` ×${length}` : ''}</i>`,
  );
  const isLast = session.data.recording?.lines === 'ordered' && isSameLine(lines.at(-1), line);
  const shown = [
    ...notes.slice(0, notesMax),
    ...(notes.length > notesMax ? [`+${notes.length - notesMax}`] : []),
    ...(isLast ? [texts.lastLine] : []),
  ];
  return [...conditions, ...shown.map((note) => markup`<i>${note}</i>`)];
}
