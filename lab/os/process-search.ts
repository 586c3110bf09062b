import { isAlive, processIds, readStat, type ProcessStat } from './proc.ts';

/**
 * The maximum number of times that one search lists /proc. A search lists again whenever a listed process
 * exits before it is read. On a busy machine, that could go on forever.
 */
const listingsMax = 100;

/** A pid that two listings this close together contain is the same process: Linux hands out all other pids first. */
const listingGapMsMax = 1_000;

/** Each process as some search first read it. A lab with many clusters searches dozens of times a second. */
let firstSeen = new Map<number, ProcessStat | undefined>();
let listedMs = -Infinity;

function listProcesses(): number[] {
  const [before, beforeMs] = [firstSeen, listedMs];
  listedMs = performance.now();
  const listed = processIds();
  if (performance.now() - beforeMs > listingGapMsMax) before.clear();
  firstSeen = new Map();
  for (const pid of listed) firstSeen.set(pid, before.get(pid));
  return listed;
}

/** Tests one process. `found` has the matches so far, by pid. Parents are tested before children. */
export type ProcessTest = (stat: ProcessStat, found: ReadonlyMap<number, ProcessStat>) => boolean;

/**
 * Finds the live processes that match a condition. The first `find` remembers the pids that did not match. Later calls
 * skip those pids, and would miss a new process that reuses one. So use each instance only for one short polling loop.
 */
export class ProcessSearch {
  readonly #matches: ProcessTest;
  readonly #mayMatch: ProcessTest;
  #others = new Set<number>();

  /** @param mayMatch rules a process out by an earlier reading, which saves reading it again (14 µs or more each) */
  constructor(matches: ProcessTest, mayMatch: ProcessTest = () => true) {
    this.#matches = matches;
    this.#mayMatch = mayMatch;
  }

  /** Returns the matches, with parents before their children. */
  find(): ProcessStat[] {
    const found = new Map<number, ProcessStat>();
    for (let listings = 0; listings < listingsMax; listings++) {
      const listed = listProcesses();
      const isComplete = this.#test(
        listed.filter((pid) => !this.#others.has(pid) && !found.has(pid)),
        found,
      );
      this.#others = new Set(listed.filter((pid) => !found.has(pid)));
      if (isComplete) break;
    }
    return [...found.values()];
  }

  /** Adds the matches to `found`. Returns false if a process has exited, which may have started a child since the listing. */
  #test(pids: readonly number[], found: Map<number, ProcessStat>): boolean {
    const unseen = new Set(pids.filter((pid) => firstSeen.get(pid) === undefined));
    for (const pid of unseen) firstSeen.set(pid, readStat(pid));
    const seen = pids.map((pid) => firstSeen.get(pid)).filter((stat) => stat !== undefined);
    let isComplete = seen.length === pids.length;
    for (const earlier of seen.sort((a, b) => a.startTime - b.startTime)) {
      const isFresh = unseen.has(earlier.pid);
      if (!isFresh && !this.#mayMatch(earlier, found)) continue;
      const stat = isFresh ? earlier : readStat(earlier.pid);
      if (stat === undefined || !isAlive(stat)) isComplete = false;
      else if (this.#matches(stat, found)) found.set(stat.pid, stat);
    }
    return isComplete;
  }
}
