/**
 * Keeps a hundred nodes from starving the lab and its proxy, on which they all depend. Nothing here needs privileges,
 * and a system that refuses it only runs fewer clusters at once.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';
import type { Child } from './spawn.ts';

/** A tenth of the usual share. With much less, a busy loop elsewhere on the machine would delay heartbeats. */
const niceIncrement = 10;
/** Far below any heartbeat interval, and far above the 20 µs for which Go's scheduler sleeps between its checks. */
const timerSlackNs = 1_500_000;
/** Linux accepts one change of an autogroup in 100 ms from all ordinary accounts together. */
const autogroupIntervalMs = 110;

const pendingSessions = new Set<number>();
let retry: NodeJS.Timeout | undefined;

/**
 * Lets the kernel combine the wake-ups of this process and its later descendants. Under the policy SCHED_BATCH, a wake-up
 * preempts nobody, so the lab keeps its caches warm and handles about a quarter more requests.
 */
export function relaxScheduling(): void {
  spawnSync('chrt', ['--batch', '--pid', '0', `${process.pid}`], { stdio: 'ignore' });
  errorCodeOf(() => writeFileSync('/proc/self/timerslack_ns', `${timerSlackNs}`));
}

export function lowerPriority({ group: { pid }, exited }: Child): void {
  errorCodeOf(() =>
    setPriority(pid, Math.min(getPriority() + niceIncrement, constants.priority.PRIORITY_LOW)),
  );
  pendingSessions.add(pid);
  void exited.then(() => pendingSessions.delete(pid));
  if (retry === undefined) lowerSessions();
}

/** With autogroups, a process's nice value counts only within its session, and each node has its own (sched(7)). */
function lowerSessions(): void {
  retry = undefined;
  for (const pid of pendingSessions) {
    if (errorCodeOf(() => writeFileSync(`/proc/${pid}/autogroup`, `${niceIncrement}`)) === 'EAGAIN') {
      retry = setTimeout(lowerSessions, autogroupIntervalMs);
      return;
    }
    pendingSessions.delete(pid);
  }
}

function errorCodeOf(action: () => void): string | undefined {
  try {
    action();
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}
