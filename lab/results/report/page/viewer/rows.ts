/** Merges the recorded events and the captions into the rows of the list. */
import type { Input, Output, RecordedEvent } from '../../../../formats/recording/recording.ts';
import { thrownAt, type Caption, type ViewData } from '../../view-data.ts';
import type { MessageLinks } from './messages.ts';

export interface EventRow {
  /** Undefined for a caption that describes no single event. */
  readonly event?: RecordedEvent;
  /** The position of the last recorded event up to this row, or -1. */
  readonly upTo: number;
  readonly captions: readonly Caption[];
  /** A key row is always listed, and a routine one only on request. */
  readonly rank: 'key' | 'ordinary' | 'routine';
}

export function rowsOf({ captions, recording }: ViewData, links: MessageLinks): EventRow[] {
  const all = recording?.events ?? [];
  // The lab stops all nodes after a test, which would leave the last captions without fields.
  const last = all.findLastIndex(
    ({ input, exception }, at) =>
      input.kind !== 'stop' || exception !== undefined || at === recording?.mark?.event,
  );
  const events = all.slice(0, last + 1);
  const described = Map.groupBy(captions, ({ event }) => event);
  const between = Map.groupBy(described.get(undefined) ?? [], ({ position, atNs = Infinity }) =>
    Math.max(0, Math.min(events.length, position ?? events.findLastIndex((event) => event.atNs <= atNs) + 1)),
  );
  const after = (upTo: number): EventRow[] =>
    (between.get(upTo + 1) ?? []).map((caption) => ({ upTo, captions: [caption], rank: 'key' }));
  const keys = new Set([...described.keys(), recording?.mark?.event, recording && thrownAt(recording)]);
  const isRoutine = routineEvents(events, links);
  return [
    ...after(-1),
    ...events.flatMap((event, upTo): EventRow[] => {
      const rank = keys.has(upTo) ? 'key' : isRoutine[upTo] === true ? 'routine' : 'ordinary';
      return [{ event, upTo, captions: described.get(upTo) ?? [], rank }, ...after(upTo)];
    }),
  ];
}

/**
 * An event is routine if it is a timer without an effect, or repeats the last event between the same nodes. The
 * numbers in its writes do not count, because every heartbeat moves a deadline, whatever its name is.
 */
function routineEvents(events: readonly RecordedEvent[], { requests }: MessageLinks): boolean[] {
  const last = new Map<string, string>();
  return events.map(({ node, input, writes, outputs, exception }, at) => {
    if (input.kind !== 'timer' && !('peer' in input)) return false;
    const peers = [input, ...outputs].map((each) => ('peer' in each ? each.peer : ''));
    const channel = [node, input.kind, ...peers].join();
    const changes = JSON.stringify(writes.map(({ path, value }) => [path, value])).replaceAll(/[\d.]+/g, '');
    const messages = [input, requests.get(at)?.output ?? input, ...outputs].map(essenceOf);
    const shape = JSON.stringify([messages, changes, exception?.message]);
    const isRepeat = last.get(channel) === shape;
    last.set(channel, shape);
    return (
      isRepeat || (input.kind === 'timer' && writes.length + outputs.length === 0 && exception === undefined)
    );
  });
}

/** The other fields of a message, such as its id or a round number, may differ in every heartbeat. */
const essentialFields = [
  'type',
  'term',
  'prevLogIndex',
  'entries',
  'leaderCommit',
  'lastIncludedIndex',
  'offset',
  'preVote',
  'success',
  'voteGranted',
];

function essenceOf(each: Input | Output): unknown {
  return 'message' in each ? essentialFields.map((name) => each.message[name]) : each;
}
