/** The record of all messages and events in a test case, which is shown as the evidence for a failure. */
import type { MessageCategory } from '../../explain/diagram/moment.ts';
import type { RpcResponse, Call, LogEntry } from '../../formats/history/rpc.ts';
import { isHeartbeat, isPreVote } from './calls.ts';
import { describeCommand, noCommands, type Commands } from './commands.ts';
import type { KnownState } from './known-state.ts';
import { Overwrites } from './overwrites.ts';
import { realNode } from './settings.ts';

export interface TranscriptEntry {
  readonly atMs: number;
  /** The name of a node, or "client". */
  readonly from: string;
  readonly to: string;
  /** A description: "AppendEntries term 21, after 3 (term 20), [x = one] of term 21, commit 3". */
  readonly says: string;
  /** `call` is an RPC, `request` comes from a client, and `'answer'` is the response to either. */
  readonly kind: 'call' | 'answer' | 'request' | 'event';
  readonly topic: MessageCategory;
  /** True for a pre-vote request or its response. */
  readonly isPreVote?: true;
  /** True if the harness dropped the message. */
  readonly isLost?: true;
  /** True for a message whose entries are overwritten later, and for the message that overwrites them. */
  readonly isOverwrite?: true;
  /**
   * True for a message that causes or shows a failure: a probe, with which the test case tries to provoke a
   * violation, the witness, or the node's last input before it. A shortened transcript keeps these.
   */
  readonly isKey?: true;
  /** In the line that stands for the rest of a long wait: the node's last message. It is not stored. */
  readonly lastMessage?: string | undefined;
  /** The state of the nodes after this entry. `rules.json` does not store it. */
  readonly nodes?: readonly KnownState[] | undefined;
}

/**
 * The maximum length of a transcript. The oldest heartbeats are discarded first, then the oldest other lines.
 */
const linesMax = 400;
/** Of many similar probes, such as retries, this many at each end are key messages. */
const probesAtEachEnd = 2;
/** This many of the first lines are kept aside, so that the beginning of a long wait can be shown. */
const earlyLinesMax = 4_000;
const stillWaiting = 'the test case is still waiting (the messages in between are left out)';
const refused = 'refused';
/** A node that exits may have received further messages since the fatal one, for about this long. */
const exitLagMs = 50;

export class Transcript {
  /** Entries after this time are omitted, because they came after the violation. */
  endMs = Infinity;
  /** Set if the failure is that the node exited. */
  hasExited = false;
  /** Whether a fake leader has sent the node entries that conflict with earlier ones. */
  hasOverwrite = false;
  readonly #lines: TranscriptEntry[] = [];
  readonly #early: (readonly [TranscriptEntry, isRoutine: boolean])[] = [];
  /** In the order of `#lines`. */
  readonly #routine = new Set<TranscriptEntry>();
  /** The text of the last heartbeat that each fake leader sent, and of the node's last response to it. */
  readonly #lastHeartbeats = new Map<string, string>();

  readonly #overwrites = new Overwrites<TranscriptEntry>();
  readonly #overwritten = new WeakSet<TranscriptEntry>();

  readonly #messages = new WeakMap<TranscriptEntry, object>();
  readonly #probes = new WeakSet<object>();
  readonly #witnesses = new WeakSet<object>();

  /** Marks a request or a response as a probe, before or after it is added. */
  markProbe(message: Call | RpcResponse): void {
    this.#probes.add(message);
  }

  /** Marks an RPC, its response or a client's outcome as evidence of the violation. */
  markWitness(message: object): void {
    this.#witnesses.add(message);
  }

  /**
   * @param call the RPC, if the entry describes one
   * @param message the object by which the entry can be marked
   */
  add(entry: TranscriptEntry, call?: Call, message: object | undefined = call): void {
    const old = call?.type === 'AppendEntries' ? this.#overwrites.add(call, entry) : undefined;
    const isOverwrite = old !== undefined && entry.to === realNode;
    const line: TranscriptEntry = isOverwrite
      ? {
          ...entry,
          isOverwrite,
          says: `${entry.says}; conflicts with entry ${old.index} of term ${old.term}`,
        }
      : entry;
    if (isOverwrite) this.#overwritten.add(old.message);
    this.hasOverwrite ||= isOverwrite;
    if (message !== undefined) this.#messages.set(line, message);
    const isRoutine = this.#isRoutine(line);
    if (this.#early.length < earlyLinesMax) this.#early.push([line, isRoutine]);
    this.#keep(line, isRoutine);
  }

  /** Replaces what followed `fromMs` with one line, because the test case only went on waiting for the same thing. */
  omitRepetitions(fromMs: number): void {
    const last = this.#lines.at(-1);
    const count = this.#early.findIndex(([{ atMs }]) => atMs > fromMs);
    if (last === undefined || count < 0) return;
    const lastMessage = lastMessageIn(this.lines);
    this.#lines.length = 0;
    this.#routine.clear();
    for (const [line, isRoutine] of this.#early.slice(0, count)) this.#keep(line, isRoutine);
    const { atMs, nodes } = last;
    this.#keep(
      {
        atMs,
        nodes,
        from: realNode,
        to: realNode,
        kind: 'event',
        topic: 'entries',
        says: stillWaiting,
        lastMessage,
      },
      false,
    );
  }

  /** Ends the transcript at a violation that is reported only after a long wait. */
  endAt(ms: number): void {
    this.omitRepetitions(ms);
    this.endMs = ms;
  }

  #keep(line: TranscriptEntry, isRoutine: boolean): void {
    this.#lines.push(line);
    if (isRoutine) this.#routine.add(line);
    if (this.#lines.length <= linesMax) return;
    const heartbeat = this.#routine
      .values()
      .find((other) => other !== line && !this.#isIn(this.#probes, other));
    const oldest = heartbeat === undefined ? this.#oldestOrdinaryLine() : this.#lines.indexOf(heartbeat);
    for (const dropped of this.#lines.splice(Math.max(0, oldest), 1)) this.#routine.delete(dropped);
  }

  get lines(): readonly TranscriptEntry[] {
    // Omit pre-votes, because the real election is more informative. Keep only those at the end of the
    // transcript, which are followed by nothing but heartbeats.
    const last = this.#lines.findLastIndex(
      (line) => line.topic !== 'heartbeat' && line.isPreVote !== true && line.says !== stillWaiting,
    );
    const keys = this.#keys();
    const lines = this.#lines.filter(
      (line, index) => index > last || line.isPreVote !== true || keys.has(line),
    );
    // Of the routine heartbeats, keep the last one in each direction. It shows the final state of the two nodes.
    const final = new Map(
      lines.filter(({ topic }) => topic === 'heartbeat').map((line) => [directionOf(line), line]),
    );
    const kept = new Set(
      lines.filter(
        (line) =>
          line.atMs <= this.endMs &&
          (!this.#routine.has(line) || keys.has(line) || final.get(directionOf(line)) === line),
      ),
    );
    // A response is never shown without its request.
    const requests = new Map<string, TranscriptEntry>();
    for (const line of lines.filter(({ topic }) => topic === 'heartbeat')) {
      if (line.kind === 'call') requests.set(directionOf(line), line);
      else if (kept.has(line)) kept.add(requests.get(`${line.to} ${line.from}`) ?? line);
    }
    return lines
      .filter((line) => kept.has(line))
      .map((line) => ({
        ...line,
        ...(this.#overwritten.has(line) && { isOverwrite: true }),
        ...(keys.has(line) && { isKey: true }),
      }));
  }

  #oldestOrdinaryLine(): number {
    const keys = this.#keys();
    return this.#lines.findIndex((line) => !isSetup(line) && !this.#overwritten.has(line) && !keys.has(line));
  }

  #isIn(marks: WeakSet<object>, line: TranscriptEntry): boolean {
    return marks.has(this.#messages.get(line) ?? line);
  }

  #keys(): ReadonlySet<TranscriptEntry> {
    const marked = (marks: WeakSet<object>): TranscriptEntry[] =>
      this.#lines.filter((line) => line.atMs <= this.endMs && this.#isIn(marks, line));
    const similar = Map.groupBy(marked(this.#probes), ({ kind, topic }) => `${kind} ${topic}`);
    const probes = [...similar.values()].flatMap((lines) => [
      ...lines.slice(0, probesAtEachEnd),
      ...lines.slice(-probesAtEachEnd),
    ]);
    const witnesses = marked(this.#witnesses);
    return new Set([...probes, ...witnesses, ...this.#lastInputs(witnesses, probes.length > 0)]);
  }

  /** Returns what the node reacted to: the request that the witness responds to, and the input before that. */
  #lastInputs(witnesses: readonly TranscriptEntry[], hasProbes: boolean): TranscriptEntry[] {
    const witness = witnesses.findLast(({ from }) => from === realNode);
    const before = witness === undefined ? this.#lines : this.#lines.slice(0, this.#lines.indexOf(witness));
    const inputs = before.filter(({ to, isPreVote }) => to === realNode && isPreVote !== true);
    if (witness === undefined) {
      const sinceMs = this.hasExited ? (inputs.at(-1)?.atMs ?? 0) - exitLagMs : Infinity;
      const recent = inputs.filter(({ atMs }) => atMs >= sinceMs);
      if (recent.some((line) => this.#isIn(this.#probes, line))) return [];
      return [...new Map(recent.map((line) => [line.says, line])).values()].slice(-probesAtEachEnd - 1);
    }
    const request = inputs.findLast(
      ({ kind, from }) => witness.kind === 'answer' && kind !== 'answer' && from === witness.to,
    );
    // After a probe, a client's request only reveals the damage.
    const others = hasProbes && witness.to === 'client' ? [] : inputs.filter((line) => line !== request);
    // A leader acts on votes and acknowledgements, even if a rejection has arrived since.
    const accepted = others.findLast(({ topic }) => topic !== 'refusal');
    return [accepted, others.at(-1), request].filter((line) => line !== undefined);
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

export function lastMessageIn(lines: readonly TranscriptEntry[]): string | undefined {
  return lines
    .map((line) => (line.from === realNode && line.kind !== 'event' ? line.says : line.lastMessage))
    .findLast((says) => says !== undefined);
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
  if (response === undefined) return { ...about, kind: 'call', says: describeRequest(call, commands) };
  return { ...about, kind: 'answer', says: describeResponse(response, call) };
}

function describeRequest(call: Call, commands: Commands): string {
  const { type, term } = call;
  const head = `${type} term ${term}`;
  switch (call.type) {
    case 'RequestVote':
      return `${head}${isPreVote(call) ? ' (pre-vote)' : ''}, log ends at ${call.lastLogIndex} (term ${call.lastLogTerm})`;
    case 'AppendEntries':
      return `${head}, after ${call.prevLogIndex} (term ${call.prevLogTerm}), ${describeEntries(call.entries, commands)}, commit ${call.leaderCommit}`;
    case 'InstallSnapshot':
      return `${head}, up to ${call.lastIncludedIndex} (term ${call.lastIncludedTerm}), ${call.data.length} characters at offset ${call.offset}${call.done ? ', last chunk' : ''}`;
    case 'TimeoutNow':
    case 'ReadIndex':
      return head;
  }
}

/** @param call the request, if it is known */
export function describeResponse(response: RpcResponse, call?: Call): string {
  const { term, voteGranted, success, matchIndex, nextOffset, index } = response;
  const vote = call !== undefined && isPreVote(call) ? 'pre-vote' : 'vote';
  const says = [
    voteGranted === undefined ? undefined : voteGranted ? `${vote} granted` : `no ${vote}`,
    success === undefined ? undefined : success ? 'success' : refused,
    matchIndex === undefined ? undefined : `up to ${matchIndex}`,
    nextOffset === undefined ? undefined : `next offset ${nextOffset}`,
    index === undefined ? undefined : `index ${index}`,
  ].filter((part) => part !== undefined);
  return [`term ${term}`, ...says].join(', ');
}

const commandsShown = 3;

function describeEntries(entries: readonly LogEntry[], commands: Commands): string {
  if (entries.length === 0) return 'no entries';
  const terms = [...new Set(entries.map(({ term }) => term))];
  const describe = (some: readonly LogEntry[]): string[] =>
    some.map((entry) => describeCommand(entry, commands));
  const shown =
    entries.length <= commandsShown
      ? describe(entries)
      : [...describe(entries.slice(0, 1)), `${entries.length - 2} more`, ...describe(entries.slice(-1))];
  return `[${shown.join(', ')}] of term ${terms.join(', ')}`;
}

function topicOf(call: Call, response?: RpcResponse): MessageCategory {
  if (isHeartbeat(call)) return 'heartbeat';
  if (response?.voteGranted === false || response?.success === false) return 'refusal';
  if (response !== undefined && response.voteGranted === undefined) return 'answer';
  if (call.type === 'InstallSnapshot') return 'snapshot';
  return call.type === 'AppendEntries' ? 'entries' : 'election';
}
