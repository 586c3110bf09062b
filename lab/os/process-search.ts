import { isAlive, processIds, readStat, type ProcessStat } from './proc.ts';

/**
 * The maximum number of times that one search lists /proc. A search lists again whenever a listed process
 * exits before it is read. On a busy machine, that could go on forever.
 */
const listingsMax = 100;

/**
 * Finds the live processes that match a condition. The first `find` reads every process (14 µs each), and
 * remembers the pids that did not match. Later calls skip those pids, and would miss a new process that
 * reuses one. So use each instance only for one short polling loop.
 */
export class ProcessSearch {
  readonly #matches: (stat: ProcessStat, found: ReadonlyMap<number, ProcessStat>) => boolean;
  #others = new Set<number>();

  /**
   * @param matches tests one process. `found` has the matches so far, by pid. Parents are tested before
   * children.
   */
  constructor(matches: (stat: ProcessStat, found: ReadonlyMap<number, ProcessStat>) => boolean) {
    this.#matches = matches;
  }

  /** Returns the matches, with parents before their children. */
  find(): ProcessStat[] {
    const found = new Map<number, ProcessStat>();
    for (let listings = 0; listings < listingsMax; listings++) {
      const listed = processIds();
      const unread = listed.filter((pid) => !this.#others.has(pid) && !found.has(pid));
      const living = unread
        .map(readStat)
        .filter((stat) => stat !== undefined)
        .filter(isAlive)
        .toSorted((a, b) => a.startTime - b.startTime);
      for (const stat of living) if (this.#matches(stat, found)) found.set(stat.pid, stat);
      this.#others = new Set(listed.filter((pid) => !found.has(pid)));
      // List /proc again if a process exited before it could be read. That process may have started a child
      // after the listing.
      if (living.length === unread.length) break;
    }
    return [...found.values()];
  }
}
