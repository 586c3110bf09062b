import { execFileSync } from 'node:child_process';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { phaseLabels } from '../run/progress.ts';
import { brief, folder, singleNodeCommand, raftLab } from './testdata/command-line.ts';

test('SIGTERM stops the lab while it checks a run', async () => {
  const cwd = await folder();
  let signalled: Promise<void> | undefined;
  const args = ['test', '--cmd', singleNodeCommand, ...brief('--cluster', 'process', '--time', '2')];
  const { exitCode, stdout } = await raftLab(args, cwd, (pid, printed) => {
    if (signalled !== undefined || !printed().includes(phaseLabels.faults)) return;
    // Create a named pipe among the node logs. The lab reads these logs while checking the finished run, and
    // blocks on the pipe until the test closes it. This guarantees that SIGTERM arrives during the check.
    const pipe = join(cwd, 'store/latest/nodes/extra.log');
    execFileSync('mkfifo', [pipe]);
    signalled = open(pipe, 'w').then((writer) => {
      process.kill(pid, 'SIGTERM');
      return writer.close();
    });
  });
  await signalled;
  expect({ exitCode, stdout }).toEqual({ exitCode: null, stdout: expect.not.stringContaining('PASS') });
});
