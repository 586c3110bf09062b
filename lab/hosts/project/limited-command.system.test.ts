import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { buildLimits, type BuildLimits } from '../build-watch.ts';
import { hasInEnvironment, livingProcesses } from '../../os/proc.ts';
import { limitedCommand } from './limited-command.ts';

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-build-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const neverAborted = new AbortController().signal;
const build = (line: string, limits: Partial<BuildLimits> = {}, signal: AbortSignal = neverAborted) =>
  limitedCommand(line, directory, { ...buildLimits, ...limits }, signal);

describe('a build', () => {
  test('that succeeds keeps its files and its output', async () => {
    const { problem, output } = await build('echo making; echo done > made');
    expect([problem, output]).toEqual([undefined, 'making\n']);
    expect(await readFile(join(directory, 'made'), 'utf8')).toBe('done\n');
  });

  test('that fails is reported with its exit code and output', async () => {
    expect(await build('echo no such header >&2; exit 2')).toEqual({
      problem: expect.stringMatching(/code 2$/),
      output: 'no such header\n',
    });
  });

  test('does not inherit the lab’s environment variables', async () => {
    process.env.RAFT_LAB_SECRET = 'x';
    try {
      const { output } = await build('env');
      expect(output).toContain('PATH=');
      expect(output).not.toContain('RAFT_LAB_SECRET');
    } finally {
      delete process.env.RAFT_LAB_SECRET;
    }
  });
});

describe('a build is stopped', () => {
  test('at the time limit', async () => {
    const { problem } = await build('sleep 600', { timeMs: 200 });
    expect(problem).toContain('0.2 s');
  });

  test('at the output limit', async () => {
    const { problem, output } = await build('while :; do echo more and more and more; done', {
      outputBytes: 100_000,
    });
    expect(problem).toMatch(/print|output/);
    expect(output.length).toBeLessThan(20_000);
  });

  test('at the memory limit', async () => {
    const eats = `node -e "const all = []; for (let i = 0; i < 600; i += 1) all.push(Buffer.alloc(1 << 20, 1)); console.log('ate it all')"`;
    expect((await build(eats)).output).toContain('ate it all');
    const { problem, output } = await build(eats, { memoryBytes: 300 * 2 ** 20 });
    expect(problem).toMatch(/code \d+$|SIG[A-Z]+$/);
    expect(output).not.toContain('ate it all');
  });

  test('at the file size limit', async () => {
    const { problem } = await build('head -c 3000000 /dev/zero > large', { fileBytes: 2 ** 20 });
    expect(problem).toMatch(/code \d+$|SIG[A-Z]+$/);
  });

  test('at the limits on total disk use and number of files', async () => {
    const some =
      'mkdir many; for i in 0 1 2 3 4 5 6 7 8 9; do head -c 300000 /dev/zero > many/$i; done; sleep 600';
    expect((await build(some, { diskBytes: 2 ** 20 })).problem).toContain('1 MiB');
    expect((await build(some, { files: 5 })).problem).toContain('5 files');
  });

  test('on interrupt', async () => {
    const interrupt = new AbortController();
    const building = build('sleep 600', {}, interrupt.signal);
    interrupt.abort();
    expect((await building).problem).toContain('interrupted');
  });
});

test('all processes of a build are killed afterwards, even those that left its process group', async () => {
  const mine = `left-behind-${process.pid}`;
  const { problem, output } = await build(`export LEFT=${mine}; sleep 600 & setsid sleep 600 & echo $!`);
  expect(problem).toBeUndefined();
  expect(output).toMatch(/^\d+\n$/);
  expect(livingProcesses().filter(({ pid }) => hasInEnvironment(pid, `LEFT=${mine}`))).toEqual([]);
});
