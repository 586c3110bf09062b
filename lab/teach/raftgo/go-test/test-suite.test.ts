import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { laterLabsIn } from '../later-labs.ts';
import { readTestSuite, whyOptional } from './test-suite.ts';

const importing = (...names: string[]): string =>
  `package p\n${names.map((name) => `import "6.5840/${name}"\n`).join('')}`;
const files = {
  'go.mod': 'module 6.5840\n',
  'raft/raft.go': importing('labrpc'),
  'raft1/raft.go': `${importing('labrpc')}func (rf *Raft) Snapshot(index int, data []byte) {\n}\n`,
  'raft1/server.go': importing(),
  'raft1/raft_test.go': importing(),
  'kvraft/test_test.go': importing('raft'),
  'kvraft1/rsm/rsm.go': importing('raft1'),
  'kvraft1/rsm/server.go': importing(),
  'kvraft1/rsm/rsm_test.go': importing(),
  'kvraft1/server.go': importing('kvraft1/rsm'),
  'kvraft1/kvraft_test.go': importing(),
  'kvtest1/clerks.go': importing(),
  'shardkv1/test.go': importing('shardkv1/shardgrp', 'kvtest1'),
  'shardkv1/shardgrp/server.go': importing('kvraft1/rsm'),
  'shardkv1/shardkv_test.go': importing(),
};
const source = await mkdtempDisposable(join(tmpdir(), 'raft-lab-suite-'));
afterAll(async () => await source[Symbol.asyncDispose]());
for (const [path, text] of Object.entries(files)) {
  await mkdir(dirname(join(source.path, path)), { recursive: true });
  await writeFile(join(source.path, path), text);
}
const short = (path: string): string => relative(source.path, path);

test('each later lab gets the Raft that it uses', async () => {
  expect((await laterLabsIn(source.path)).map(({ folder, raft }) => [short(folder), short(raft)])).toEqual([
    ['kvraft1/rsm', 'raft1'],
    ['kvraft1', 'raft1'],
    ['kvraft', 'raft'],
    ['shardkv1', 'raft1'],
  ]);
});

test("a package belongs to the lab above it, and only the student's files can stall", async () => {
  const { folder, ownFiles } = await readTestSuite(join(source.path, 'shardkv1/shardgrp'));
  expect(short(folder)).toBe('shardkv1');
  expect(ownFiles.map(({ path }) => short(path))).toEqual([
    'raft1/raft.go',
    'shardkv1/shardgrp/server.go',
    'kvraft1/rsm/rsm.go',
  ]);
});

test('challenges, and snapshots that the student has not begun, are optional', async () => {
  const suite = await readTestSuite(join(source.path, 'raft1'));
  const tests = ['TestPersist3C', 'TestSnapshot3D', 'TestChallenge1'];
  expect(tests.filter((name) => whyOptional(suite, name) === undefined)).toEqual(['TestPersist3C']);
});
