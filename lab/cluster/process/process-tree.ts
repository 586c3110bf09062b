/**
 * A command and all its descendants. A descendant can escape its process group, session, parent and
 * environment (`timeout`, `setsid`, a double fork, `env -i`), and an unprivileged user cannot create a
 * cgroup. So each command is tagged with a random RLIMIT_LOCKS: Linux has not enforced that limit since
 * 2.4.25, every descendant inherits it, and any user can read it in /proc. If the tag is lost (`su` resets
 * limits), the session and the parent still identify the process.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { isForeign, killAll, notControlled, signalTimeoutMs } from './kill-all.ts';
import { fileLockLimitOf, isStopped, readStat, signalTo, type ProcessStat } from './proc.ts';
import type { ProcessGroup } from './process-group.ts';
import { ProcessSearch } from './process-search.ts';

const pollIntervalMs = 1;

/** The command's process, which is the leader of a new session. */
export interface TreeRoot extends ProcessGroup {
  readonly tag: number;
}

export function newTag(): number {
  return randomInt(2 ** 40, 2 ** 48);
}

/** A shell command that tags the shell. Bash names the limit `-x`, and dash `-w`. */
export function tagCommand(tag: number): string {
  return `ulimit -x ${tag} 2>/dev/null || ulimit -w ${tag} 2>/dev/null`;
}

export class ProcessTree {
  readonly #root: TreeRoot;
  /**
   * The start time of each process found so far, by pid. Such a process stays in the tree when its parent
   * exits.
   */
  readonly #known: Map<number, number>;

  constructor(root: TreeRoot) {
    this.#root = root;
    this.#known = new Map([[root.pid, root.startTime]]);
  }

  /** A search for the tree's living processes. */
  search(): ProcessSearch {
    const root = this.#root;
    // The kernel reuses the root's pid only after its session has ended.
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
   * Sends SIGKILL synchronously, and resolves when all processes have exited.
   * @throws LabError `environment` if one survives
   */
  async kill(): Promise<void> {
    // Stop the node first. The search takes milliseconds, during which the node must not flush its disk.
    if (readStat(this.#root.pid)?.startTime === this.#root.startTime) signalTo(-this.#root.pid, 'SIGSTOP');
    const search = this.search();
    signalGroups(search.find(), 'SIGKILL');
    await killAll('the node', search);
  }

  /**
   * Sends SIGSTOP, and resolves when all processes have stopped. A shell with job control would treat a
   * stopped job as finished, so a process group is stopped only after its parent.
   * @throws LabError `environment` if one keeps running
   */
  async pause(): Promise<void> {
    const search = this.search();
    const deadline = performance.now() + signalTimeoutMs;
    // Each pid's process group at the time of the signal. A process that has changed groups since may have
    // missed the signal.
    const signalled = new Map<number, number>();
    let stoppedBefore = new Set<number>();
    for (;;) {
      const all = search.find();
      // A process can fork between the listing and its stop, so it must be seen stopped before the last listing.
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
 * Signals the processes' groups, which also reaches a child that is being forked. The groups contain no
 * unrelated processes: a process can only join a group of its own session, and every session here was started
 * within the tree.
 */
function signalGroups(processes: readonly ProcessStat[], signal: NodeJS.Signals): ReadonlySet<number> {
  // A process that is being reaped shows group 0, which `kill` would interpret as the lab's own group.
  const groups = new Set(processes.map(({ processGroup }) => processGroup).filter((group) => group > 1));
  for (const group of groups) signalTo(-group, signal);
  return groups;
}
