/** The record of all messages and events in a test case, which is shown as the evidence for a failure. */

import type { MessageCategory } from '../../explain/diagram/moment.ts';
import { describeRequest, describeResponse, refused } from '../../explain/story/message-text.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { isHeartbeat, isPreVote } from './calls.ts';
import { Inaction, type CaseEvent, type Proof } from './citations.ts';
import { noCommands, writeIn } from './commands.ts';
import { Overwrites } from './overwrites.ts';
import { realNode } from './settings.ts';
import { Setup } from './setup.ts';
import {
  eventIn,
  type CitedTranscript,
  type Line,
  type LineContent,
  type TranscriptEntry,
} from './transcript-line.ts';

export type { TranscriptEntry };

/** The maximum length of a transcript. Its oldest ordinary lines are left out. */
const linesMax = 400;
/** This many lines are recorded at the start of a test case, and at least as many at its end. */
const recordedAtEachEnd = 4_000;
/** A busy machine spreads out the copies of a broadcast. This is still less than a heartbeat interval. */
export const broadcastMs = 25;
const stillWaiting = 'the test case is still waiting (the messages in between are left out)';
export const exitEvent = `${realNode} exits`;

export class Transcript {
  /** Entries after this time are omitted, because they came after the violation. */
  endMs = Infinity;
  /** From this time on, the test case only went on waiting for the same thing. Only cited lines are shown then. */
  repeatsFromMs = Infinity;
  /** Whether a fake leader has sent the node entries that conflict with earlier ones. */
  hasOverwrite = false;
  #lines: Line[] = [];
  #lineCount = 0;
  readonly #linesOfEvents = new Map<CaseEvent | undefined, Line>();
  /** The latest broadcast of the node with each text. */
  readonly #broadcasts = new Map<string, Line[]>();
  readonly #setup = new Setup();
  /** The text of the last heartbeat that each fake leader sent, and of the node's last response to it. */
  readonly #lastHeartbeats = new Map<string, string>();
  readonly #overwrites = new Overwrites<() => Line>();
  readonly #probes = new WeakSet<object>();
  #witness: Line | undefined;
  #keys: ReadonlySet<Line> = new Set();

  /** Marks a request or a response, before it is added, as an attempt to provoke a violation. */
  markProbe(message: Call | RpcResponse): void {
    this.#probes.add(message);
  }

  /** Lets a failure cite `event` by something that the harness has derived from it, such as a parsed status. */
  addAlias(derived: CaseEvent, event: CaseEvent): void {
    const line = this.#linesOfEvents.get(event);
    if (line !== undefined) this.#linesOfEvents.set(derived, line);
  }

  add(entry: TranscriptEntry, content: LineContent = {}): Line {
    const { call, response, request } = content;
    const old =
      call?.type === 'AppendEntries' && response === undefined
        ? this.#overwrites.add(call, () => line)
        : undefined;
    const isOverwrite = old !== undefined && entry.to === realNode;
    const broadcast = this.#broadcastOf(entry);
    const line: Line = {
      ...content,
      entry: isOverwrite
        ? {
            ...entry,
            isOverwrite,
            says: `${entry.says}; conflicts with entry ${old.index} of term ${old.term}`,
          }
        : entry,
      isRoutine: this.#isRoutine(entry),
      position: this.#lineCount++,
      broadcast,
      overwrites: isOverwrite ? old.message() : undefined,
    };
    this.hasOverwrite ||= isOverwrite;
    if (request !== undefined) request.reply = line;
    broadcast.push(line);
    const event = eventIn(line);
    if (event !== undefined) this.#linesOfEvents.set(event, line);
    this.#setup.add(line, this.#probes.has(event ?? entry));
    this.#lines.push(line);
    if (this.#lines.length > 3 * recordedAtEachEnd) this.#dropMiddle();
    return line;
  }

  /** Marks the lines of the proof with which the test case has ended. */
  markProof({ subject, because = [] }: Proof): void {
    const witness = subject instanceof Inaction ? undefined : this.#linesOfEvents.get(subject);
    const events = subject instanceof Inaction ? subject.events : [subject, ...(witness?.origins ?? [])];
    const cited = [...events, ...because].flatMap((event) => this.#linesOfEvents.get(event) ?? []);
    this.#omitRepetitions(new Set(cited.flatMap((line) => [line, line.request])));
    // What follows the last cited event cannot have led to it. Inaction has no such end.
    const lines = this.#untilEnd;
    const end =
      witness === undefined ? lines.length : lines.findLastIndex((line) => cited.includes(line)) + 1;
    const shown = new Set(lines.slice(0, end));
    const keys = [...cited, ...this.#setup.linesAmong((line) => shown.has(line))]
      .flatMap(({ broadcast }) => broadcast)
      // A request alone obliges nobody, and a response alone says nothing.
      .flatMap((line) => [line, line.request ?? line.reply ?? line]);
    this.#keys = new Set(keys).intersection(shown);
    this.#witness = witness?.entry.from === realNode ? witness : undefined;
  }

  get lines(): readonly TranscriptEntry[] {
    return this.cited.transcript;
  }

  get cited(): CitedTranscript {
    const [all, keys] = [this.#untilEnd, this.#keys];
    // Omit pre-votes, because the real election is more informative. Keep only those at the end of the
    // transcript, which are followed by nothing but heartbeats.
    const last = all.findLastIndex(
      ({ entry }) => entry.topic !== 'heartbeat' && entry.isPreVote !== true && entry.says !== stillWaiting,
    );
    const lines = all.filter((line, at) => at > last || line.entry.isPreVote !== true || keys.has(line));
    // Of the routine heartbeats, keep the last one in each direction. It shows the final state of the two nodes.
    const heartbeats = lines.filter(({ entry }) => entry.topic === 'heartbeat');
    const final = new Set(new Map(heartbeats.map((line) => [directionOf(line.entry), line])).values());
    const isNews = (line: Line): boolean => !line.isRoutine || keys.has(line) || final.has(line);
    // A response is never shown without its request.
    const requests = new Set(
      heartbeats.filter((line) => line.response !== undefined && isNews(line)).map(({ call }) => call),
    );
    const kept = lines.filter(
      (line) =>
        isNews(line) || (line.call !== undefined && line.response === undefined && requests.has(line.call)),
    );
    const overwritten = new Set(all.map(({ overwrites }) => overwrites));
    const ordinary = kept.filter((line) => !isSetup(line.entry) && !overwritten.has(line) && !keys.has(line));
    const omitted = new Set(ordinary.slice(0, Math.max(0, kept.length - linesMax)));
    const shown = kept.filter((line) => !omitted.has(line));
    const events = shown.flatMap((line, at) => (keys.has(line) ? at : []));
    return {
      transcript: shown.map((line) => ({
        ...line.entry,
        ...(overwritten.has(line) && { isOverwrite: true }),
      })),
      events,
      witness: events.find((at) => shown[at] === this.#witness),
    };
  }

  get #untilEnd(): Line[] {
    return this.#lines.filter(({ entry }) => entry.atMs <= this.endMs);
  }

  /** Returns the copies so far of a request of the node. Any other line has none. */
  #broadcastOf({ atMs, from, to, kind, says }: TranscriptEntry): Line[] {
    if (from !== realNode || kind !== 'call') return [];
    const copies = this.#broadcasts.get(says) ?? [];
    const isCopy = copies.every(({ entry }) => entry.to !== to && atMs - entry.atMs < broadcastMs);
    const broadcast = isCopy ? copies : [];
    this.#broadcasts.set(says, broadcast);
    return broadcast;
  }

  #dropMiddle(): void {
    for (const line of this.#lines.splice(recordedAtEachEnd, recordedAtEachEnd))
      this.#linesOfEvents.delete(eventIn(line));
    this.#broadcasts.clear();
  }

  /** Replaces what followed `repeatsFromMs`, except for the `cited` lines, with one line. */
  #omitRepetitions(cited: ReadonlySet<Line | undefined>): void {
    const repetitions = this.#lines.filter(({ entry }) => entry.atMs > this.repeatsFromMs);
    const kept = repetitions.filter((line) => cited.has(line));
    const next = kept[0] ?? repetitions.at(-1);
    if (next === undefined || kept.length === repetitions.length) return;
    this.#lines.splice(-repetitions.length);
    const { atMs, nodes } = next.entry;
    const event = {
      from: realNode,
      to: realNode,
      kind: 'event',
      topic: 'entries',
      says: stillWaiting,
    } as const;
    this.add({ atMs, nodes, ...event });
    this.#lines.push(...kept);
  }

  /**
   * Returns whether the line is a heartbeat that may be omitted. A fake leader's heartbeat can change the
   * node's log and commit index. So that heartbeat and its response are routine only if they repeat the last.
   */
  #isRoutine(line: TranscriptEntry): boolean {
    if (line.topic !== 'heartbeat') return false;
    // A rejection makes the node go back in its log, or step down.
    const isRejection = line.kind === 'answer' && line.says.includes(refused);
    if ((line.kind === 'call' ? line.from : line.to) === realNode && !isRejection) return true;
    const isRepeated = this.#lastHeartbeats.get(directionOf(line)) === line.says;
    this.#lastHeartbeats.set(directionOf(line), line.says);
    return isRepeated;
  }
}

/** Returns whether a shortened transcript should keep the entry, because it is a fault or part of an overwrite. */
export function isSetup({ kind, isOverwrite }: Pick<TranscriptEntry, 'kind' | 'isOverwrite'>): boolean {
  return kind === 'event' || isOverwrite === true;
}

const directionOf = ({ from, to }: TranscriptEntry): string => `${from} ${to}`;

/** Returns the transcript entry for an RPC or, if `response` is given, for the response to that RPC. */
export function transcriptEntryOf(
  from: string,
  to: string,
  call: Call,
  response?: RpcResponse,
  commands = noCommands,
): Omit<TranscriptEntry, 'atMs'> {
  const about = {
    from,
    to,
    topic: topicOf(call, response),
    ...(isPreVote(call) && { isPreVote: true as const }),
  };
  if (response === undefined)
    return { ...about, kind: 'call', says: describeRequest(call, (entry) => writeIn(entry, commands)) };
  return { ...about, kind: 'answer', says: describeResponse(response, call) };
}

function topicOf(call: Call, response?: RpcResponse): MessageCategory {
  if (isHeartbeat(call)) return 'heartbeat';
  if (response?.voteGranted === false || response?.success === false) return 'refusal';
  if (response !== undefined && response.voteGranted === undefined) return 'answer';
  if (call.type === 'InstallSnapshot') return 'snapshot';
  return call.type === 'AppendEntries' ? 'entries' : 'election';
}
