/**
 * Tracks a command and all its descendants. That is hard, because a descendant can change its process group,
 * session, parent and environment (`timeout`, `setsid`, a double fork, `env -i`). A cgroup would solve the
 * problem, but an unprivileged user cannot create one.
 *
 * So the lab tags each command by setting the resource limit RLIMIT_LOCKS to a random number. Every
 * descendant inherits that limit, and any user can read it in /proc. The tag is harmless, because Linux has
 * not enforced the limit since 2.4.25. `su` resets limits and so removes the tag. Such a process is still
 * recognized by its session or its parent.
 *
 * Without the facilities of Linux, the lab controls only the command's process group.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import { isForeign, killAll, notControlled, signalTimeoutMs } from './kill-all.ts';
import { fileLockLimitOf, isStillAlive, isStopped, readStat, signalTo, type ProcessStat } from './proc.ts';
import { killGroup, type ProcessGroup } from './process-group.ts';
import { ProcessSearch, type ProcessTest } from './process-search.ts';

const pollIntervalMs = 1;
const exitPollMs = { min: 2, max: 8 };
/** Without /proc the lab cannot see that SIGSTOP has taken effect, and waits this long instead. */
const stopDelayMs = 10;

/**
 * The root process of the tree, which runs the command in a new Unix session. `tag` is the random
 * RLIMIT_LOCKS value that marks the root and its descendants.
 */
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

const tags = new WeakMap<ProcessStat, number | undefined>();

function tagOf(stat: ProcessStat): number | undefined {
  if (!tags.has(stat)) tags.set(stat, fileLockLimitOf(stat.pid));
  return tags.get(stat);
}

/** The processes of one incarnation of a node. */
export interface NodeProcesses {
  /** The process group of the node's command. */
  readonly group: number;
  signal(signal: NodeJS.Signals): void;
  /** Sends SIGKILL synchronously, and resolves when the processes have exited. */
  kill(): Promise<void>;
  pause(): Promise<void>;
  /** Returns a function for one short polling loop, which says whether any process is still there. */
  watch(): () => boolean;
}

export function processesOf(root: TreeRoot): NodeProcesses {
  if (hasLinuxFacilities()) return new ProcessTree(root);
  let isGone = false;
  // Once the group is gone, another one may get its ID.
  const signal = (name: NodeJS.Signals | 0): boolean => !isGone && signalTo(-root.pid, name);
  return {
    group: root.pid,
    signal,
    async kill() {
      if (!isGone) await killGroup(root);
      isGone = true;
    },
    async pause() {
      if (signal('SIGSTOP')) await sleep(stopDelayMs);
    },
    watch: () => () => signal(0),
  };
}

export class ProcessTree implements NodeProcesses {
  readonly group: number;
  readonly #root: TreeRoot;
  /**
   * The start time of each process found so far, by pid. A process in this map still counts as part of the
   * tree after its parent has exited.
   */
  readonly #known: Map<number, number>;

  constructor(root: TreeRoot) {
    this.group = root.pid;
    this.#root = root;
    this.#known = new Map([[root.pid, root.startTime]]);
  }

  /** Returns a search that finds the tree's live processes. */
  search(): ProcessSearch {
    const root = this.#root;
    // The session ID equals the pid of the tree's root process. If another process has since reused that pid,
    // the tree's session has ended, and the ID no longer identifies this tree.
    const hasSession = (readStat(root.pid) ?? root).startTime === root.startTime;
    const belongs: ProcessTest = (stat, found) =>
      stat.startTime >= root.startTime &&
      (this.#known.get(stat.pid) === stat.startTime ||
        found.has(stat.parent) ||
        (hasSession && stat.session === root.pid) ||
        tagOf(stat) === root.tag);
    const remember: ProcessTest = (stat, found) => {
      if (!belongs(stat, found)) return false;
      this.#known.set(stat.pid, stat.startTime);
      return true;
    };
    // A process is born into a tree, and cannot join it later. So an earlier reading can rule it out.
    return new ProcessSearch(remember, belongs);
  }

  watch(): () => boolean {
    const search = this.search();
    return () => search.find().length > 0;
  }

  /** Sends a signal to every process, children first. */
  signal(signal: NodeJS.Signals): void {
    signalGroups(this.search().find().toReversed(), signal);
  }

  /**
   * Kills all processes, and resolves when they have exited. SIGKILL is sent synchronously, before this
   * method returns its promise.
   * @throws LabError `environment` if a process survives
   */
  async kill(): Promise<void> {
    // Pause the node with SIGSTOP first. Finding its processes takes milliseconds, and the node must not
    // flush its disk in that time.
    if (readStat(this.#root.pid)?.startTime === this.#root.startTime) signalTo(-this.#root.pid, 'SIGSTOP');
    const search = this.search();
    const found = search.find();
    if (found.length === 0) return;
    signalGroups(found, 'SIGKILL');
    // A search costs far more than a look at these processes, and would most likely still find them.
    for (let ms = exitPollMs.min; ms <= exitPollMs.max && found.some(isStillAlive); ms *= 2) await sleep(ms);
    await killAll('the node', search);
  }

  /**
   * Sends SIGSTOP, and resolves when all processes are paused. Parents are paused before their children.
   * Otherwise a shell with job control would see its child stop, and would treat the child as finished.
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
      // A process can still fork just before it is paused. So return only if every process found now was
      // already paused in the previous round.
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
 * Sends the signal to the process group of each process. Signalling the group also reaches a child that is
 * just being forked. These groups contain no unrelated processes: a group never spans Unix sessions, and the
 * tree's processes started all of these sessions.
 */
function signalGroups(processes: readonly ProcessStat[], signal: NodeJS.Signals): ReadonlySet<number> {
  // A process that is being reaped shows group 0, which `kill` would interpret as the lab's own group.
  const groups = new Set(processes.map(({ processGroup }) => processGroup).filter((group) => group > 1));
  for (const group of groups) signalTo(-group, signal);
  return groups;
}
