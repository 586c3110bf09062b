/**
 * Measures the CPU time and the memory of a command of the lab, and of its nodes. It needs Linux, and does not see
 * nodes in containers.
 *
 * Processes are sampled, but the kernel adds a child's whole time to its parent's. So short-lived tools count for the
 * lab, and so do the last moments of a node.
 */
import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf, fileLockLimitOf, livingProcesses, readProc } from '../../lab/os/proc.ts';

/** Reading the memory of a process walks its page tables. */
const samplesPerMemory = 8;

/** A recorder belongs to the lab, but is no descendant of it. */
type Role = 'lab' | 'recorder' | 'node';

export interface Usage {
  readonly cpuMs: Readonly<Record<'lab' | 'node', number>>;
  /** The proportional set size, in which a page that processes share counts once. */
  readonly peakKiB: Readonly<Record<'lab' | 'node' | 'both', number>>;
}

const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);
const fieldOf = (pid: number, file: string, name: string): number =>
  Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readProc(`${pid}/${file}`))?.[1] ?? 0);

/**
 * Resolves when the command has exited.
 * @param sampleMs a short interval misses less of the nodes' CPU time, but takes some from them
 */
export async function usageOf(command: ChildProcess, sampleMs = 250): Promise<Usage> {
  /** The CPU time by pid and start time. */
  const cpuMs = { node: new Map<string, number>(), recorder: new Map<string, number>() };
  const peakKiB = { lab: 0, node: 0, both: 0 };
  let descendantsMs = 0;

  for (let sample = 0; command.exitCode === null && command.signalCode === null; sample++) {
    const processes = livingProcesses().toSorted((a, b) => a.startTime - b.startTime);
    const roles = new Map<number, Role>();
    const now = { descendantsMs: 0, lab: 0, node: 0 };
    for (const { pid, parent, startTime } of processes) {
      // Only a node's processes have the tag of `process-tree.ts`.
      if (pid === command.pid || roles.has(parent))
        roles.set(pid, fileLockLimitOf(pid) === undefined ? 'lab' : 'node');
      const role = roles.get(pid);
      if (role === undefined) continue;
      const tracer = role === 'node' ? fieldOf(pid, 'status', 'TracerPid') : 0;
      if (tracer !== 0) roles.set(tracer, 'recorder');
      if (role !== 'recorder') now.descendantsMs += cpuMsOf(pid, { withChildren: true }) ?? 0;
      const ownMs = role === 'lab' ? undefined : cpuMsOf(pid);
      if (role !== 'lab' && ownMs !== undefined) cpuMs[role].set(`${pid} ${startTime}`, ownMs);
      if (sample % samplesPerMemory === 0)
        now[role === 'node' ? 'node' : 'lab'] += fieldOf(pid, 'smaps_rollup', 'Pss');
    }
    descendantsMs = Math.max(descendantsMs, now.descendantsMs);
    for (const part of ['lab', 'node'] as const) peakKiB[part] = Math.max(peakKiB[part], now[part]);
    peakKiB.both = Math.max(peakKiB.both, now.lab + now.node);
    await sleep(sampleMs);
  }

  const node = sum(cpuMs.node.values());
  return { cpuMs: { lab: descendantsMs - node + sum(cpuMs.recorder.values()), node }, peakKiB };
}
