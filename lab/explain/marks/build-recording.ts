/** Turns the events of a replay into a recording that fits in a report. */
import { fieldsAfter, lastWrite, writesUntil } from '../../formats/recording/fields.ts';
import {
  isSameLine,
  type Mark,
  type RecordedEvent,
  type Recording,
  type SourceLine,
  type Write,
} from '../../formats/recording/recording.ts';
import { sourcesOf } from './source-lines.ts';
import type { SourceFile } from '../../formats/source-location.ts';

const eventsMax = 2_000;
const eventsAfterMarkMax = 500;
const polls = new Set(['status', 'membership']);

/** Leaves out the lab's polls, and joins idle timers. */
export function buildRecording(files: readonly SourceFile[], all: readonly RecordedEvent[]): Recording {
  const events = new Set<RecordedEvent>();
  const latest = new Map<string, RecordedEvent>();
  for (let event of all) {
    const { node, input } = event;
    if (input.kind === 'client' && polls.has(input.operation) && hasNoEffect(event)) continue;
    const before = latest.get(node);
    if (before !== undefined && isIdle(before) && isIdle(event) && haveSameLines(before, event)) {
      events.delete(before);
      event = { ...event, repeats: (before.repeats ?? 1) + 1 };
    }
    events.add(event);
    latest.set(node, event);
  }
  return {
    sources: [...sourcesOf(files)].map(([file, lines]) => ({ file, text: lines.join('\n') })),
    lines: hasOrderedLines(all) ? 'ordered' : 'unordered',
    events: [...events],
  };
}

/** Whether the node has reported its statements in the order in which they ran. */
export function hasOrderedLines(events: readonly RecordedEvent[]): boolean {
  return events.some(({ writes, exception }) => (writes[0] ?? exception)?.position !== undefined);
}

function hasNoEffect({ writes, exception }: RecordedEvent): boolean {
  return writes.length === 0 && exception === undefined;
}

function isIdle(event: RecordedEvent): boolean {
  return (
    event.input.kind === 'timer' && hasNoEffect(event) && event.outputs.length + event.prints.length === 0
  );
}

function haveSameLines({ lines }: RecordedEvent, { lines: others }: RecordedEvent): boolean {
  return lines.length === others.length && lines.every(({ line }, at) => line === others[at]?.line);
}

/** Marks the last event in which a node threw or ran a line, or else its last event. */
export function markAtLine(
  { events }: Recording,
  node: string | undefined,
  where: SourceLine | undefined,
): Mark | undefined {
  const at = where && { file: where.file, line: where.line };
  const tests: ((event: RecordedEvent) => boolean)[] = [
    ({ exception }) => exception !== undefined,
    ({ writes, outputs }) => [...writes, ...outputs].some((each) => isSameLine(each.at, at)),
    ({ lines }) => lines.some((line) => isSameLine(line, at)),
    ({ outputs }) => outputs.length > 0,
    ({ input }) => input.kind !== 'stop',
  ];
  const event = tests
    .map((test) => events.findLastIndex((each) => each.node === (node ?? each.node) && test(each)))
    .find((index) => index >= 0);
  return event === undefined ? undefined : { event, at, values: [] };
}

/** Adds the mark, and keeps only the events around it. Without a mark, it keeps the last ones. */
export function withMark(recording: Recording, mark: Mark | undefined): Recording {
  const { events } = recording;
  const end = Math.min(events.length, Math.max(eventsMax, (mark?.event ?? Infinity) + eventsAfterMarkMax));
  const start = Math.max(0, end - eventsMax);
  const nodes = [...new Set(events.slice(0, start).map(({ node }) => node))];
  const earlier = nodes.map(
    (node) => [node, summarize(writesUntil(recording, node, { event: start - 1 }))] as const,
  );
  const leads = mark?.leads?.map(({ event = -1, ...lead }) => ({
    ...lead,
    event: event < start ? undefined : event - start,
  }));
  return {
    ...recording,
    ...(start > 0 && { earlier: Object.fromEntries(earlier) }),
    events: events.slice(start, end),
    mark: mark && { ...mark, event: mark.event - start, leads },
  };
}

/** Returns one write for each field. The parts of an object may come from different lines, so it gets none. */
function summarize(writes: readonly Write[]): Write[] {
  return Object.entries(fieldsAfter(writes)).map(([name, value]) => {
    const last = lastWrite(writes, [name]);
    return { path: [name], value, at: last?.path.length === 1 ? last.at : undefined };
  });
}
