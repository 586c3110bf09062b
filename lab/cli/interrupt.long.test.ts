import { execFileSync } from 'node:child_process';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { brief, folder, loneCommand, raftLab } from './testdata/command-line.ts';

test('SIGTERM ends the lab while it judges a run', async () => {
  const cwd = await folder();
  let signalled: Promise<void> | undefined;
  const args = ['test', '--cmd', loneCommand, ...brief, '--cluster', 'process', '--time', '2'];
  const { exitCode, stdout } = await raftLab(args, cwd, (pid, printed) => {
    if (signalled !== undefined || !printed().includes('clients and faults at work')) return;
    // Only the judge reads this log, and waits until the pipe is closed.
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
