import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from '../support/lab-error.ts';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import { hasInEnvironment, programNameOf, signalTo, type ProcessStat } from './proc.ts';
import { ProcessSearch, type ProcessTest } from './process-search.ts';
import { listWithPs, type ListedProcess } from './ps.ts';

/** How long to wait for SIGKILL or SIGSTOP to take effect. */
export const signalTimeoutMs = 10_000;
/** The interval between two searches doubles, because a process on a busy machine takes a while to exit. */
const pollMsMin = 2;
const pollMsMax = 32;
const namedMax = 3;

/**
 * Kills all processes that have `variable` (`NAME=value`) in their environment, even those that have left
 * their process group.
 * @param sinceTicks the result of `ticksSinceBoot` before any process got the variable. Older ones are not read.
 */
export async function killMarked(variable: string, sinceTicks = 0): Promise<void> {
  if (!hasLinuxFacilities()) return killMarkedWithPs(variable);
  const isYoung: ProcessTest = ({ pid, startTime }) => startTime >= sinceTicks && pid !== process.pid;
  const isMarked: ProcessTest = (stat, found) => isYoung(stat, found) && hasInEnvironment(stat.pid, variable);
  await killAll('processes of the run', new ProcessSearch(isMarked, isYoung));
}

async function killMarkedWithPs(variable: string): Promise<void> {
  const deadline = performance.now() + signalTimeoutMs;
  const isMarked = ({ pid, words }: ListedProcess) => pid !== process.pid && words.includes(` ${variable} `);
  while (performance.now() < deadline) {
    const killed = (await listWithPs()).filter(isMarked).filter(({ pid }) => signalTo(pid, 'SIGKILL'));
    if (killed.length === 0) return;
  }
  throw new LabError(
    'environment',
    `Processes of the run were still alive ${signalTimeoutMs / 1_000} s after SIGKILL.`,
  );
}

/**
 * Kills all processes that `search` finds, and resolves when none is left.
 *
 * Processes that respawn each other could outrun SIGKILL. So all processes are first paused with SIGSTOP, and
 * then killed together. Paused processes still count towards their user's process limit, so new forks
 * eventually fail.
 * @param name describes the processes in the error message
 * @throws LabError `environment` if some processes cannot be killed
 */
export async function killAll(name: string, search: ProcessSearch): Promise<void> {
  const deadline = performance.now() + signalTimeoutMs;
  const signalled = new Set<number>();
  let pollMs = pollMsMin;
  for (let living = search.find(); living.length > 0; living = search.find()) {
    const reachable = living.filter((stat) => !isForeign(stat));
    if (reachable.length === 0 || performance.now() > deadline) throw notControlled(`kill ${name}`, living);
    const signal = reachable.every(({ state }) => 'TtDZ'.includes(state)) ? 'SIGKILL' : 'SIGSTOP';
    for (const { pid } of reachable) signalTo(pid, signal);
    await sleep(pollMs);
    // A process that has just been paused may have children, which must not get time to fork.
    pollMs = reachable.every(({ pid }) => signalled.has(pid)) ? Math.min(2 * pollMs, pollMsMax) : pollMsMin;
    for (const { pid } of reachable) signalled.add(pid);
  }
}

/** Whether a process is alive but the lab has no permission to signal it. */
export function isForeign({ pid }: ProcessStat): boolean {
  return !signalTo(pid, 0) && programNameOf(pid) !== '';
}

/**
 * Returns the error for processes that the lab is not allowed to signal, or that did not react to a signal.
 * @param action what failed, such as "pause the node"
 */
export function notControlled(action: string, processes: readonly ProcessStat[]): LabError {
  const foreign = processes.filter(isForeign);
  const names = (foreign.length > 0 ? foreign : processes)
    .slice(0, namedMax)
    .map(({ pid }) => `${programNameOf(pid)} (pid ${pid})`)
    .join(', ');
  const why =
    foreign.length > 0
      ? `it may not send signals to ${names}. Start the node without sudo, su or a setuid program, or run it in a container (--image).`
      : `${names} did not react to signals within ${signalTimeoutMs / 1_000} s. Check for a hung disk or an overloaded machine, and run again.`;
  return new LabError('environment', `The lab cannot ${action}: ${why}`);
}
