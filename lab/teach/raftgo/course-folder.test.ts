/**
 * Tests the paths that users pass as `--course`: the folder of raft.go, a parent folder, and invalid ones.
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readCourseFolder } from './course-folder.ts';

const messages = 'github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb';

let home: string;
beforeAll(async () => {
  home = await realpath(await mkdtemp(join(tmpdir(), 'raft-lab-folders-')));
  const files = {
    '2025/src/go.mod': 'module 6.5840\n\ngo 1.22\n',
    '2025/src/labrpc/labrpc.go': 'package labrpc',
    '2025/src/raft1/raft.go': 'package raft\n\nimport "6.5840/labrpc"\n',
    '2018/src/labrpc/labrpc.go': 'package labrpc',
    '2018/src/raft/raft.go': 'package raft\n\nimport "labrpc"\n',
    'handed in/raft.go': 'package raft\n\nimport (\n\t"6.824/labrpc"\n)\n',
    'tinykv/go.mod': 'module github.com/pingcap-incubator/tinykv\n',
    'tinykv/proto/pkg/eraftpb/eraftpb.pb.go': 'package eraftpb',
    'tinykv/raft/raft.go': `package raft\n\nimport pb "${messages}"\n\nfunc (r *Raft) handleSnapshot(m pb.Message) {\n\t// later\n}\n`,
    'torn out/raft.go': `package raft\n\nimport pb "${messages}"\n`,
    'other/raft.go': 'package raft\n\nimport "net/rpc"\n',
    'empty/notes.txt': '',
  };
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(home, name)), { recursive: true });
    await writeFile(join(home, name), text);
  }
});
afterAll(() => rm(home, { recursive: true, force: true }));

test.each([
  [
    '2025/src/raft1',
    '2025/src/raft1',
    { root: '2025/src', source: '2025/src', module: '6.5840', isGenerated: false },
  ],
  ['2025', '2025/src/raft1', { root: '2025/src', source: '2025/src', module: '6.5840', isGenerated: false }],
  [
    '2018/src/raft/raft.go',
    '2018/src/raft',
    { root: '2018/src', source: '2018/src', module: 'course', isGenerated: true },
  ],
  ['handed in', 'handed in', { root: 'handed in', source: 'handed in', module: '6.824', isGenerated: true }],
])('%s', async (named, folder, { root, source, ...expected }) => {
  expect(await readCourseFolder(join(home, named))).toMatchObject({
    folder: join(home, folder),
    root: join(home, root),
    source: join(home, source),
    ...expected,
  });
});

test('recognises TinyKV by its messages, and detects that snapshots are not implemented', async () => {
  expect(await readCourseFolder(join(home, 'tinykv'))).toMatchObject({
    skeleton: 'tinykv',
    folder: join(home, 'tinykv/raft'),
    root: join(home, 'tinykv'),
    module: 'github.com/pingcap-incubator/tinykv',
    hasSnapshots: false,
  });
});

test('follows a symlink to the package, and skips files that Go ignores', async () => {
  await symlink('tinykv/raft', join(home, 'shortcut'));
  await symlink('nowhere', join(home, 'tinykv/raft/.#raft.go'));
  expect(await readCourseFolder(join(home, 'shortcut'))).toMatchObject({ root: join(home, 'tinykv') });
});

test('does not look for the module outside a submission', async () => {
  const copy = join(home, 'tinykv/raft');
  await expect(readCourseFolder(copy, copy)).rejects.toMatchObject({ code: 'usage' });
});

test.each([
  ['.', /--course .*2018\/src\/raft\n[^]*--course .*2025\/src\/raft1/],
  ['empty', /raft\.go.*empty/],
  ['nowhere', /folder \S*nowhere/],
  ['other', /other\/raft\.go.*labrpc.*eraftpb/],
  ['torn out', /torn out.*pingcap-incubator\/tinykv.*proto\/pkg\/eraftpb/],
])('rejects %s', async (named, data) => {
  await expect(readCourseFolder(join(home, named))).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(data),
  });
});
