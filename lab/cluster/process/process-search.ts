import { isAlive, processIds, readStat, type ProcessStat } from './proc.ts';

/**
 * How often one search may list /proc. Without a limit, it would never end on a machine where processes keep
 * exiting before they can be read.
 */
const listingsMax = 100;

/**
 * Finds the live processes that match a condition. Only the first `find` reads every process (14 µs each);
 * later calls read only the earlier matches and new pids. So use an instance only for one short polling loop:
 * if the pid of a process that did not match is reused between two calls, the new process is missed.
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
      // List again if a process exited before it was read, because it may have left a child that the listing
      // missed.
      if (living.length === unread.length) break;
    }
    return [...found.values()];
  }
}
