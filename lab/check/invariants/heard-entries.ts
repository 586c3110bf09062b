/**
 * The log, as far as the messages between the nodes tell of it: its leaders, and when a majority had an entry. An
 * entry is found by the value that it writes, as the messages name it, or by the voters of its configuration.
 */
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine, CallLine } from '../../formats/history/messages.ts';
import type { Call, LogEntry } from '../../formats/history/rpc.ts';
import { parseJson } from '../../support/parse-json.ts';
import { agreedUpTo } from './node-messages.ts';

/** An entry that leaders have sent. */
export interface SentEntry {
  readonly index: number;
  readonly term: number;
  readonly timeNs: number;
  /** The terms of these leaders. */
  readonly by: Set<number>;
}

/** From each time on, a node had said something about all numbers up to this one. */
type Progress = { readonly upTo: number; readonly timeNs: number }[];

interface Leadership {
  readonly leader: NodeId;
  /** The last entry that the leader called committed. */
  readonly committed: Progress;
  /** The progress that each other node has acknowledged to this leader. */
  readonly acknowledged: Map<NodeId, Progress>;
}

export type VoterSets = readonly { readonly voters: readonly NodeId[] }[];

export class HeardEntries {
  readonly #entries = new Map<string, SentEntry[]>();
  readonly #leaderships = new Map<number, Leadership>();
  /** The terms in which nodes called elections or led. */
  readonly #terms = new Map<NodeId, Progress>();
  /** The entries that a node has, and was told to be committed. */
  readonly #decided = new Map<NodeId, Progress>();
  /** From here on messages are missing. */
  readonly untilNs: number;

  /** @param values those of clients, by which entries are found */
  constructor(messages: readonly MessageLine[], values: ReadonlySet<string>) {
    const end = messages.findIndex((passed) => 'unheard' in passed);
    this.untilNs = messages[end]?.time ?? Infinity;
    const calls = new Map<number, CallLine>();
    for (const passed of end < 0 ? messages : messages.slice(0, end)) {
      if ('call' in passed) {
        calls.set(passed.id, passed);
        this.#hearCall(passed, values);
      } else if ('answer' in passed && passed.lost !== true) {
        const request = calls.get(passed.re);
        if (passed.answer.term !== request?.call.term) continue;
        const acknowledged = this.#leaderships.get(request.call.term)?.acknowledged;
        const upTo = agreedUpTo(request.call, passed.answer);
        if (acknowledged === undefined || upTo === undefined) continue;
        goOn(acknowledged, request.to, upTo, passed.time);
        goOn(this.#decided, request.to, Math.min(upTo, committedBy(request.call)), passed.time);
      }
    }
  }

  writing(value: string): readonly SentEntry[] {
    return this.#entries.get(value) ?? [];
  }

  changingTo(voters: readonly NodeId[]): readonly SentEntry[] {
    return this.#entries.get(nameOf(voters)) ?? [];
  }

  leaderOf(term: number): NodeId | undefined {
    return this.#leaderships.get(term)?.leader;
  }

  /** Whether a leader had called the entry committed by then, or a majority had acknowledged it. */
  isCommitted({ index, term }: SentEntry, byNs: number, configurations: VoterSets): boolean {
    return [...this.#leaderships].some(([leading, { leader, committed, acknowledged }]) => {
      if (leading < term) return false;
      if (reachedNs(committed, index) <= byNs) return true;
      const has = (node: NodeId): boolean =>
        node === leader || reachedNs(acknowledged.get(node), index) <= byNs;
      return configurations.some(({ voters }) => voters.filter(has).length * 2 > voters.length);
    });
  }

  /** When a leader that had sent the entry called it committed. */
  committedNs({ index, by }: SentEntry): number {
    return Math.min(...[...by].map((term) => reachedNs(this.#leaderships.get(term)?.committed, index)));
  }

  /** The latest term in which the node had led by then. */
  ledBy(node: NodeId, byNs: number): number | undefined {
    const led = [...this.#leaderships].filter(
      ([term, { leader }]) => leader === node && reachedNs(this.#terms.get(node), term) <= byNs,
    );
    return led.length === 0 ? undefined : Math.max(...led.map(([term]) => term));
  }

  /** The nodes that called an election or led in a later term than this one, the first ones first. */
  beyond(term: number): readonly { readonly node: NodeId; readonly timeNs: number }[] {
    return [...this.#terms]
      .map(([node, terms]) => ({ node, timeNs: reachedNs(terms, term + 1) }))
      .filter(({ timeNs }) => timeNs < Infinity)
      .toSorted((one, other) => one.timeNs - other.timeNs);
  }

  /** Whether the node knows what stands at this place for good. */
  isDecided(node: NodeId, index: number): boolean {
    const led = [...this.#leaderships.values()].filter(({ leader }) => leader === node);
    return [this.#decided.get(node), ...led.map(({ committed }) => committed)].some(
      (progress) => reachedNs(progress, index) < Infinity,
    );
  }

  #hearCall({ from, time: timeNs, call }: CallLine, values: ReadonlySet<string>): void {
    const isLeader = call.type === 'AppendEntries' || call.type === 'InstallSnapshot';
    if (isLeader || (call.type === 'RequestVote' && call.preVote !== true))
      goOn(this.#terms, from, call.term, timeNs);
    if (!isLeader) return;
    const { term } = call;
    const leadership = this.#leaderships.get(term) ?? {
      leader: from,
      committed: [],
      acknowledged: new Map(),
    };
    this.#leaderships.set(term, leadership);
    add(leadership.committed, committedBy(call), timeNs);
    if (call.type === 'InstallSnapshot') return;
    for (const [at, entry] of call.entries.entries())
      for (const name of namesOf(entry, values)) {
        const index = call.prevLogIndex + 1 + at;
        const alike = this.#entries.get(name) ?? [];
        this.#entries.set(name, alike);
        const sameEntry = alike.find((one) => one.index === index && one.term === entry.term);
        if (sameEntry === undefined) alike.push({ index, term: entry.term, timeNs, by: new Set([term]) });
        else sameEntry.by.add(term);
      }
  }
}

/** By halves, since a run has thousands of entries. */
function reachedNs(progress: Progress | undefined, index: number): number {
  if (progress === undefined) return Infinity;
  let [from, to] = [0, progress.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((progress[middle]?.upTo ?? 0) < index) from = middle + 1;
    else to = middle;
  }
  return progress[from]?.timeNs ?? Infinity;
}

function add(progress: Progress, upTo: number, timeNs: number): void {
  if (upTo > (progress.at(-1)?.upTo ?? 0)) progress.push({ upTo, timeNs });
}

function goOn(all: Map<NodeId, Progress>, node: NodeId, upTo: number, timeNs: number): void {
  const progress = all.get(node) ?? [];
  all.set(node, progress);
  add(progress, upTo, timeNs);
}

function committedBy(call: Call): number {
  if (call.type === 'InstallSnapshot') return call.lastIncludedIndex;
  return call.type === 'AppendEntries' ? call.leaderCommit : 0;
}

/** No value of a client has a comma and a space. */
const nameOf = (voters: readonly NodeId[]): string => `voters ${voters.toSorted().join(', ')}`;

/** The names by which an entry is found. */
function namesOf({ command, configuration }: LogEntry, values: ReadonlySet<string>): readonly string[] {
  if (configuration !== undefined)
    return (configuration.joint ?? null) === null ? [nameOf(configuration.voters)] : [];
  const text = typeof command === 'string' ? command : JSON.stringify(command ?? null);
  const words = text.split(/[^\w-]+/);
  // The lab keeps the beginning of a long command: its last word may be cut.
  const whole = parseJson(text) === undefined ? words.slice(0, -1) : words;
  return whole.filter((word) => values.has(word));
}
