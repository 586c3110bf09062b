import { readdir, readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { testWithRawNames } from '../../../support/testing/test-with.ts';
import { classListing } from './class-listing.ts';
import { readClass, type FoundClass } from './find-submissions.ts';
import { classFolder, manifest, raftGo, selectedIn, zipOf } from './testdata/class-folder.ts';

const folder = classFolder();
const idsOf = ({ submissions }: FoundClass) => submissions.map(({ id }) => id);
const ignoredIn = ({ ignored }: FoundClass) => ignored.map(({ name }) => name);
const firstFolder = ({ submissions }: FoundClass) => submissions[0]?.directory ?? '';
const raftZip = (version = '') => zipOf({ 'raft.go': raftGo(version) });

describe('loose files', () => {
  test('each Raft is a submission, and every other file is reported', async () => {
    const found = await folder.read({
      'a.go': raftGo(),
      'b_raft.go': raftGo(),
      'c.zip': raftZip(),
      'd.pdf': '',
      'tool.go': 'package main\n',
    });
    expect(found.submissions.map((submission) => submission.manifest)).toEqual(
      ['a', 'b_raft', 'c'].map((name) => ({ name, course: '.' })),
    );
    expect(await readdir(firstFolder(found))).toEqual(['raft.go']);
    expect(ignoredIn(found)).toEqual(['d.pdf', 'tool.go']);
  });

  test("Canvas: a student's files form one submission, under their original names", async () => {
    const found = await folder.read({
      'a_LATE_11_501_raft-2.go': raftGo(),
      'a_LATE_11_502_util-1.go': 'package raft\nfunc DPrintf() {}\n',
      'a_LATE_11_503_raft_test-1.go': 'package raft\n',
      'b_12_504_raft-lab-1.json': manifest('B'),
      'b_12_505_node.py': '',
      'c_13_506_lab.zip': raftZip(),
      'c_13_507_report.pdf': '',
      'd_14_link.html': '',
    });
    expect(selectedIn(found)).toEqual({
      'a_LATE_11_501_raft-2.go': 'a_LATE_11_501_raft-2.go',
      'b_12_504_raft-lab-1.json': 'b_12_504_raft-lab-1.json',
      'c_13_506_lab.zip': 'c_13_506_lab.zip/raft.go',
      'd_14_link.html': 'student',
    });
    expect(await readdir(firstFolder(found))).toEqual(['raft.go', 'raft_test.go', 'util.go']);
    expect(ignoredIn(found)).toEqual(['c_13_507_report.pdf']);
  });

  test('Canvas: the latest upload is graded, and the earlier one is reported', async () => {
    const found = await folder.read({
      'a_11_999_raft.go': raftGo('first'),
      'a_LATE_11_1000_raft-1.go': raftGo('second'),
      'b_12_601_lab.zip': raftZip('first'),
      'b_12_602_lab-1.zip': raftZip('second'),
    });
    expect(idsOf(found)).toEqual(['a_LATE_11_1000_raft-1.go', 'b_12_602_lab-1.zip']);
    for (const { directory } of found.submissions)
      expect(await readFile(join(directory, 'raft.go'), 'utf8')).toContain('second');
    expect(found.submissions.map(({ selection }) => selection?.at(-1))).toEqual([
      expect.stringContaining('a_11_999_raft.go'),
      expect.stringContaining('b_12_601_lab.zip'),
    ]);
  });

  test('Canvas: students with the same name, anonymous students and numbered files are kept separate', async () => {
    const found = await folder.read({
      '21_701_raft.go': raftGo(),
      '21_702_part-1.go': 'package raft\nfunc one() {}\n',
      '21_703_part-2.go': 'package raft\nfunc two() {}\n',
      'LATE_22_704_raft.go': raftGo(),
      'a_23_705_raft.go': raftGo(),
      'a_24_706_raft.go': raftGo(),
    });
    expect(found.submissions).toHaveLength(4);
    expect(await readdir(firstFolder(found))).toHaveLength(3);
  });

  test('Canvas: a later upload under another name replaces raft.go', async () => {
    const found = await folder.read({
      'a_11_501_raft.go': raftGo(),
      'a_11_502_raft (1).go': raftGo(),
      'b_12_503_raft.go': raftGo(),
    });
    expect(idsOf(found)).toEqual(['a_11_502_raft (1).go', 'b_12_503_raft.go']);
  });

  test.each([
    ['lab_3_1001_raft.zip', 'lab_3_1002_raft.zip'],
    ['lab_3_1001_a.go', 'lab_3_1002_b.go'],
    ['2025_1001_a.zip', '2025_1002_b.zip'],
    ['lab_a_2025-03-01-10-00-00_raft.zip', 'lab_b_2025-03-01-11-00-00_raft.zip'],
  ])('%s and %s only resemble the files of one student', async (...names) => {
    const files = names.map((name) => [name, name.endsWith('.go') ? raftGo() : raftZip()] as const);
    expect(idsOf(await folder.read(Object.fromEntries(files)))).toEqual(names);
  });

  test('Autolab: the highest version is graded', async () => {
    const found = await folder.read({
      'a@example.org_9_handin.zip': raftZip('9'),
      'a@example.org_10_handin.zip': raftZip('10'),
      'b@example.org_1_raft.go': raftGo('1'),
      'b@example.org_2_raft.go': raftGo('2'),
      'c@example.org_1_handin/raft.go': raftGo('1'),
      'c@example.org_2_handin/raft.go': raftGo('2'),
    });
    expect(found.submissions.map(({ id, doubt }) => doubt ?? id)).toEqual([
      'a@example.org_10_handin.zip',
      'b@example.org_2_raft.go',
      'c@example.org_2_handin',
    ]);
  });

  test('Moodle: with and without folders', async () => {
    const found = await folder.read({
      'A A_31_assignsubmission_file/raft.go': raftGo(),
      'A A_31_assignsubmission_onlinetext/onlinetext.html': '',
      'B B_32_assignsubmission_file_node.py': '',
      'B B_32_assignsubmission_file_raft-lab.json': manifest('B'),
    });
    expect(idsOf(found)).toEqual([
      'A A_31_assignsubmission_file',
      'B B_32_assignsubmission_file_raft-lab.json',
    ]);
    expect(ignoredIn(found)).toEqual(['A A_31_assignsubmission_onlinetext']);
  });

  test('Blackboard: the last attempt is graded without the files of earlier ones', async () => {
    const attempt = (user: string, day: number) => `Lab 3_${user}_attempt_2025-03-0${day}-10-00-00`;
    const found = await folder.read({
      [`${attempt('a', 1)}.txt`]: '',
      [`${attempt('a', 1)}_raft.go`]: raftGo('first'),
      [`${attempt('a', 1)}_util.go`]: 'package raft\n',
      [`${attempt('a', 2)}.txt`]: '',
      [`${attempt('a', 2)}_raft.go`]: raftGo('second'),
      [`${attempt('b', 1)}.txt`]: '',
    });
    expect(idsOf(found)).toEqual([`${attempt('a', 2)}_raft.go`, `${attempt('b', 1)}.txt`]);
    expect(await readdir(firstFolder(found))).toEqual(['raft.go']);
  });
});

describe('entries with similar names', () => {
  test('an archive that differs from its folder is reported, and an identical one is ignored', async () => {
    const found = await folder.read({
      'a/raft-lab.json': manifest('first'),
      'a.zip': zipOf({ 'raft-lab.json': manifest('second') }),
      'b/raft.go': raftGo(),
      'b/.DS_Store': '',
      'b.zip': zipOf({ 'b/raft.go': raftGo() }),
    });
    expect(found.submissions.map(({ id, selection }) => [id, selection])).toEqual([
      ['a', [expect.stringContaining('a/raft-lab.json'), expect.stringMatching(/a\.zip.*differs/)]],
      ['b', undefined],
    ]);
    expect(ignoredIn(found)).toEqual(['b.zip']);
  });

  test('an empty folder does not hide its archive', async () => {
    expect(selectedIn(await folder.read({ 'a/': '', 'a.zip': raftZip() }))).toEqual({
      'a.zip': 'a.zip/raft.go',
    });
  });

  testWithRawNames()('are all graded, and reported together', async () => {
    const names = ['A.zip', 'a (1).zip', 'a.tar.gz', 'e\u0301.zip', 's-1.zip', 's-2.zip', '\u00E9.zip'];
    const found = await folder.read(Object.fromEntries(names.map((name) => [name, raftZip()])));
    expect(idsOf(found)).toEqual(names);
    expect(found.lookalikes).toEqual([names.slice(0, 3), ['e\u0301.zip', '\u00E9.zip']]);
  });

  test.each([
    ['a-v2.zip', 'a.zip'],
    ['a_attempt1_raft.zip', 'a_attempt2_raft.zip'],
    ['a_2026-03-01_10-00.zip', 'a_2026-03-02_09-30_LATE.zip'],
    ['a@example.org first.zip', 'a@example.org_second.zip'],
  ])('%s and %s may be versions of one student', async (...names) => {
    const all = [...names, 'b-v2.zip', 'b@example.org_second.zip'];
    const found = await folder.read(Object.fromEntries(all.map((name) => [name, raftZip()])));
    expect(found.lookalikes).toEqual([names]);
  });

  test('a dot in a name does not shorten it', async () => {
    const found = await folder.read({ 'a.one/raft.go': raftGo(), 'a.two/raft.go': raftGo() });
    expect(found.submissions.map((submission) => submission.manifest)).toMatchObject([
      { name: 'a.one' },
      { name: 'a.two' },
    ]);
  });
});

test('system files are ignored, and a broken link is listed as an ungraded submission', async () => {
  await symlink('gone', folder.path('b'));
  const found = await folder.read({
    '._c.zip': '',
    '.d/raft.go': raftGo(),
    'Thumbs.db': '',
    '__MACOSX/a/._raft.go': '',
    'a/raft.go': raftGo(),
    'e/': '',
  });
  expect(selectedIn(found)).toEqual({ a: 'a/raft.go', b: 'lab', e: 'student' });
  expect(ignoredIn(found)).toEqual(['._c.zip', '.d', 'Thumbs.db', '__MACOSX']);
});

describe('one submission or a class', () => {
  test('with `single`, folders are never students', async () => {
    const files = { 'node/raft-lab.json': manifest('A'), 'report/design.md': '' };
    expect(idsOf(await folder.read(files))).toEqual(['node', 'report']);
    expect(selectedIn(await folder.read({}, { single: true }))).toEqual({
      class: 'class/node/raft-lab.json',
    });
  });

  test('with `single`, an empty folder still gets a grade', async () => {
    expect(selectedIn(await folder.read({}, { single: true }))).toEqual({ class: 'student' });
  });

  test.each(['', 'a/'])('a repository at "%s" is not split into its folders', async (at) => {
    const found = await folder.read({
      [`${at}src/raft1/raft.go`]: raftGo(),
      [`${at}old/raft.go`]: raftGo(),
      [`${at}docs/`]: '',
    });
    expect(found.submissions.map((submission) => submission.manifest)).toMatchObject([
      { course: 'src/raft1' },
    ]);
  });

  test('a stray raft.go does not make a class one submission', async () => {
    const found = await folder.read({ 'a/raft.go': raftGo(), 'b.zip': raftZip(), 'raft.go': raftGo() });
    expect(idsOf(found)).toEqual(['a', 'b.zip', 'raft.go']);
  });

  test('a stray manifest beside a class is refused', async () => {
    const found = folder.read({
      'a/raft.go': raftGo(),
      'b/raft.go': raftGo(),
      'raft-lab.json': manifest('X'),
    });
    await expect(found).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining('raft-lab.json'),
    });
    expect(idsOf(await folder.read({}, { single: true }))).toEqual(['class']);
  });

  test('Gradescope’s export is found below several folders', async () => {
    const at = 'download/assignment_7_export';
    const found = await folder.read({
      [`${at}/submission_1/raft.go`]: raftGo(),
      [`${at}/submission_2/raft.go`]: raftGo(),
      [`${at}/submission_metadata.yml`]: '',
      '__MACOSX/': '',
    });
    expect(idsOf(found)).toEqual(['submission_1', 'submission_2']);
    expect(ignoredIn(found)).toEqual(['__MACOSX', 'submission_metadata.yml']);
  });

  test('a class download may be an archive, and is never treated as one student', async () => {
    const download = zipOf({ 'a_11_501_raft.go': raftGo(), 'b_12_502_lab.zip': raftZip() });
    const students = ['a_11_501_raft.go', 'b_12_502_lab.zip'];
    expect(idsOf(await folder.read({ 'all.zip': download }))).toEqual(students);
    expect(idsOf(await readClass(folder.path('all.zip'), { out: folder.path('../grades') }))).toEqual(
      students,
    );
    expect(selectedIn(await folder.read({ 'c/raft.go': raftGo() }))).toEqual({
      'all.zip': 'lab',
      c: 'c/raft.go',
    });
  });

  test('shares divide students, not files', async () => {
    await folder.write({
      'a_11_501_raft.go': raftGo(),
      'a_11_502_util.go': '',
      'b_12_503_raft.go': raftGo(),
    });
    expect(idsOf(await folder.read({}, { share: { number: 2, of: 2 } }))).toEqual(['b_12_503_raft.go']);
  });
});

test('the listing shows one line per ordinary submission, followed by the special cases', async () => {
  const plain = Array.from({ length: 30 }, (_, at) => `s${at}/raft.go`);
  const found = await folder.read({
    ...Object.fromEntries(plain.map((path) => [path, raftGo()])),
    'a/raft.go': raftGo(),
    'a/old\u001B[2J/raft.go': raftGo(),
    'b.rar': '',
    'x.pdf': '',
    'y.pdf': '',
  });
  const lines = classListing(found).map((line) => line.trim());
  expect(lines.slice(1, 31)).toEqual(plain.toSorted());
  expect(lines.slice(31).join(' ')).toMatch(/a\/raft\.go.*a\/old%1B\[2J\/raft\.go.*b\.rar.*x\.pdf y\.pdf/);
  expect(classListing(found, 1).join(' ')).toMatch(/x\.pdf +and 1 more.*--list/);
});
