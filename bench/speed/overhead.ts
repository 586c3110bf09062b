/**
 * Compares the CPU time of the lab with that of its nodes, and prints the peak memory of both. It needs Linux, and
 * nodes that run as processes:
 *
 *   node bench/speed/overhead.ts ./raft-lab verify --adapter store.yaml
 *
 * Processes are sampled, but the kernel adds a child's whole time to its parent's. So short-lived tools count for the
 * lab, and so do the last moments of a node.
 */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { cpuMsOf, fileLockLimitOf, livingProcesses, readProc } from '../../lab/os/proc.ts';

const sampleMs = 250;
/** Reading the memory of a process walks its page tables. */
const samplesPerMemory = 8;

/** A recorder belongs to the lab, but is no descendant of it. */
type Role = 'lab' | 'recorder' | 'node';

const sum = (values: Iterable<number>): number => [...values].reduce((a, b) => a + b, 0);
const fieldOf = (pid: number, file: string, name: string): number =>
  Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readProc(`${pid}/${file}`))?.[1] ?? 0);

const [program, ...args] = process.argv.slice(2);
if (program === undefined) {
  process.stderr.write('Name the command, as in: node bench/speed/overhead.ts ./raft-lab verify\n');
  process.exit(64);
}
const command = spawn(program, args, { stdio: 'inherit' });
/** The CPU time by pid and start time. */
const cpuMs = { node: new Map<string, number>(), recorder: new Map<string, number>() };
const peakKiB = { lab: 0, node: 0 };
let descendantsMs = 0;

for (let sample = 0; command.exitCode === null && command.signalCode === null; sample++) {
  const processes = livingProcesses().toSorted((a, b) => a.startTime - b.startTime);
  const roles = new Map<number, Role>();
  const now = { descendantsMs: 0, lab: 0, node: 0 };
  for (const { pid, parent, startTime } of processes) {
    // Only a node's processes have the tag of `process-tree.ts`.
    if (parent === process.pid || roles.has(parent))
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
  await sleep(sampleMs);
}

const nodesMs = sum(cpuMs.node.values());
const labMs = descendantsMs - nodesMs + sum(cpuMs.recorder.values());
const usage = (ms: number, kiB: number): string =>
  `${(ms / 1_000).toFixed(1)} s of CPU, at most ${Math.round(kiB / 1_024)} MiB`;
const ratio = nodesMs === 0 ? 'unknown, because no node ran as a process' : (labMs / nodesMs).toFixed(2);
process.stdout.write(
  `lab:   ${usage(labMs, peakKiB.lab)}\nnodes: ${usage(nodesMs, peakKiB.node)}\nCPU ratio: ${ratio}\n`,
);
process.exitCode = command.exitCode ?? 1;
