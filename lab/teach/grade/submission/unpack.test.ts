import { execFileSync } from 'node:child_process';
import { readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { testWithRawNames } from '../../../support/testing/test-with.ts';
import { readFolder } from '../../../support/read-folder.ts';
import { readClass } from './find-submissions.ts';
import { submissionLimits } from '../../../hosts/project/submission-limits.ts';
import { classFolder, raftGo, selectedIn, zipOf } from './testdata/class-folder.ts';

const folder = classFolder();
const tar = (...parameters: string[]) => execFileSync('tar', parameters, { cwd: folder.path() });

async function filesIn(archive: Buffer): Promise<string[]> {
  const [found] = (await folder.read({ 'a.zip': archive })).submissions;
  expect(found?.manifest).toHaveProperty('course');
  return (await readFolder(found?.directory ?? '', submissionLimits)).map(({ path }) => path);
}

testWithRawNames().each([
  ['GBK', '\xD7\xF7\xD2\xB5', '╫≈╥╡'],
  ['Shift-JIS, with a backslash as a second byte', '\x94\xAD\x95\x5C', 'ö¡ò\u29F5'],
  ['code page 437', '\x9Abung', 'Übung'],
  ['UTF-8', '\xE4\xBD\x9C\xE4\xB8\x9A', '作业'],
])('reads a Windows zip whose names are in %s', async (_, bytes, name) => {
  const zip = zipOf({ [`${bytes}/raft.go`]: raftGo(), [`${bytes}/${bytes}.md`]: '' }, { encoding: 'latin1' });
  expect(await filesIn(zip)).toEqual([`${name}/raft.go`, `${name}/${name}.md`]);
});

testWithRawNames()('students whose names are in another code page stay whole and apart', async () => {
  // The first two differ only after a byte that equals a backslash. The third is also valid UTF-8.
  const names = ['\x95\x5C\x94\xAD', '\x95\x5C\x8D\x82', '\xC2\xA5', '2024001\xD5\xC5'];
  const files = names.flatMap<[string, string]>((name) => [
    [`${name}/raft.go`, raftGo()],
    [`${name}/\xB1\xA8\xB8\xE6.md`, ''],
  ]);
  await writeFile(folder.path('../all.zip'), zipOf(Object.fromEntries(files), { encoding: 'latin1' }));
  const found = await readClass(folder.path('../all.zip'), { out: folder.path('../grades') });
  expect(found.ignored).toEqual([]);
  expect(found.submissions).toMatchObject(names.map(() => ({ manifest: { course: expect.anything() } })));
  expect(found.submissions.filter(({ id }) => id.startsWith('2024001'))).toHaveLength(1);
});

testWithRawNames()('a backslash separates names in code page 437 too', async () => {
  const zip = zipOf({ '\x9Abung\\raft.go': raftGo() }, { encoding: 'latin1' });
  expect(await filesIn(zip)).toEqual(['Übung/raft.go']);
});

test.each([0, 3])('backslashes separate folders in a zip of system %d', async (system) => {
  const zip = zipOf({ 'src\\': '', 'src\\raft\\raft.go': raftGo() }, { system });
  expect(await filesIn(zip)).toEqual(['src/raft/raft.go']);
});

testWithRawNames()(
  'a tar with Latin-1 names is read, but a folder with the same names is not graded',
  async () => {
    await folder.write({ 'a/raft.go': raftGo() });
    await writeFile(Buffer.from(folder.path('a/caf\xE9.txt'), 'latin1'), '');
    tar('-czf', 'b.tgz', 'a');
    expect(selectedIn(await folder.read())).toEqual({ a: 'lab', 'b.tgz': 'b.tgz/a/raft.go' });
  },
);

test('backslashes cannot be used to write outside the folder or through a link', async () => {
  await folder.write({ '../outside/': '', 'x/out\\planted': '', 'x/raft.go': raftGo() });
  await symlink(folder.path('../outside'), folder.path('x/out'));
  tar('-cf', 'link.tar', 'x');
  await rm(folder.path('x'), { recursive: true });
  const up = zipOf({ 'raft.go': raftGo(), '..\\..\\..\\..\\outside\\planted': '' }, { system: 3 });
  expect(selectedIn(await folder.read({ 'up.zip': up }))).toEqual({
    'link.tar': 'student',
    'up.zip': 'student',
  });
  expect(await readdir(folder.path('../outside'))).toEqual([]);
});

test('links in the archive of a class are not followed', async () => {
  await folder.write({ '../outside/raft.go': raftGo(), 'a/raft.go': raftGo(), 'b/raft.go': raftGo() });
  await symlink(folder.path('../outside'), folder.path('c'));
  tar('-cf', '../all.tar', 'a', 'b', 'c');
  const found = await readClass(folder.path('../all.tar'), { out: folder.path('../grades') });
  expect(Object.keys(selectedIn(found))).toEqual(['a', 'b']);
  expect(found.ignored).toMatchObject([{ name: 'c' }]);
});

test('an unsupported format is not graded, and a damaged archive earns nothing', async () => {
  const lzma = 14;
  const found = await folder.read({
    'a.rar': 'Rar!',
    'b.7z': '',
    'c.zip': 'Rar!',
    'e.zip': 'damaged',
    'd.zip': zipOf({ 'raft.go': raftGo() }, { method: lzma }),
  });
  expect(selectedIn(found)).toEqual({
    'a.rar': 'lab',
    'b.7z': 'lab',
    'c.zip': 'lab',
    'd.zip': 'lab',
    'e.zip': 'student',
  });
});

test('the format of an archive is detected from its content before its extension', async () => {
  await folder.write({ '../raft.go': raftGo(), 'a.tar.gz': zipOf({ 'raft.go': raftGo() }) });
  tar('-czf', 'b.zip', '-C', '..', 'raft.go');
  expect(selectedIn(await folder.read())).toEqual({
    'a.tar.gz': 'a.tar.gz/raft.go',
    'b.zip': 'b.zip/raft.go',
  });
});

test('the number of archives unpacked per submission is limited', async () => {
  const archives = Array.from(
    { length: 20 },
    (_, at) => [`${at}.zip`, zipOf({ [`file${at}`]: '' })] as const,
  );
  expect(selectedIn(await folder.read({ 'a.zip': zipOf(Object.fromEntries(archives)) }))).toEqual({
    'a.zip': 'student',
  });
  expect((await readdir(folder.path('../grades/unpacked'))).length).toBeLessThan(10);
});
