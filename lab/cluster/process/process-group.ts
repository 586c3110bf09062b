import { setTimeout as sleep } from 'node:timers/promises';
import { signalTimeoutMs } from './kill-all.ts';
import { livingProcesses, readStat, signalTo } from './proc.ts';

const pollIntervalMs = 5;
const signalsBeforeLook = 3;

/** A process that leads a group of its own, and everything it started that stayed in the group. */
export interface ProcessGroup {
  readonly pid: number;
  readonly startTime: number;
}

/** @param pid of a child that was just spawned detached. */
export function processGroupOf(pid: number): ProcessGroup {
  return { pid, startTime: readStat(pid)?.startTime ?? 0 };
}

/** SIGKILL; resolves when no process of the group lives any more. Works on a stopped group too. */
export async function killGroup({ pid }: ProcessGroup): Promise<void> {
  const deadline = performance.now() + signalTimeoutMs;
  // Most groups are gone in a moment. To tell those that live from zombies takes a look at every process.
  for (let signals = 1; signalTo(-pid, 'SIGKILL'); signals++) {
    if (signals > signalsBeforeLook && !livingProcesses().some(({ processGroup }) => processGroup === pid))
      return;
    if (performance.now() > deadline)
      throw new Error(`process group ${pid} still ran ${signalTimeoutMs} ms after SIGKILL`);
    await sleep(pollIntervalMs);
  }
}
