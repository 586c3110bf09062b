import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { hasLinuxFacilities } from '../../../support/linux-facilities.ts';
import { StuckTimer } from './stuck-timer.ts';

const testOnLinux = hasLinuxFacilities() ? test : test.skip;
const loop = 'while :; do :; done';

async function timed(script: string, limitMs: number) {
  const timer = new StuckTimer();
  const child = spawn('sh', ['-c', `ulimit -c 0; ${script}`], { detached: true, stdio: 'ignore' });
  timer.start(child.pid ?? 0, limitMs);
  await once(child, 'exit');
  return { hasFired: timer.stop(), succeeded: child.exitCode === 0 };
}

test.each([loop, 'sleep 600'])('ends "%s"', async (script) => {
  expect(await timed(script, 200)).toEqual({ hasFired: true, succeeded: false });
});

testOnLinux('does not count the time in which other work has the CPU', async () => {
  const [, core = ''] = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  using _other = spawn('taskset', ['-c', core, 'timeout', '60', 'sh', '-c', loop]);
  // With a tenth of the core, this work takes two seconds.
  const work = 'while (process.cpuUsage().user + process.cpuUsage().system < 200_000);';
  // Linux may share a core equally between sessions, whatever the priority of their processes.
  const script = `echo 10 >/proc/self/autogroup; taskset -c ${core} nice -n 10 '${process.execPath}' --eval '${work}'`;
  expect(await timed(script, 1_000)).toEqual({ hasFired: false, succeeded: true });
});
