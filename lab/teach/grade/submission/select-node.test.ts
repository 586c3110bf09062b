import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readFolder } from '../../../support/read-folder.ts';
import { contentDigest } from './content-digest.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import { classFolder, manifest, raftGo, skeletonGo, zipOf, type Files } from './testdata/class-folder.ts';

const folder = classFolder();
const tinyKv = 'package raft\n\nimport pb "example.org/tinykv/proto/pkg/eraftpb"\n';

async function submissionOf(files: Files) {
  const inside = Object.entries(files).map(([path, content]) => [`a/${path}`, content] as const);
  const [first] = (await folder.read({ ...Object.fromEntries(inside), 'b/raft.go': raftGo() })).submissions;
  if (first === undefined) throw new Error('nothing found');
  return first;
}

const digestOfFolder = async () =>
  contentDigest(folder.path('a'), await readFolder(folder.path('a'), submissionLimits));

test.each([
  ['src/raft1', 'old'],
  ['src/raft1', '.'],
  ['src/raft1', 'src/raft1 copy'],
  ['src/raft1', 'src/raft'],
  ['src/raft', 'src/raft.bak'],
  ['lab (1)/src/raft', 'lab (1)/backup/src/raft1'],
  ['work/mine', 'raft-old'],
])('the Raft in %s is preferred to the one in %s, which is reported', async (selectedFile, other) => {
  const found = await submissionOf({ [`${selectedFile}/raft.go`]: raftGo(), [`${other}/raft.go`]: raftGo() });
  expect(found.manifest).toEqual({ name: 'a', course: selectedFile });
  expect(found.selection).toEqual(
    [selectedFile, other].map((at) => expect.stringContaining(join('a', at, 'raft.go'))),
  );
});

test('a solution wins over the unchanged skeleton', async () => {
  const found = await submissionOf({ 'src/raft1/raft.go': skeletonGo, 'src/raft/raft.go': raftGo() });
  expect(found.manifest).toHaveProperty('course', 'src/raft');
});

test('a manifest wins over its backup', async () => {
  const found = await submissionOf({
    'raft/raft-lab.json': manifest('new'),
    'raft copy/raft-lab.json': manifest('old'),
  });
  expect(found.manifest).toHaveProperty('name', 'new');
});

test('equally ranked nodes are in doubt only if their code differs', async () => {
  const found = await submissionOf({ 'x/raft.go': raftGo(), 'y/raft.go': raftGo() });
  expect(found.doubt).toBeUndefined();
  expect((await submissionOf({ 'y/raft.go': raftGo('other') })).doubt).toMatch(/x\/raft\.go.*y\/raft\.go/);
});

test('the digest is that of the folder, unless earlier releases graded another Raft in it', async () => {
  const same = await submissionOf({ 'src/raft1/raft.go': raftGo(), 'x/y/old/raft.go': raftGo() });
  expect(same.digest).toBe(await digestOfFolder());
  const other = await submissionOf({ 'old/raft.go': raftGo() });
  expect(other.digest).not.toBe(await digestOfFolder());
});

test('duplicate files that would break compilation are left out and reported', async () => {
  const util = 'package raft\nfunc DPrintf() {}\n';
  const found = await submissionOf({
    'raft.go': raftGo('kept'),
    'raft (1).go': raftGo(),
    'raft_v2.go': raftGo(),
    'util.go': util,
    'util copy.go': util,
    'raft_test (1).go': 'package raft\n',
    'part-1.go': 'package raft\nfunc one() {}\n',
    'part-2.go': 'package raft\nfunc two() {}\n',
  });
  expect(await readdir(found.directory)).toEqual(['part-1.go', 'part-2.go', 'raft.go', 'util.go']);
  expect(await readFile(join(found.directory, 'raft.go'), 'utf8')).toContain('kept');
  expect(found.selection?.join()).toContain('a/raft (1).go');
  expect(await readdir(folder.path('a'))).toHaveLength(8);
});

test.each(['Raft.go', 'raft (2).go', 'raft-1.go', 'raft.go.txt', 'solution.go'])(
  '%s is graded as raft.go',
  async (name) => {
    const found = await submissionOf({ [name]: raftGo() });
    expect(await readdir(found.directory)).toEqual(['raft.go']);
    expect(found.selection).toEqual([expect.stringContaining(name)]);
  },
);

test.each(['Raft-Lab.json', 'raft-lab.json.txt', 'raft-lab.json.json', 'raft_lab (1).json'])(
  '%s is read as the manifest',
  async (name) => {
    const found = await submissionOf({ [name]: Buffer.from(`\uFEFF${manifest('A')}`, 'utf16le') });
    expect(found.manifest).toHaveProperty('name', 'A');
    expect(found.selection).toEqual([expect.stringContaining(name)]);
  },
);

test('of several archives, the one that contains a node is selected', async () => {
  const found = await submissionOf({
    'code.zip': zipOf({ 'raft.go': raftGo() }),
    'report.zip': zipOf({ 'a.pdf': '' }),
  });
  expect(found.selectedFile).toBe('a/code.zip/raft.go');
});

test('a backup is not graded in place of an archive that the lab cannot unpack', async () => {
  const found = await submissionOf({ 'final.7z': '', 'old/raft.go': raftGo() });
  expect(found.manifest).toEqual({ problem: expect.stringContaining('final.7z'), cause: 'lab' });
});

test('a name with many copy suffixes does not stall the grader', async () => {
  expect((await submissionOf({ [`x${' copy'.repeat(48)}x.go`]: '', 'raft.go': raftGo() })).selectedFile).toBe(
    'a/raft.go',
  );
});

test('a submission without a node has its files listed', async () => {
  expect((await submissionOf({ 'node.py': '' })).selection).toEqual([expect.stringContaining('a/node.py')]);
});

test('a Raft for TinyKV is graded in its module, and not graded without it', async () => {
  expect((await submissionOf({ 'raft/raft.go': tinyKv })).manifest).toHaveProperty('cause', 'lab');
  const found = await submissionOf({
    'go.mod': 'module example.org/tinykv\n',
    'proto/pkg/eraftpb/eraftpb.go': 'package eraftpb\n',
    'kv/raft_client.go': tinyKv.replace('package raft', 'package raft_storage'),
  });
  expect(found.manifest).toEqual({ name: 'a', course: 'raft' });
  expect(found.selection).toBeUndefined();
});
