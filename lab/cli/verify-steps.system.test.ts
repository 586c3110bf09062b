/**
 * Tests `verify` in a starter. `docs/__tests__/tutorial.system.test.ts` runs the checkpoints on the solutions.
 * @background
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readProgress } from '../stages/progress.ts';
import { edited, writePythonSolution } from '../teach/tutorial/testing/solution.ts';
import { folder, raftLab } from './testdata/command-line.ts';

test('--watch survives a build error, and a save cancels the current run', async () => {
  const cwd = await folder();
  await writePythonSolution(cwd, '1.1');
  const buildWith = (build: string): void =>
    writeFileSync(
      join(cwd, 'raft-lab.json'),
      JSON.stringify({ name: 'mine', steps: true, command: 'python3 node.py', build }),
    );
  const script: [shown: RegExp, act: (pid: number) => void][] = [
    // This build saves a file itself, and ends only if it is cancelled.
    [/Watching/, () => buildWith('test -e .saved || { touch .saved; echo >> raft.py; sleep 300; }')],
    [/Watching[^]*Watching/, (pid) => process.kill(pid, 'SIGINT')],
  ];
  buildWith('false');
  const { stdout, exitCode } = await raftLab(
    ['verify', '--watch', '--step', '5.1'],
    cwd,
    (pid, _, stderr) => {
      if (script[0]?.[0].test(stderr()) === true) script.shift()?.[1](pid);
    },
  );
  expect(stdout).toMatch(/UNFINISHED[^]*"idempotency"[^]*\.md#step-51-/);
  expect(exitCode).toBe(0);
});

test('an advisory test case must hold until it is waived, but is no violation', async () => {
  const cwd = await folder();
  await writePythonSolution(cwd, '4.1');
  const { stdout } = await raftLab(['verify', '--step', '4.2', '--json'], cwd);
  expect(JSON.parse(stdout)).toMatchObject({
    exitCode: 3,
    findings: [],
    failure: { verdict: 'unfinished' },
  });
  const [, name = ''] = /--waive ([\w-]+)/.exec(stdout) ?? [];
  const verify = (...flags: string[]) => raftLab(['verify', '--step', '4.2', ...flags], cwd);
  expect(await verify('--waive', name)).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining(`waived: ${name}`),
  });
  expect([...(await readProgress(join(cwd, 'store'), cwd)).outcomes]).toEqual([
    [`waived/${name}`, 'skipped'],
  ]);
  expect(await verify('--waive', 'none')).toMatchObject({ exitCode: 3 });
  expect((await verify('--waive', 'other')).stderr).toContain('"other"');
});

test.each(['--stage=conformance', '--part=election'])(
  'a failure under %s links to its step',
  async (flag) => {
    const cwd = await folder();
    const { file, source } = await writePythonSolution(cwd, '4.4');
    writeFileSync(file, edited(source, 'self.voted_for = ME', 'self.voted_for = None'));
    const { stdout, exitCode } = await raftLab(['verify', flag], cwd);
    expect(stdout).toMatch(/taught in .*\.md#step-/);
    expect(exitCode).toBe(1);
  },
);
