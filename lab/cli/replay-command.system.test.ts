/**
 * Tests how `replay` decides whether its arguments are a stored run or reproducer files.
 * `replay.system.test.ts` replays real runs.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { createReproducer, writeReproducer } from '../conformance/reproducer/reproducer.ts';
import { directory, raftLab } from './testdata/command-line.ts';
import { rejected } from './testdata/rejected.ts';

beforeAll(async () => {
  await mkdir(join(directory, 'a-run'));
  await writeFile(join(directory, 'empty.json'), '{}');
  await writeReproducer(
    join(directory, 'bug.json'),
    createReproducer({
      mistake: 'log-remembered',
      seen: '',
      voters: 5,
      snapshotEntries: 8,
      node: undefined,
      steps: [{ do: 'append', writes: 1, peers: 'all' }, { do: 'restart' }],
    }),
  );
});

test.each([
  [['bug.json', '--keep-going'], /--keep-going.*bug\.json/],
  [['bug.json', '--no-shrink'], /--no-shrink.*bug\.json/],
  [['bug.json', '--shrink'], /--shrink.*bug\.json/],
  [['a-run', '--shrink', '--json'], /--json.*--shrink/],
  [['a-run', '--for', '1m'], /--for.*--shrink/],
  [['a-run', '--times', '2'], /--times.*a-run/],
  [['a-run', '--junit', 'junit.xml'], /--junit.*a-run/],
  [['a-run', 'bug.json'], /a-run by itself/],
  [['bug.json', 'a-run'], /no node in .*a-run/],
])('replay %j is a usage error', async (args, data) => {
  expect(await rejected(['replay', ...args], directory)).toMatchObject({
    exitCode: 64,
    stderr: expect.stringMatching(data),
  });
});

test.each(['missing.json', 'empty.json', 'bug.json'])('replay rejects %s without a node', async (file) => {
  const replay = await rejected(['replay', file], directory);
  expect(replay).toMatchObject({ exitCode: 64, stderr: expect.stringContaining(file) });
});

test('replay fails for each reproducer whose bug the node has', async () => {
  const flags = ['--mutant', 'forgets-log', '--times', '1', '--junit', 'replay.xml'];
  const { exitCode, stdout } = await raftLab(['replay', 'bug.json', 'bug.json', ...flags]);
  expect(stdout.match(/^bug\.json: failed$/gm)).toHaveLength(2);
  expect(stdout.match(/^FAIL /gm)).toHaveLength(1);
  expect(await readFile(join(directory, 'replay.xml'), 'utf8')).toContain('failures="2"');
  expect(exitCode).toBe(1);
});
