import { expect, test } from '@jest/globals';
import { parse } from 'csv-parse/sync';
import { renderGradebook } from '../outputs/gradebook.ts';
import { publish } from '../outputs/published-grade.ts';
import { reviewedGrade } from '../review/reviewed-grade.ts';
import { progress, smallRubric } from '../testdata/small-class.ts';
import { sortableTime } from './brightspace-time.ts';
import { classListing } from './class-listing.ts';
import { classFolder, raftGo, type Files } from './testdata/class-folder.ts';

const folder = classFolder();
const nodes = (...names: string[]): Files =>
  Object.fromEntries(names.map((name) => [`${name}/raft.go`, raftGo(name)]));

async function gradebookOf(files: Files): Promise<string[]> {
  const grades = (await folder.read(files)).submissions.map((submission) =>
    reviewedGrade({ rubric: smallRubric, cluster: 'process' }, submission, progress({})),
  );
  return parse<Record<string, string>>(renderGradebook(grades.map(publish)), { columns: true }).map((row) =>
    [row.submission, row.name, row['student id'], row['student email']].join('|'),
  );
}

test('Gradescope: each member of a group gets a row', async () => {
  const metadata = `---
submission_8:
  :submitters:
  - :name: !binary |-
      w4lh
    :sid: 007
    :email: e@example.org
  - :name: "F\\eG"
    :sid:
  :history:
  - :submitters:
    - :name: Former partner
`;
  const files = {
    ...nodes('export/submission_8', 'export/submission_9'),
    'export/submission_metadata.yml': metadata,
  };
  expect(await gradebookOf(files)).toEqual([
    'submission_8|Éa|007|e@example.org',
    'submission_8|F G||',
    'submission_9|submission_9||',
  ]);
});

test('an export with one submission names its student, unless its metadata is damaged', async () => {
  const file = 'export/submission_metadata.yml';
  const files = { ...nodes('export/submission_8'), [file]: 'submission_8:\n  :submitters:\n  - :name: A\n' };
  expect(await gradebookOf(files)).toEqual(['submission_8|A||']);
  await expect(folder.read({ [file]: 'submission_8: [' })).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(file),
  });
});

test('Classroom 50: groups, several pushes, and usernames that end alike', async () => {
  const link = 'submit/1,https://example.org/school/ds-raft-group-1/compare/a...b';
  const scores = [
    'username,first_name,last_name,email,submission_tag,review_url',
    'b,B,"One, Jr.",b@example.org,,',
    'A-b,A,Two,,,',
    ...['c,C', 'c,C', 'd,D'].map((member) => `${member},Three,,${link}`),
  ];
  expect(
    await gradebookOf({
      ...nodes('ds-raft-a-b', 'ds-raft-b', 'ds-raft-group-1'),
      'scores.csv': scores.join('\n'),
    }),
  ).toEqual([
    'ds-raft-a-b|A Two|A-b|',
    'ds-raft-b|B One, Jr.|b|b@example.org',
    'ds-raft-group-1|C Three|c|',
    'ds-raft-group-1|D Three|d|',
  ]);
});

test.each([
  'username;first_name;submission_tag\r\na;A, Jr.;\r\n;;\r\nlee;Lee;\r\n',
  '\uFEFF"username","first_name","submission_tag"\n"a","A, Jr.",""\n"lee","Lee",""\n',
  'first_name\tusername\tsubmission_tag\nA, Jr.\ta\nLee\tlee\n',
  'sep=;\nusername;first_name;submission_tag\na;A, Jr.;\nlee;Lee;\n',
  'Scores, week 3\n\nusername,first_name,submission_tag\ra,"A, Jr.",\r\nlee,Lee,\n',
  ' Username , First Name , Submission Tag\n a , "A, Jr." ,\nusername,first_name,submission_tag\nlee,Lee,\n,,\n',
])("Classroom 50: reads a spreadsheet's %j, and lists who has no repository", async (scores) => {
  const found = await folder.read({ ...nodes('ds-a', 'ds-b'), 'scores.csv': scores });
  expect(found.submissions[0]?.students).toMatchObject([{ name: 'A, Jr.', id: 'a' }]);
  expect(found.absent).toMatchObject([{ id: 'lee' }]);
  expect(classListing(found).join()).toContain('Lee');
});

test.each([
  ['scores.csv', 'login,tag\na,\n', 'submission_tag'],
  ['scores.csv', 'username,submission_tag\nz,\n', 'a row for a repository'],
  ['Scores (1).xlsx', '', 'only scores.csv'],
  ['submission_metadata.yml', '', 'none of its submissions'],
])('says why %s with %j names no student', async (name, text, cause) => {
  const { ignored } = await folder.read({ ...nodes('ds-a', 'ds-b'), [name]: text });
  expect(ignored).toEqual([{ name, reason: expect.stringContaining(cause) }]);
});

test('Classroom 50: a row with too many columns is refused with its line', async () => {
  const scores = 'Title\nusername,first_name,submission_tag\na,A, Jr.,submit/1\n';
  await expect(folder.read({ ...nodes('ds-a', 'ds-b'), 'scores.csv': scores })).rejects.toThrow('line 3');
});

test("Autolab's names have the address", async () => {
  const name = 'a_1@example.org_2_handin.go';
  expect(await gradebookOf({ [name]: raftGo() })).toEqual([expect.stringMatching(/\|a_1@example.org$/)]);
});

test.each([
  ['onea_LATE_11_501_raft.go', 'onea|11'],
  ['A One_31_assignsubmission_file_raft.go', 'A One|31'],
  ['Lab 1_a1_attempt_2026-03-01-10-00-00_raft.go', '|a1'],
  ['5-7 - A One-Two - Oct 3, 2026 941 PM - my - raft.go', 'A One-Two|5'],
])('%s names its student', async (name, student) => {
  expect(await gradebookOf({ [name]: raftGo() })).toEqual([`${name}|${student}|`]);
});

test("Blackboard's receipt has the name", async () => {
  const attempt = 'Lab_1_a_one_attempt_2026-03-01-10-00-00';
  const files = { [`${attempt}.txt`]: 'Name: A One (a_one)\r\n', [`${attempt}_raft.go`]: raftGo() };
  expect(await gradebookOf(files)).toEqual([`${attempt}_raft.go|A One|a_one|`]);
});

test.each([
  ['Oct 3, 2026 1205 AM', '202610030005'],
  ['Oct 12, 2026 1205\u202FPM', '202610121205'],
  ['3 September, 2026 9_41 PM', '202609032141'],
  ['3 nov. 2026 2141', '202611032141'],
])('reads the time %s', (written, time) => expect(sortableTime(written)).toBe(time));

test('Brightspace: a resubmission whose time is unreadable is marked', async () => {
  const { submissions } = await folder.read(nodes('5-7 - A - 3 sep 2026 900', '5-7 - A - 2 okt 2026 900'));
  expect(submissions).toMatchObject([{ doubt: expect.stringContaining('okt') }]);
});
