/** The folders that users name: that of raft.go, one above it, and wrong ones. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readCourseFolder } from './course-folder.ts';

const messages = 'github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb';

let home: string;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'raft-lab-folders-'));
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
    { root: '2025/src', source: '2025/src', module: '6.5840', isMade: false },
  ],
  ['2025', '2025/src/raft1', { root: '2025/src', source: '2025/src', module: '6.5840', isMade: false }],
  [
    '2018/src/raft/raft.go',
    '2018/src/raft',
    { root: '2018/src', source: '2018/src', module: 'course', isMade: true },
  ],
  ['handed in', 'handed in', { root: 'handed in', source: 'handed in', module: '6.824', isMade: true }],
])('%s', async (named, folder, { root, source, ...expected }) => {
  expect(await readCourseFolder(join(home, named))).toMatchObject({
    ...{ folder: join(home, folder), root: join(home, root), source: join(home, source) },
    ...expected,
  });
});

test('TinyKV is found by its messages, and an unwritten part in it', async () => {
  expect(await readCourseFolder(join(home, 'tinykv'))).toMatchObject({
    ...{ skeleton: 'tinykv', folder: join(home, 'tinykv/raft'), root: join(home, 'tinykv') },
    ...{ module: 'github.com/pingcap-incubator/tinykv', hasSnapshots: false },
  });
});

test('a link to the package leads to its module, and files that Go ignores are not read', async () => {
  await symlink('tinykv/raft', join(home, 'shortcut'));
  await symlink('nowhere', join(home, 'tinykv/raft/.#raft.go'));
  expect(await readCourseFolder(join(home, 'shortcut'))).toMatchObject({ root: join(home, 'tinykv') });
});

test('the module of a submission is not looked for above it', async () => {
  const copy = join(home, 'tinykv/raft');
  await expect(readCourseFolder(copy, copy)).rejects.toMatchObject({ code: 'usage' });
});

test.each([
  ['.', /several raft\.go[^]*--course .*2018\/src\/raft\n[^]*--course .*2025\/src\/raft1/],
  ['empty', /no raft\.go in .*empty, or below it/],
  ['nowhere', /no folder .*nowhere/],
  ['other', /imports neither labrpc nor eraftpb/],
  ['torn out', /takes your whole copy of TinyKV/],
])('%s is refused', async (named, message) => {
  await expect(readCourseFolder(join(home, named))).rejects.toThrow(message);
});
