/** Follows the state of every node during a test case, for the report. No verdict depends on it. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Call, LogEntry } from '../../formats/history/rpc.ts';
import { noCommitIndex } from '../../results/diagram/moment.ts';
import { isPreVote } from './calls.ts';
import { describeCommand, type Commands } from './commands.ts';
import type { FakeFollower } from './fake-follower.ts';
import type { FakeLog } from './fake-log.ts';
import {
  afterRequest,
  entriesKept,
  unknownState,
  type DescribeEntries,
  type KnownState,
} from './known-state.ts';
import { realNode } from './settings.ts';

interface Leadership {
  readonly term: number;
  readonly log: FakeLog;
  readonly commitIndex: number;
}

export class NodeStates {
  /** The node under test, as far as its messages and status responses show it. */
  node = unknownState(realNode, 'up');
  readonly followers = new Map<NodeId, FakeFollower>();
  /** The latest leadership of each fake peer. */
  readonly leaders = new Map<NodeId, Leadership>();
  /** The initial voters, and the other peers that have taken part. */
  readonly #shown: Set<NodeId>;
  /** A test case can send a request in a peer's name, without changing the peer's state. */
  readonly #claimed = new Map<NodeId, KnownState>();
  readonly #commands: Commands;
  readonly #descriptions = new WeakMap<LogEntry, string>();
  readonly #logs = new WeakMap<readonly LogEntry[], KnownState['entries']>();

  constructor(voters: readonly NodeId[], commands: Commands) {
    this.#shown = new Set(voters);
    this.#commands = commands;
  }

  readonly describe: DescribeEntries = (previous, entries) => {
    const skipped = Math.max(0, entries.length - entriesKept);
    return entries.slice(skipped).map((entry, at) => {
      const says = this.#descriptions.get(entry) ?? describeCommand(entry, this.#commands);
      this.#descriptions.set(entry, says);
      return { index: previous + skipped + at + 1, term: entry.term, says };
    });
  };

  peerCalls(peer: NodeId, call: Call): void {
    const own = this.#ownState(peer);
    if (isPreVote(call) || own.role === 'leader' || call.term < (own.term ?? 0)) return;
    this.#claimed.set(peer, afterRequest(own, call, this.describe));
  }

  /** Returns the states after a message between these two. */
  after(from: string, to: string): readonly KnownState[] {
    this.#shown.add(from).add(to);
    const peers = [...this.followers.keys()].filter((peer) => peer !== realNode && this.#shown.has(peer));
    return [this.node, ...peers.map((peer) => this.#stateOf(peer))];
  }

  #stateOf(peer: NodeId): KnownState {
    const [own, claimed] = [this.#ownState(peer), this.#claimed.get(peer)];
    return own.role !== 'leader' && (claimed?.term ?? -1) > (own.term ?? 0) ? (claimed ?? own) : own;
  }

  #ownState(id: NodeId): KnownState {
    const follower = this.followers.get(id);
    if (follower === undefined) return unknownState(id, 'up');
    const latest = this.leaders.get(id);
    const leader = latest !== undefined && latest.term >= follower.term ? latest : undefined;
    const { term, log } = leader ?? follower;
    const entries = this.#logs.get(log.entries) ?? this.describe(log.base.index, log.entries);
    this.#logs.set(log.entries, entries);
    return {
      id,
      state: 'up',
      role: leader === undefined ? 'follower' : 'leader',
      term,
      vote: leader === undefined ? follower.vote : id,
      commitIndex: leader?.commitIndex ?? noCommitIndex,
      snapshotIndex: log.base.index,
      lastIndex: log.base.index + log.entries.length,
      entries,
    };
  }
}
