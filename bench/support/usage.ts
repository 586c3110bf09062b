/**
 * Measures the CPU time and the memory of a command of the lab, and of its nodes. It needs Linux, and does not see
 * nodes in containers.
 *
 * Processes are sampled, but the kernel adds a child's whole time to its parent's. So short-lived tools count for the
 * lab, and so do the last moments of a node. What a node's launcher does before its `exec` counts for the node.
 */
import type { ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf, fileLockLimitOf, livingProcesses, readProc } from '../../lab/os/proc.ts';

/** Reading the memory of a process walks its page tables. */
const samplesPerMemory = 8;
/** The kernel rounds a process's user time and its system time down to 10 ms, which adds up over hundreds of nodes. */
const roundingMs = 10;

/** The lab's own processes, by the path of their main module. */
const helpers = [
  ['socket server', /socket-server\/main/],
  ['proxy', /network\/proxy\/main/],
  ['dialler', /dialler\/main/],
  ['drivers', /driver-process\/main/],
  ['spawner', /spawner\/main/],
  ['watchdog', /watchdog\/main/],
] as const;

/** A recorder belongs to the lab, but is no descendant of it. */
export type ProcessRole = 'command' | (typeof helpers)[number][0] | 'recorders' | 'short-lived' | 'nodes';

export interface Usage {
  readonly cpuMs: Readonly<Record<'lab' | 'node', number>>;
  readonly cpuMsByRole: ReadonlyMap<ProcessRole, number>;
  /** The proportional set size, in which a page that processes share counts once. */
  readonly peakKiB: Readonly<Record<'lab' | 'node' | 'both', number>>;
}

const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);
const fieldOf = (pid: number, file: string, name: string): number =>
  Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readProc(`${pid}/${file}`))?.[1] ?? 0);

function roleOfDescendant(pid: number): ProcessRole {
  // Only a node's processes have the tag of `process-tree.ts`.
  if (fileLockLimitOf(pid) !== undefined) return 'nodes';
  const argv = readProc(`${pid}/cmdline`);
  return helpers.find(([, path]) => path.test(argv))?.[0] ?? 'short-lived';
}

/**
 * Resolves when the command has exited.
 * @param sampleMs a short interval misses less of the nodes' CPU time, but takes some from them
 */
export async function usageOf(command: ChildProcess, sampleMs = 250): Promise<Usage> {
  /** By pid and start time. */
  const seen = new Map<string, { readonly role: ProcessRole; readonly ms: number }>();
  const peakKiB = { lab: 0, node: 0, both: 0 };
  let descendantsMs = 0;

  for (let sample = 0; command.exitCode === null && command.signalCode === null; sample++) {
    const processes = livingProcesses().toSorted((a, b) => a.startTime - b.startTime);
    const roles = new Map<number, ProcessRole>();
    const now = { descendantsMs: 0, lab: 0, node: 0 };
    for (const { pid, parent, startTime } of processes) {
      if (pid === command.pid) roles.set(pid, 'command');
      else if (roles.has(parent)) roles.set(pid, roleOfDescendant(pid));
      const role = roles.get(pid);
      if (role === undefined) continue;
      const tracer = role === 'nodes' ? fieldOf(pid, 'status', 'TracerPid') : 0;
      if (tracer !== 0) roles.set(tracer, 'recorders');
      if (role !== 'recorders') now.descendantsMs += cpuMsOf(pid, { withChildren: true }) ?? 0;
      const ms = role === 'short-lived' ? undefined : cpuMsOf(pid);
      if (ms !== undefined) seen.set(`${pid} ${startTime}`, { role, ms: ms + roundingMs });
      if (sample % samplesPerMemory === 0)
        now[role === 'nodes' ? 'node' : 'lab'] += fieldOf(pid, 'smaps_rollup', 'Pss');
    }
    descendantsMs = Math.max(descendantsMs, now.descendantsMs);
    for (const part of ['lab', 'node'] as const) peakKiB[part] = Math.max(peakKiB[part], now[part]);
    peakKiB.both = Math.max(peakKiB.both, now.lab + now.node);
    await sleep(sampleMs);
  }

  const cpuMsByRole = new Map<ProcessRole, number>();
  for (const { role, ms } of seen.values()) cpuMsByRole.set(role, (cpuMsByRole.get(role) ?? 0) + ms);
  const listedMs = sum(cpuMsByRole.values()) - (cpuMsByRole.get('recorders') ?? 0);
  cpuMsByRole.set('short-lived', Math.max(0, descendantsMs - listedMs));
  const node = cpuMsByRole.get('nodes') ?? 0;
  return { cpuMs: { lab: sum(cpuMsByRole.values()) - node, node }, cpuMsByRole, peakKiB };
}

/** Returns one line for each kind of process, with the most CPU time first. */
export function describeProcesses({ cpuMs, cpuMsByRole }: Usage): string {
  return [['the whole lab', cpuMs.lab] as const, ...cpuMsByRole]
    .toSorted(([, a], [, b]) => b - a)
    .map(([name, ms]) => `${(ms / 1_000).toFixed(1).padStart(8)} s  ${name}`)
    .join('\n');
}
