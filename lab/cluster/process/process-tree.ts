/**
 * Tracks a command and all its descendants. That is hard, because a descendant can change its process group,
 * session, parent and environment (`timeout`, `setsid`, a double fork, `env -i`), and an unprivileged user
 * cannot create a cgroup. So each command is tagged by setting its RLIMIT_LOCKS to a random number. Linux has
 * not enforced that limit since 2.4.25, every descendant inherits it, and any user can read it in /proc. If
 * the tag is lost (`su` resets limits), the session and the parent still identify the process.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isForeign, killAll, notControlled, signalTimeoutMs } from './kill-all.ts';
import { fileLockLimitOf, isStopped, readStat, signalTo, type ProcessStat } from './proc.ts';
import type { ProcessGroup } from './process-group.ts';
import { ProcessSearch } from './process-search.ts';

const pollIntervalMs = 1;

/** The command's own process, which starts a new Unix session. `tag` is its random RLIMIT_LOCKS value. */
export interface TreeRoot extends ProcessGroup {
  readonly tag: number;
}

export function newTag(): number {
  return randomInt(2 ** 40, 2 ** 48);
}

/**
 * Returns a shell command that sets RLIMIT_LOCKS to `tag`. The `ulimit` flag is `-x` in bash and `-w` in
 * dash.
 */
export function tagCommand(tag: number): string {
  return `ulimit -x ${tag} 2>/dev/null || ulimit -w ${tag} 2>/dev/null`;
}

export class ProcessTree {
  readonly #root: TreeRoot;
  /**
   * The start time of each process found so far, by pid. A process in this map still counts as part of the
   * tree after its parent has exited.
   */
  readonly #known: Map<number, number>;

  constructor(root: TreeRoot) {
    this.#root = root;
    this.#known = new Map([[root.pid, root.startTime]]);
  }

  /** Returns a search that finds the tree's live processes. */
  search(): ProcessSearch {
    const root = this.#root;
    // The session ID equals the root's pid. If another process now has that pid, the session has ended, and
    // the ID no longer identifies this tree.
    const hasSession = (readStat(root.pid) ?? root).startTime === root.startTime;
    return new ProcessSearch(({ pid, parent, session, startTime }, found) => {
      const belongs =
        startTime >= root.startTime &&
        (this.#known.get(pid) === startTime ||
          found.has(parent) ||
          (hasSession && session === root.pid) ||
          fileLockLimitOf(pid) === root.tag);
      if (belongs) this.#known.set(pid, startTime);
      return belongs;
    });
  }

  /** Sends a signal to every process, children first. */
  signal(signal: NodeJS.Signals): void {
    signalGroups(this.search().find().toReversed(), signal);
  }

  /**
   * Sends SIGKILL before its first `await`, and resolves when all processes have exited.
   * @throws LabError `environment` if a process survives
   */
  async kill(): Promise<void> {
    // Pause the node with SIGSTOP first. Finding its processes takes milliseconds, and the node must not
    // flush its disk in that time.
    if (readStat(this.#root.pid)?.startTime === this.#root.startTime) signalTo(-this.#root.pid, 'SIGSTOP');
    const search = this.search();
    signalGroups(search.find(), 'SIGKILL');
    await killAll('the node', search);
  }

  /**
   * Sends SIGSTOP, and resolves when all processes are paused. Parents are paused before their children's
   * process groups, because a running shell with job control would treat a paused job as finished.
   * @throws LabError `environment` if a process keeps running
   */
  async pause(): Promise<void> {
    const search = this.search();
    const deadline = performance.now() + signalTimeoutMs;
    // The process group that each pid was in when SIGSTOP was sent. A process that has changed groups since
    // may have missed the signal.
    const signalled = new Map<number, number>();
    let stoppedBefore = new Set<number>();
    for (;;) {
      const all = search.find();
      // A process may fork after it was listed and before it stops. So finish only if every process in this
      // listing was already stopped in the previous round.
      if (all.every(({ pid }) => stoppedBefore.has(pid))) return;
      stoppedBefore = new Set(
        all
          .filter((stat) => signalled.get(stat.pid) === stat.processGroup && isStopped(stat))
          .map(({ pid }) => pid),
      );
      const running = new Map(
        all.filter(({ pid }) => !stoppedBefore.has(pid)).map((stat) => [stat.pid, stat]),
      );
      if (running.size === 0) continue;
      if (all.some(isForeign) || performance.now() > deadline)
        throw notControlled('pause the node', [...running.values()]);
      const groups = signalGroups(
        [...running.values()].filter(({ parent }) => !running.has(parent)),
        'SIGSTOP',
      );
      for (const { pid, processGroup } of all) if (groups.has(processGroup)) signalled.set(pid, processGroup);
      await sleep(pollIntervalMs);
    }
  }
}

/**
 * Sends the signal to the process group of each process, so that it also reaches a child that is just being
 * forked. This hits no unrelated process: a process can join only a group in its own session, and all these
 * sessions were started within the tree.
 */
function signalGroups(processes: readonly ProcessStat[], signal: NodeJS.Signals): ReadonlySet<number> {
  // A process that is being reaped shows group 0, which `kill` would interpret as the lab's own group.
  const groups = new Set(processes.map(({ processGroup }) => processGroup).filter((group) => group > 1));
  for (const group of groups) signalTo(-group, signal);
  return groups;
}
