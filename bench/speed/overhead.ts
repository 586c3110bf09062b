/**
 * Compares the CPU time of the lab with that of its nodes, and prints the peak memory of both. It needs Linux, and
 * nodes that run as processes:
 *
 *   node bench/speed/overhead.ts ./raft-lab verify --adapter store.yaml
 */
import { spawn } from 'node:child_process';
import { usageOf } from '../support/usage.ts';

const [program, ...args] = process.argv.slice(2);
if (program === undefined) {
  process.stderr.write('Name the command, as in: node bench/speed/overhead.ts ./raft-lab verify\n');
  process.exit(64);
}
const command = spawn(program, args, { stdio: 'inherit' });
const { cpuMs, peakKiB } = await usageOf(command);

const usage = (part: 'lab' | 'node'): string =>
  `${(cpuMs[part] / 1_000).toFixed(1)} s of CPU, at most ${Math.round(peakKiB[part] / 1_024)} MiB`;
const ratio =
  cpuMs.node === 0 ? 'unknown, because no node ran as a process' : (cpuMs.lab / cpuMs.node).toFixed(2);
process.stdout.write(`lab:   ${usage('lab')}\nnodes: ${usage('node')}\nCPU ratio: ${ratio}\n`);
process.exitCode = command.exitCode ?? 1;
