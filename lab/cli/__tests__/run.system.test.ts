/**
 * Slow end-to-end runs: nodes that bypass the lab's proxies, respond late or never become ready, and a run
 * whose disk fills up.
 */
import { execFileSync } from 'node:child_process';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test as inTurn } from '@jest/globals';
import type { Results } from '../../results/report/results.ts';
import { directory, folder, latest, testSingleNode, raftLab } from '../testdata/command-line.ts';

/** The tests run concurrently. Each has its own folder. */
const test = inTurn.concurrent;

test.each([
  ['send no peer messages', ['--nemesis', 'none']],
  ['send meaningless peer messages', ['--nemesis', 'partition', '--env', 'SHARED_FILE_NODE=chatters']],
])(
  'three nodes that share a file and %s do not pass, although their responses are correct',
  async (_name, options) => {
    const command = `${process.execPath} ${join(import.meta.dirname, '../testdata/shared-file-node.mjs')}`;
    const about = ['--cluster', 'process', '--nodes', '3', '--time', '7', '--rate', '100', '--seed', '1'];
    const cwd = await folder();
    const { exitCode } = await raftLab(['test', '--cmd', command, ...about, '--no-shrink', ...options], cwd);
    const { properties } = JSON.parse(await latest(cwd, 'results.json')) as Results;
    const failed = properties.filter(({ verdict }) => verdict === 'fail');
    expect(failed.map(({ name }) => name)).toEqual(['lab']);
    // The evidence that the proxies were bypassed must name the nodes, and cite the history lines that prove
    // it.
    expect(failed[0]?.evidence[0]?.summary).toMatch(/\bn\d\b/);
    expect(failed[0]?.evidence[0]?.events.length).toBeGreaterThan(1);
    expect(exitCode).toBe(4);
  },
);

test('a node that never becomes ready exits with 2, or with 3 if the machine was overloaded', async () => {
  const { exitCode, stdout } = await testSingleNode(await folder(), 'never-ready', '--json');
  const alive = (JSON.parse(stdout) as Results).properties.find(({ name }) => name === 'alive');
  expect(alive?.evidence[0]?.summary).toMatch(/n1.*GET \/status/);
  expect(exitCode).toBe(alive?.evidence[0]?.overloaded === true ? 3 : 2);
});

test('a node that responds slowly passes, with a note that names the planned rate', async () => {
  // The report's note about a low rate appears only after at least two seconds without faults.
  const { stdout } = await testSingleNode(await folder(), 'responds-late', '--json', '--time', '3');
  expect(JSON.parse(stdout)).toMatchObject({
    verdict: 'pass',
    notes: [expect.stringMatching(/\b200\b/)],
  });
});

const canMount = process.getuid?.() === 0;
if (!canMount) console.warn('SKIPPED: the test of a full disk mounts a small file system, which needs root');
(canMount ? test : test.skip)(
  'a run whose disk fills up exits with 4, and keeps its history up to that point',
  async () => {
    const small = join(directory, 'small');
    await mkdir(small);
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=100k', 'tmpfs', small]);
    try {
      const { exitCode, stdout } = await testSingleNode(
        await folder(),
        undefined,
        '--out',
        small,
        '--time',
        '20',
      );
      expect(stdout).toContain('ENOSPC');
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
