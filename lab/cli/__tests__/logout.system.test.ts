import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import type { Results } from '../../results/report/results.ts';
import { shellWord } from '../../support/shell-word.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { testOnLinux } from '../../support/testing/test-with.ts';
import { brief, folder, latest, singleNodeCommand } from '../testdata/command-line.ts';

const launcher = join(import.meta.dirname, '../../../raft-lab');
const run = (time: string) => [launcher, 'test', '--cmd', singleNodeCommand, ...brief('--time', time)];
const untilRunning = (cwd: string) =>
  eventually(async () => expect(await latest(cwd, 'history.jsonl')).toContain('"invoke"'));
const resultsIn = async (cwd: string) => JSON.parse(await latest(cwd, 'results.json')) as Results;

/** Starts a job in its own process group, as a shell does, and sends that group the signals during the run. */
async function exitCodeAfter(
  signals: readonly NodeJS.Signals[],
  [program = '', ...args]: readonly string[],
): Promise<number | null> {
  const cwd = await folder();
  const job = spawn(program, args, { cwd, detached: true, stdio: 'ignore' });
  const exited = once(job, 'exit');
  await untilRunning(cwd);
  for (const signal of signals) process.kill(-Number(job.pid), signal);
  await exited;
  expect(await resultsIn(cwd)).toHaveProperty('verdict');
  return job.exitCode;
}

test('a run under nohup survives a logout', async () => {
  expect(await exitCodeAfter(['SIGHUP'], ['nohup', ...run('3s')])).toBe(0);
});

test('a run under nohup can still be interrupted', async () => {
  expect(await exitCodeAfter(['SIGINT'], ['nohup', ...run('1m')])).toBe(3);
});

test('a logout that sends both SIGHUP and SIGTERM stops the run, which is still checked', async () => {
  expect(await exitCodeAfter(['SIGHUP', 'SIGTERM'], run('1m'))).toBe(3);
});

testOnLinux('this use of script')(
  'a run whose terminal closes is stopped, checked and reported',
  async () => {
    const cwd = await folder();
    const terminal = spawn('script', ['-qc', 'bash --norc -i', '/dev/null'], { cwd });
    terminal.stdout.resume();
    terminal.stdin.write(`${run('1m').map(shellWord).join(' ')}\n`);
    await untilRunning(cwd).finally(() => terminal.kill('SIGKILL'));
    await eventually(async () => expect(await latest(cwd, 'report.html')).toContain('</html>'));
    await eventually(async () => expect(await resultsIn(cwd)).toMatchObject({ verdict: 'undecided' }));
  },
);
