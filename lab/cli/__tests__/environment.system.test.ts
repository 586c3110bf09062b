/** Runs of real nodes in which the environment, not the node, prevents a check. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { referenceCommand, referenceNodeDirectory } from '../../hosts/reference-node.ts';
import { selectDisks } from '../../hosts/testdata/select-disks.ts';
import type { Results } from '../../results/report/results.ts';
import { folder, raftLab } from '../testdata/command-line.ts';

async function resultsOf(cwd: string, ...options: string[]): Promise<Results> {
  const small = [
    '--cluster',
    'process',
    '--nodes',
    '3',
    '--rate',
    '100',
    '--seed',
    '1',
    '--no-shrink',
    '--json',
  ];
  return JSON.parse((await raftLab(['test', ...small, ...options], cwd)).stdout) as Results;
}

test.each([
  ['all links', []],
  ['the links for everything except a greeting', ['--env', 'LINKS_TOO=1']],
])('a correct Raft that bypasses %s is reported as a setup error', async (_, options) => {
  const cwd = await folder();
  const [node, ...args] = referenceCommand(process.execPath, await referenceNodeDirectory(), undefined);
  const scripts = args.filter((argument) => !argument.startsWith('--'));
  const command = [node, join(import.meta.dirname, '../testdata/direct-dialer.mjs'), cwd, ...scripts].join(
    ' ',
  );
  const { exitCode, properties, notJudged } = await resultsOf(
    cwd,
    '--cmd',
    command,
    '--time',
    '7',
    '--nemesis',
    'partition',
    ...options,
  );
  expect(properties.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name)).toEqual(['lab']);
  expect(notJudged.map(({ name }) => name)).toEqual(expect.arrayContaining(['quorum', 'coverage']));
  expect(exitCode).toBe(4);
});

test('without disks, a node that never flushes does not pass a run that requests power cuts', async () => {
  using _disks = selectDisks('none');
  const cwd = await folder();
  const results = await resultsOf(cwd, '--mutant', 'never-flushes', '--time', '6', '--nemesis', 'power-cut');
  expect(results.verdict).toBe('undecided');
  expect(results.skipped.some(({ name }) => name === 'fault:power-cut')).toBe(true);
  expect(results.proxy).toMatchObject({ name: 'built-in' });
  expect(await readFile(join(cwd, 'store/latest/junit.xml'), 'utf8')).toMatch(/<skipped [^>]*power/);
  const { verdict, skipped, proxy } = results;
  const checked = await raftLab(['check', 'store/latest', '--json'], cwd);
  expect(JSON.parse(checked.stdout)).toMatchObject({ verdict, skipped, proxy });
});
