/**
 * Tests file names that could make the lab drop a student, split one student in two, or merge two students.
 */
import { readdir } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { classFolder, manifest, raftGo, selectedIn, zipOf } from './testdata/class-folder.ts';

const folder = classFolder();
const raftZip = () => zipOf({ 'raft.go': raftGo() });

test("Canvas's anonymous ids group a student's files", async () => {
  const { submissions } = await folder.read({
    'anon_7hQ2c_31_raft.go': raftGo(),
    'anon_7hQ2c_32_util.go': 'package raft\n',
    'LATE_anon_Xm4Ra_33_raft-lab.json': manifest('B'),
    'LATE_anon_Xm4Ra_34_node.py': '',
  });
  const files = await Promise.all(submissions.map(({ directory }) => readdir(directory)));
  expect(files.toSorted()).toEqual([
    ['node.py', 'raft-lab.json'],
    ['raft.go', 'util.go'],
  ]);
});

test("Moodle names without an id group a student's files", async () => {
  const { submissions } = await folder.read({
    'A_assignsubmission_file_raft-lab.json': manifest('A'),
    'A_assignsubmission_file_node.py': '',
    'B_assignsubmission_file_lab.zip': raftZip(),
  });
  expect(submissions).toHaveLength(2);
});

test.each([
  ['two folders', ['cs_2026_1_a/raft.go', 'cs_2026_2_b/raft.go', 'ee_2026_3_c/raft.go']],
  ['three archives', ['lab_3_11_raft.zip', 'lab_3_12_raft.zip', 'lab_3_13_raft.zip', 'raft_3_14_raft.zip']],
])("%s whose names only resemble Canvas's are not grouped", async (_, names) => {
  const files = names.map((name) => [name, name.endsWith('.zip') ? raftZip() : raftGo(name)] as const);
  expect((await folder.read(Object.fromEntries(files))).submissions).toHaveLength(names.length);
});

test('a manifest uploaded alongside a complete archive does not replace the archive', async () => {
  const found = await folder.read({
    'a_1_21_code.zip': zipOf({ 'raft-lab.json': manifest('A'), node: '' }),
    'a_1_22_raft-lab.json': manifest('A'),
    'b_2_23_raft.zip': raftZip(),
  });
  expect(Object.keys(selectedIn(found))).toEqual(['a_1_21_code.zip', 'b_2_23_raft.zip']);
});

test('an older attempt is not graded in place of one that the lab cannot unpack', async () => {
  const found = await folder.read({
    'Lab_a_attempt_2026-03-01-09-00-00_raft.zip': raftZip(),
    'Lab_a_attempt_2026-03-02-09-00-00_raft.rar': 'Rar!',
    'Lab_b_attempt_2026-03-01-09-00-00_raft.zip': raftZip(),
  });
  expect(selectedIn(found)['Lab_a_attempt_2026-03-02-09-00-00_raft.rar']).toBe('lab');
});

test('a course repository with one extra Raft is one submission, and with several is a class', async () => {
  const repository = { 'src/raft1/raft.go': raftGo(), 'v1/raft.go': raftGo('1'), 'docs/a.md': '' };
  expect((await folder.read(repository)).submissions).toHaveLength(1);
  expect((await folder.read({ 'b/raft.go': raftGo('b') })).submissions.length).toBeGreaterThan(2);
});
