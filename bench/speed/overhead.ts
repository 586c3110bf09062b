/**
 * Compares the CPU time of the lab with that of its nodes, and prints the peak memory of both, and the time of each
 * kind of process. It needs Linux, and nodes that run as processes:
 *
 *   node bench/speed/overhead.ts ./raft-lab verify --adapter store.yaml
 */
import { spawn } from 'node:child_process';
import { print } from '../support/commits.ts';
import { refuse } from '../support/session.ts';
import { describeProcesses, usageOf } from '../support/usage.ts';

const [given, ...args] = process.argv.slice(2);
const program = given ?? refuse('Name the command, as in: node bench/speed/overhead.ts ./raft-lab verify');
const command = spawn(program, args, { stdio: 'inherit' });
const usage = await usageOf(command);

const { cpuMs, peakKiB } = usage;
const describe = (part: 'lab' | 'node'): string =>
  `${(cpuMs[part] / 1_000).toFixed(1)} s of CPU, at most ${Math.round(peakKiB[part] / 1_024)} MiB`;
const ratio =
  cpuMs.node === 0 ? 'unknown, because no node ran as a process' : (cpuMs.lab / cpuMs.node).toFixed(2);
print(`lab:   ${describe('lab')}\nnodes: ${describe('node')}\nCPU ratio: ${ratio}`);
print(`\nBy process:\n${describeProcesses(usage)}`);
process.exitCode = command.exitCode ?? 1;
