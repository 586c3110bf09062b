import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { choiceOf, nodeFile, nodeRecord, readNodeRecord, testedNode } from './node-record.ts';

const inFolder = { cmd: ['python3', 'node.py'], directory: '/home/user/raft' } as const;

test.each([
  ['process', inFolder, 'python3 node.py'],
  ['docker', { ...inFolder, image: 'python:3.12-slim' }, 'python3 node.py in python:3.12-slim'],
  ['docker', { image: 'my-node:1' }, 'my-node:1'],
  ['process', { mutant: 'stale-reads' }, 'stale-reads'],
] as const)('records a node of a %s cluster for replay: %j', (kind, choice, words) => {
  const record = nodeRecord(choice, { kind }, {});
  expect(choiceOf(record)).toEqual({ cluster: kind, ...choice });
  expect(testedNode(record)).toBe(words);
});

test('an unreadable node.json is an error, but a missing one is not', async () => {
  const run = await mkdtemp(join(tmpdir(), 'raft-lab-record-'));
  try {
    expect(await readNodeRecord(run)).toBeUndefined();
    await mkdir(join(run, nodeFile));
    await expect(readNodeRecord(run)).rejects.toMatchObject({ code: 'usage' });
  } finally {
    await rm(run, { recursive: true });
  }
});
