/** The record of all messages and events in a test case, which is shown as the evidence for a failure. */

import type { MessageCategory } from '../../explain/diagram/moment.ts';
import { describeRequest, describeResponse, refused } from '../../explain/story/message-text.ts';
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import { isHeartbeat, isPreVote } from './calls.ts';
import { noCommands, writeIn } from './commands.ts';
import type { KnownState } from './known-state.ts';
import type { Claim } from './outcome.ts';
import { Overwrites } from './overwrites.ts';
import type { LineContent, ProofLine } from './proof-lines.ts';
import { proofOf, type FailedRule } from './proof.ts';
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
  /** True for a line of the proof of a failure (`proof.ts`). No shortened transcript omits it. */
  readonly isKey?: true;
  /** True for the key line that shows the violation. `rules.json` does not store it. */
  readonly isWitness?: true | undefined;
  /** The state of the nodes after this entry. `rules.json` does not store it. */
  readonly nodes?: readonly KnownState[] | undefined;
}

interface Line extends ProofLine {
  readonly entry: TranscriptEntry;
}

/** The maximum length of a transcript. Its oldest ordinary lines are left out. */
const linesMax = 400;
/** This many lines are recorded at the start of a test case, and at least as many at its end. */
const recordedAtEachEnd = 4_000;
const stillWaiting = 'the test case is still waiting (the messages in between are left out)';
export const exitEvent = `${realNode} exits`;

export class Transcript {
  /** Entries after this time are omitted, because they came after the violation. */
  endMs = Infinity;
  /** Set if the failure is that the node exited. */
  hasExited = false;
  /** Whether a fake leader has sent the node entries that conflict with earlier ones. */
  hasOverwrite = false;
  #lines: Line[] = [];
  /** The text of the last heartbeat that each fake leader sent, and of the node's last response to it. */
  readonly #lastHeartbeats = new Map<string, string>();
  readonly #overwrites = new Overwrites<() => Line>();
  readonly #probes = new WeakSet<object>();
  #witness: object | undefined;
  #firstInstance: object | undefined;
  #keys: ReadonlySet<ProofLine> = new Set();

  /** Marks a request or a response, before it is added, as an attempt to provoke a violation. */
  markProbe(message: Call | RpcResponse): void {
    this.#probes.add(message);
  }

  /**
   * Names the RPC, the response or the client's outcome that shows the violation.
   * @param since the first of its kind, if the violation is that the node keeps doing this
   */
  markWitness(message: object, since?: object): void {
    this.#witness = message;
    this.#firstInstance = since;
  }

  /** Makes the node's last response to a client or to the operator the witness. */
  markLastResponse(): void {
    this.#witness = this.#untilEnd.findLast(({ entry }) => entry.to === 'client')?.outcome;
  }

  add(entry: TranscriptEntry, content: LineContent = {}): void {
    const { call, response } = content;
    const old =
      call?.type === 'AppendEntries' && response === undefined
        ? this.#overwrites.add(call, () => line)
        : undefined;
    const isOverwrite = old !== undefined && entry.to === realNode;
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
      isProbe: this.#probes.has(messageIn(content) ?? entry),
      overwrites: isOverwrite ? old.message() : undefined,
    };
    this.hasOverwrite ||= isOverwrite;
    this.#lines.push(line);
    if (this.#lines.length > 3 * recordedAtEachEnd) this.#lines.splice(recordedAtEachEnd, recordedAtEachEnd);
  }

  /** Replaces what followed `fromMs` with one line, because the test case only went on waiting for the same thing. */
  omitRepetitions(fromMs: number): void {
    const last = this.#lines.at(-1)?.entry;
    if (last === undefined || last.atMs <= fromMs) return;
    this.#lines = this.#lines.filter(({ entry }) => entry.atMs <= fromMs);
    const { atMs, nodes } = last;
    this.add({
      atMs,
      nodes,
      from: realNode,
      to: realNode,
      kind: 'event',
      topic: 'entries',
      says: stillWaiting,
    });
  }

  /**
   * Marks the lines that prove the failure with which the test case has ended.
   * @param shownBy as in `Claim`
   */
  markProof(failed: FailedRule, shownBy: Claim['shownBy'] = []): void {
    const lines = this.#untilEnd;
    const named = lines.filter((line) => [...shownBy, this.#firstInstance].includes(messageIn(line) ?? line));
    this.#keys = proofOf(lines, this.hasExited ? 'exit' : this.#witnessLine, failed, named);
  }

  get lines(): readonly TranscriptEntry[] {
    const [all, keys, witness] = [this.#untilEnd, this.#keys, this.#witnessLine];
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
    return kept
      .filter((line) => !omitted.has(line))
      .map((line) => ({
        ...line.entry,
        ...(overwritten.has(line) && { isOverwrite: true }),
        ...(keys.has(line) && { isKey: true }),
        ...(keys.has(line) && line === witness && { isWitness: true }),
      }));
  }

  get #untilEnd(): Line[] {
    return this.#lines.filter(({ entry }) => entry.atMs <= this.endMs);
  }

  get #witnessLine(): Line | undefined {
    return this.#witness && this.#untilEnd.findLast((line) => messageIn(line) === this.#witness);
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

const messageIn = ({ call, response, outcome }: LineContent): object | undefined =>
  outcome ?? response ?? call;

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
