import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { nodeSpec, type Program } from '../../cluster/node-spec.ts';
import { nodeFile, nodeRecord, readNodeRecord, recordedSpec, testedNode } from './node-record.ts';

const inFolder = { cmd: ['python3', 'node.py'], folder: '/home/user/raft' } as const;

test.each([
  ['process', inFolder, 'python3 node.py'],
  ['docker', { ...inFolder, image: 'python:3.15-slim' }, 'python3 node.py in python:3.15-slim'],
  ['docker', { image: 'my-node:1' }, 'my-node:1'],
  ['process', { mutant: 'stale-reads' }, 'stale-reads'],
] as const)('records a node of a %s cluster for replay: %j', (kind, choice, words) => {
  const spec = nodeSpec({ cluster: kind, ...choice });
  const record = nodeRecord({ spec, program: spec.program as Program, kind });
  expect(recordedSpec(record)).toEqual(spec);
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
