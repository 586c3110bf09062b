/** Runs of the command line that take longer than most: nodes that cheat, are late, or never come up, and a full disk. */
import { execFileSync } from 'node:child_process';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test as inTurn } from '@jest/globals';
import { directory, folder, latest, lone, raftLab } from './testdata/command-line.ts';

/** They run side by side: each has a folder of its own. */
const test = inTurn.concurrent;

test.each<[string, string[], string]>([
  ['say nothing to each other', ['--nemesis', 'none'], 'passed a link'],
  [
    'talk about nothing',
    ['--nemesis', 'partition', '--env', 'SHARED_FILE_NODE=chatters'],
    'they had been partitioned',
  ],
])(
  'a run of three nodes that share a file and %s does not pass, however right their answers are',
  async (_name, options, reason) => {
    const command = `${process.execPath} ${join(import.meta.dirname, 'testdata/shared-file-node.mjs')}`;
    const about = ['--cluster', 'process', '--nodes', '3', '--time', '7', '--rate', '100', '--seed', '1'];
    const cwd = await folder();
    const { exitCode, stdout } = await raftLab(['test', '--cmd', command, ...about, ...options], cwd);
    const { properties } = JSON.parse(await latest(cwd, 'results.json')) as {
      properties: { name: string; verdict: string }[];
    };
    const failed = properties.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name);
    expect(failed).toEqual(['lab']);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(reason);
    expect(exitCode).toBe(4);
  },
);

test('a node that never becomes ready did not recover; if the lab itself stood still meanwhile, that is undecided', async () => {
  const { exitCode, stdout } = await lone(await folder(), 'never-ready');
  // The lines are as long as the terminal is wide.
  const told = stdout.replaceAll(/\s+/g, ' ');
  expect(told).toContain('n1 was not ready');
  expect(exitCode).toBe(told.includes('stood still') ? 3 : 2);
});

test('a run of a node that answers late passes, with a remark upon it', async () => {
  // The remark is made of two calm seconds at least.
  const { stdout } = await lone(await folder(), 'answers-late', '--json', '--time', '3');
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'pass',
    notes: [expect.stringContaining('Few answers: while nothing disturbed the nodes')],
  });
});

const canMount = process.getuid?.() === 0;
if (!canMount) console.warn('SKIPPED: a full disk is made by mounting a small file system, which needs root');
(canMount ? test : test.skip)(
  'a run on a disk that fills up is the lab’s failure, and keeps its history so far',
  async () => {
    const small = join(directory, 'small');
    await mkdir(small);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=100k', 'tmpfs', small]);
    try {
      const { exitCode, stdout } = await lone(await folder(), undefined, '--out', small, '--time', '20');
      expect(stdout.replaceAll(/\s+/g, ' ')).toContain('ENOSPC: no space left on device');
      expect(exitCode).toBe(4);
      expect(
        (await readFile(join(small, 'latest/history.jsonl'), 'utf8')).split('\n').length,
      ).toBeGreaterThan(100);
      const again = await raftLab(['check', join(small, 'latest'), '--json']);
      expect(JSON.parse(again.stdout)).toMatchObject({ operations: { ok: expect.any(Number) as unknown } });
    } finally {
      execFileSync('umount', [small]);
    }
  },
);
