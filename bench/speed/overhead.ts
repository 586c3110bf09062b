/**
 * Compares the CPU time of the lab with that of its nodes, and prints the peak memory of both, and the time of each
 * kind of process. It needs Linux, and nodes that run as processes:
 *
 *   node bench/speed/overhead.ts ./raft-lab verify --adapter store.yaml
 *
 * With `--causes` before the command, it also divides the time of the command and its drivers by module and by thread.
 * The profiler itself then adds to that time.
 */
import { spawn } from 'node:child_process';
import { print } from '../support/commits.ts';
import { CpuCauses } from '../support/cpu-causes.ts';
import { refuse, temporaryDirectory } from '../support/session.ts';
import { describeProcesses, describeTimes, usageOf } from '../support/usage.ts';

const causesShown = 30;

const hasCauses = process.argv[2] === '--causes';
const [given, ...args] = process.argv.slice(hasCauses ? 3 : 2);
const program = given ?? refuse('Name the command, as in: node bench/speed/overhead.ts ./raft-lab verify');
const causes = hasCauses ? new CpuCauses(temporaryDirectory('raft-lab-bench')) : undefined;
const command = spawn(program, args, { stdio: 'inherit', env: { ...process.env, ...causes?.environment } });
const usage = await usageOf(command, undefined, (roles) => {
  for (const [pid, role] of roles) if (role === 'command' || role === 'drivers') causes?.sample(pid);
});

const { cpuMs, peakKiB } = usage;
const describe = (part: 'lab' | 'node'): string =>
  `${(cpuMs[part] / 1_000).toFixed(1)} s of CPU, at most ${Math.round(peakKiB[part] / 1_024)} MiB`;
const ratio =
  cpuMs.node === 0 ? 'unknown, because no node ran as a process' : (cpuMs.lab / cpuMs.node).toFixed(2);
print(`lab:   ${describe('lab')}\nnodes: ${describe('node')}\nCPU ratio: ${ratio}`);
print(`\nBy process:\n${describeProcesses(usage)}`);
if (causes !== undefined) {
  const sorted = [...causes.cpuMs()].toSorted(([, a], [, b]) => b - a);
  const restMs = sorted.slice(causesShown).reduce((sum, [, ms]) => sum + ms, 0);
  const shown = describeTimes([...sorted.slice(0, causesShown), ['all other modules', restMs]]);
  print(`\nThe command and its drivers, by cause:\n${shown}`);
}
process.exitCode = command.exitCode ?? 1;
