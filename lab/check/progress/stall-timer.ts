import type { NodeId } from '../../formats/history/history.ts';
import type { Goal } from './progress-state.ts';

/**
 * Elections are random, so they are counted instead of timed. If only one of three candidates can win, this many
 * terms pass without it in one case of ten million.
 */
const termsMax = 40;
/** Without faults, a leader is replaced only by an election that had begun before its first heartbeat arrived. */
const leadersMax = 10;
/** A new leader may append a no-op entry and a configuration. */
const entriesPerTerm = 2;

/** Where a log index shows: in a node's status, or in its responses to a leader. */
export type IndexSource =
  | readonly [node: NodeId, field: 'lastLogIndex' | 'commitIndex' | 'appliedIndex']
  | readonly [node: NodeId, response: 'accepts' | 'rejects', leader: NodeId];

/** A state that the nodes can reach. Reaching it for the first time is an advance. */
export type Milestone =
  | readonly [kind: 'goal', goal: Goal, served: number, members: readonly NodeId[]]
  | readonly [kind: 'index', source: IndexSource, index: number]
  | readonly [kind: 'snapshot-offset', node: NodeId, leader: NodeId, offset: number];

/** A `Set` and a `Map` compare tuples by identity. */
const keyOf = (tuple: Milestone | IndexSource): string => JSON.stringify(tuple);

/**
 * Measures for how long nodes without faults or load have not advanced. To advance is to show something new, so a
 * loop that repeats its steps is a stall, and slow replication is not.
 */
export class StallTimer {
  /** How often the nodes have advanced. */
  advances = 0;
  /** The milestones that they have reached. */
  readonly #seen = new Set<string>();
  readonly #logEnd: number;
  /** By how much each index has exceeded `logEnd` and the added entries. Not every status shows the end of the log. */
  readonly #unexplained = new Map<string, number>();
  /** How many entries the wait's own requests and elections may have appended. */
  #addedEntries = 0;
  /** What has passed since the last advance. `inTermMs` also restarts with each term, so it never exceeds `ms`. */
  #idle = { ms: 0, inTermMs: 0, terms: 0, leaders: 0 };

  /** @param logEnd the highest log index that a node had reported when the wait began */
  constructor(logEnd: number) {
    this.#logEnd = logEnd;
  }

  /** Whether there have been more elections than chance can explain. */
  get isUnstable(): boolean {
    return this.#idle.terms > termsMax || this.#idle.leaders > leadersMax;
  }

  get idleMs(): number {
    return this.#idle.ms;
  }

  hasExpired(limitMs: number): boolean {
    return (this.isUnstable ? this.#idle.ms : this.#idle.inTermMs) >= limitMs;
  }

  /** Adds time in which the nodes were able to run. */
  pass(ms: number): void {
    this.#idle.ms += ms;
    this.#idle.inTermMs += ms;
  }

  /** Restarts the timer, unless the nodes have reached this milestone before. */
  see(milestone: Milestone): void {
    const key = keyOf(milestone);
    if (this.#seen.has(key)) return;
    this.#seen.add(key);
    this.advances += 1;
    this.#idle = { ms: 0, inTermMs: 0, terms: 0, leaders: 0 };
  }

  /** Like `see`, for a log index. The entries that the wait itself has caused could prolong it for ever. */
  seeIndex(source: IndexSource, index: number): void {
    const key = keyOf(source);
    const unexplained = index - this.#logEnd - this.#addedEntries;
    const outpacesWait = unexplained > (this.#unexplained.get(key) ?? 0);
    if (outpacesWait) this.#unexplained.set(key, unexplained);
    if (index <= this.#logEnd || outpacesWait) this.see(['index', source, index]);
  }

  /** Counts a request that may append an entry, or with -1 one that turns out to have been rejected. */
  seeRequest(count: 1 | -1 = 1): void {
    this.#addedEntries += count;
  }

  /** @param counts false if a busy machine may have caused the election */
  seeNewTerm(counts = true): void {
    this.#addedEntries += entriesPerTerm;
    this.#idle.inTermMs = 0;
    if (counts) this.#idle.terms += 1;
  }

  seeNewLeader(): void {
    this.#idle.leaders += 1;
  }
}
