import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { testOnLinux, testWith } from '../../../../support/testing/test-with.ts';
import { withVariables } from '../../../../support/testing/with-variables.ts';
import { StuckTimer } from './stuck-timer.ts';

const loop = 'while :; do :; done';

/** @param linux the value of `RAFT_LAB_LINUX` for the timer */
async function timed(script: string, limitMs: number, linux: string) {
  using _ = withVariables({ RAFT_LAB_LINUX: linux });
  const timer = new StuckTimer();
  const child = spawn('sh', ['-c', `ulimit -c 0; ${script}`], { detached: true, stdio: 'ignore' });
  timer.start(child.pid ?? 0, limitMs);
  await once(child, 'exit');
  return { hasFired: timer.stop(), succeeded: child.exitCode === 0 };
}

describe.each(['auto', 'off'])('with RAFT_LAB_LINUX=%s', (linux) => {
  (linux === 'off' ? testWith('ps') : test).each([loop, 'sleep 600'])('ends "%s"', async (script) => {
    expect(await timed(script, 200, linux)).toEqual({ hasFired: true, succeeded: false });
  });

  testOnLinux('pinning two processes to one core')(
    'does not count the time in which other work has the CPU',
    async () => {
      const [, core = ''] =
        /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
      using _other = spawn('taskset', ['-c', core, 'timeout', '60', 'sh', '-c', loop]);
      // With a tenth of the core, this work takes two seconds.
      const work = 'while (process.cpuUsage().user + process.cpuUsage().system < 200_000);';
      // Linux may share a core equally between sessions, whatever the priority of their processes.
      const script = `echo 10 >/proc/self/autogroup; taskset -c ${core} nice -n 10 '${process.execPath}' --eval '${work}'`;
      expect(await timed(script, 1_000, linux)).toEqual({ hasFired: false, succeeded: true });
    },
  );
});
