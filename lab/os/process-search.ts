import { isAlive, processIds, readStat, type ProcessStat } from './proc.ts';

/**
 * The maximum number of times that one search lists /proc. A search lists again whenever a listed process
 * exits before it is read. On a busy machine, that could go on forever.
 */
const listingsMax = 100;

/** A pid that two listings this close together contain is the same process: Linux hands out all other pids first. */
const listingGapMsMax = 1_000;
const sampledListingMsMax = 250;

/** Each process as some search first read it. A lab with many clusters searches dozens of times a second. */
const firstSeen = new Map<number, ProcessStat>();
let listedMs = -Infinity;

/** Lists /proc, and reads the new processes. Returns those, with undefined for any that has exited meanwhile. */
function listProcesses(): Map<number, ProcessStat | undefined> {
  const beforeMs = listedMs;
  listedMs = performance.now();
  const listed = new Set(processIds());
  if (performance.now() - beforeMs > listingGapMsMax) firstSeen.clear();
  for (const pid of firstSeen.keys()) if (!listed.has(pid)) firstSeen.delete(pid);
  const fresh = new Map<number, ProcessStat | undefined>();
  for (const pid of listed) if (!firstSeen.has(pid)) fresh.set(pid, readStat(pid));
  // A new process has started after the earlier listing, so `firstSeen` stays in the order of the starts.
  const stats = [...fresh.values()].filter((stat) => stat !== undefined);
  for (const stat of stats.sort((a, b) => a.startTime - b.startTime)) firstSeen.set(stat.pid, stat);
  return fresh;
}

/** Tests one process. `found` has the matches so far, by pid. Parents are tested before children. */
export type ProcessTest = (stat: ProcessStat, found: ReadonlyMap<number, ProcessStat>) => boolean;

/**
 * Finds the live processes that match a condition. The first `find` remembers the processes that did not match, and
 * later calls skip those. So use each instance only for one short polling loop.
 */
export class ProcessSearch {
  readonly #matches: ProcessTest;
  readonly #mayMatch: ProcessTest;
  /** The first readings of the processes that did not match. */
  readonly #others = new Set<ProcessStat>();
  /** With the mount option `hidepid=1`, other users' processes are listed, but can never be read. */
  readonly #unread = new Set<number>();

  /** @param mayMatch rules a process out by an earlier reading, which saves reading it again (14 µs or more each) */
  constructor(matches: ProcessTest, mayMatch: ProcessTest = () => true) {
    this.#matches = matches;
    this.#mayMatch = mayMatch;
  }

  /** Returns the matches, with parents before their children. */
  find(): ProcessStat[] {
    const found = new Map<number, ProcessStat>();
    for (let listings = 0; listings < listingsMax; listings++) if (this.#test(listProcesses(), found)) break;
    return [...found.values()];
  }

  /** Like `find`, for a measurement that may miss the youngest processes. It saves a listing if there is a recent one. */
  sample(): ProcessStat[] {
    const found = new Map<number, ProcessStat>();
    this.#test(performance.now() - listedMs < sampledListingMsMax ? new Map() : listProcesses(), found);
    return [...found.values()];
  }

  /** Adds the matches to `found`. Returns false if a process has exited, which may have started a child since the listing. */
  #test(fresh: ReadonlyMap<number, ProcessStat | undefined>, found: Map<number, ProcessStat>): boolean {
    const unreadBefore = this.#unread.size;
    for (const [pid, stat] of fresh) if (stat === undefined) this.#unread.add(pid);
    let isComplete = this.#unread.size === unreadBefore;
    for (const earlier of firstSeen.values()) {
      if (this.#others.has(earlier) || found.has(earlier.pid)) continue;
      const isFresh = fresh.has(earlier.pid);
      if (isFresh || this.#mayMatch(earlier, found)) {
        const stat = isFresh ? earlier : readStat(earlier.pid);
        if (stat === undefined || !isAlive(stat)) isComplete = false;
        else if (this.#matches(stat, found)) found.set(stat.pid, stat);
      }
      if (!found.has(earlier.pid)) this.#others.add(earlier);
    }
    return isComplete;
  }
}
