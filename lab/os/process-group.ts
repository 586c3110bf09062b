import { setTimeout as sleep } from 'node:timers/promises';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import { signalTimeoutMs } from './kill-all.ts';
import { livingProcesses, readStat, signalTo } from './proc.ts';
import { listWithPs } from './ps.ts';

const pollIntervalMs = 5;
const signalsBeforeScan = 3;

/** A Unix process group, identified by the pid and the start time of its first process. Without /proc, that time is 0. */
export interface ProcessGroup {
  readonly pid: number;
  readonly startTime: number;
}

/** @param pid a child that was just spawned with `detached` */
export function processGroupOf(pid: number): ProcessGroup {
  return { pid, startTime: readStat(pid)?.startTime ?? 0 };
}

/** Sends SIGKILL to a running or paused process group, and resolves when all its processes have exited. */
export async function killGroup({ pid }: ProcessGroup): Promise<void> {
  const deadline = performance.now() + signalTimeoutMs;
  // Sending a signal still succeeds if the group has only zombies left. Detecting that case is slow, because
  // it reads every process. So check only after a few signals, when most groups are gone anyway.
  for (let signals = 1; signalTo(-pid, 'SIGKILL'); signals++) {
    if (signals > signalsBeforeScan) {
      const living = hasLinuxFacilities() ? livingProcesses() : await listWithPs();
      if (!living.some(({ processGroup }) => processGroup === pid)) return;
    }
    if (performance.now() > deadline)
      throw new Error(`process group ${pid} was still running ${signalTimeoutMs} ms after SIGKILL`);
    await sleep(pollIntervalMs);
  }
}
