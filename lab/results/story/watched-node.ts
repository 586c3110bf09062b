/** Replays one node's trace, to reconstruct the node's log and the value of one key in its state machine. */
import type { NodeId } from '../../formats/history/history.ts';
import type { TraceEvent } from '../../formats/history/trace.ts';
import type { LoggedEntry } from '../diagram/moment.ts';
import { TracedNode } from '../../check/invariants/traces/traced-node.ts';
import type { VoterConfig } from '../../check/invariants/quorums.ts';

export class WatchedNode {
  readonly traced: TracedNode;
  /** The value of the key: null before the first write, and undefined if it is unknown. */
  value: string | null | undefined;
  /** The time of the node's latest `start`, `vote` or `leader` trace event. */
  changedNs = 0;
  /** Whether the node has acknowledged entries from a leader in its current term. */
  isFollowing = false;
  readonly #trace: readonly TraceEvent[];
  readonly #key: string | undefined;
  readonly #commands = new Map<number, string>();
  #next = 0;

  constructor(node: NodeId, first: VoterConfig, trace: readonly TraceEvent[], key: string | undefined) {
    this.traced = new TracedNode(node, first);
    this.#trace = trace;
    this.#key = key;
  }

  readUpTo(atNs: number): void {
    for (; this.#next < this.#trace.length; this.#next += 1) {
      const next = this.#trace[this.#next];
      if (next === undefined || next.timeNs > atNs) return;
      this.#take(next);
      this.traced.take(next);
    }
  }

  /** Returns the node's entries in the given index range. */
  entries(from: number, count: number): LoggedEntry[] {
    const { log } = this.traced;
    return Array.from({ length: count }, (_, at) => from + at).flatMap((index) => {
      const term = index > log.base.index ? log.termAt(index) : undefined;
      return term === undefined ? [] : [{ index, term, says: this.#commands.get(index) ?? 'entry' }];
    });
  }

  #take({ line, timeNs }: TraceEvent): void {
    switch (line.raft) {
      case 'start':
        // If the node starts from a snapshot, the key's value is unknown, because traces do not show a
        // snapshot's contents.
        this.value = line.snapshot === 0 ? null : undefined;
        this.#changes(timeNs);
        return;
      case 'vote':
      case 'leader':
        this.#changes(timeNs);
        return;
      case 'install':
        this.value = undefined;
        return;
      case 'append':
        this.#commands.set(line.index, line.command);
        return;
      case 'ack':
        if (line.term === this.traced.term) this.isFollowing = true;
        return;
      case 'apply':
        this.value = valueAfter(line.command, this.#key, this.value);
        return;
      default:
    }
  }

  #changes(timeNs: number): void {
    this.changedNs = timeNs;
    this.isFollowing = false;
  }
}

/**
 * Returns the key's value after applying a command, or undefined if the value cannot be determined. In the
 * command's text, the key is followed by one value for a write, or by the old and new values for a
 * compare-and-set.
 */
function valueAfter(
  command: string,
  key: string | undefined,
  before: string | null | undefined,
): string | null | undefined {
  const words = command.split(' ');
  const at = key === undefined ? -1 : words.indexOf(key);
  if (at < 0) return before;
  const [first, second, ...more] = words.slice(at + 1);
  if (first === undefined || more.length > 0) return undefined;
  if (second === undefined) return first;
  if (before === undefined) return undefined;
  return (before ?? 'null') === first ? second : before;
}
