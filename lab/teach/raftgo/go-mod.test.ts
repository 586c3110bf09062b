import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readCourseFolder } from './course-folder.ts';
import { makeBuildable, type Overlay } from './overlay.ts';

const goMod = `module 6.824
go 1.15
require a.test/log v1.0.0 // indirect
require (
  a.test/colour v1.0.0
  "a.test/uuid" v1.6.0
)
`;
const logs = 'package raft\nimport "a.test/log/level"\n';
const all = ['log', 'colour', 'uuid'];

test.each([
  ['only another lab imports one', { 'mr/worker.go': logs }, false, []],
  ['only tests that are not built import one', { 'raft/a_test.go': logs }, false, []],
  ['its tests import one', { 'raft/a_test.go': logs }, true, ['log', 'colour']],
  ['a package of the Raft imports one', { 'labrpc/labrpc.go': logs }, false, ['log', 'colour']],
  [
    'one is a local folder',
    { 'raft/a.go': logs, 'go.mod': `${goMod}replace a.test/uuid => ./id\n` },
    false,
    all,
  ],
  ['they are vendored', { 'vendor/modules.txt': '' }, false, all],
])('a build requires only the modules that it may need if %s', async (_, more, withTests, expected) => {
  await using top = await mkdtempDisposable(join(tmpdir(), 'raft-lab-modules-'));
  const files = {
    'go.mod': goMod,
    'go.sum': 'a.test/colour v1.0.0/go.mod h1:x\n',
    'raft/raft.go': 'package raft\nimport "6.824/labrpc"\n',
    ...more,
  };
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(top.path, path)), { recursive: true });
    await writeFile(join(top.path, path), text);
  }
  const course = await readCourseFolder(top.path);
  const overlay: Overlay = new Map();
  await makeBuildable(overlay, course, withTests ? course.folder : undefined);
  const built = overlay.get(join(course.root, 'go.mod')) ?? goMod;
  expect(built.match(/\w+(?="? v1)/g) ?? []).toEqual(expected);
});
