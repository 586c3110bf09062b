/**
 * Elections are random, so they are counted instead of timed. If only one of three candidates can win, this many
 * terms pass without it in one case of ten million.
 */
const termsMax = 40;
/** Without faults, a leader is replaced only by an election that had begun before its first heartbeat arrived. */
const leadersMax = 10;
/** A new leader may append a no-op entry and a configuration. */
const entriesPerTerm = 2;

/**
 * Measures for how long nodes without faults or load have not advanced. To advance is to show something new, so a
 * loop that repeats its steps is a stall, and slow replication is not.
 */
export class StallTimer {
  /** How often the nodes have advanced. */
  advances = 0;
  readonly #seen = new Set<string>();
  readonly #logEnd: number;
  /** By how much each index has exceeded `logEnd` and the added entries. Not every status shows the end of the log. */
  readonly #unexplained = new Map<string, number>();
  #addedEntries = 0;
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

  /** Restarts the timer, unless it has seen this fact before. */
  see(fact: string): void {
    if (this.#seen.has(fact)) return;
    this.#seen.add(fact);
    this.advances += 1;
    this.#idle = { ms: 0, inTermMs: 0, terms: 0, leaders: 0 };
  }

  /** Like `see`, for a log index. The entries that the wait itself has caused could prolong it for ever. */
  seeIndex(name: string, index: number): void {
    const unexplained = index - this.#logEnd - this.#addedEntries;
    const outpacesWait = unexplained > (this.#unexplained.get(name) ?? 0);
    if (outpacesWait) this.#unexplained.set(name, unexplained);
    if (index <= this.#logEnd || outpacesWait) this.see(`${name} ${index}`);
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
