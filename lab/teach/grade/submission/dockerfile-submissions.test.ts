/** A Dockerfile makes a folder a submission, unless the folder has another node. */
import { expect, test } from '@jest/globals';
import { classFolder, manifest, raftGo, selectedIn, zipOf, type Files } from './testdata/class-folder.ts';

const { read } = classFolder();
const project = (folder: string): Files => ({
  [`${folder}Dockerfile`]: 'FROM node\nCOPY . .\n',
  [`${folder}src/node.js`]: `// ${folder}`,
});

test('each folder, archive or set of loose files with a Dockerfile is a submission', async () => {
  const found = await read({
    ...project('ada/'),
    ...project('ben/repo/'),
    'cleo.zip': zipOf(project('work/')),
    'dan/dockerfile': 'FROM node\n',
    'eve_1234_56789_Dockerfile-1': 'FROM node\n',
    'eve_1234_56790_node.js': '',
  });
  expect(Object.values(selectedIn(found))).toEqual([
    'ada/Dockerfile',
    'ben/repo/Dockerfile',
    'cleo.zip/work/Dockerfile',
    'dan/dockerfile',
    'eve_1234_56789_Dockerfile-1',
  ]);
  expect(found.submissions.slice(0, 4).map(({ manifest: node }) => node)).toEqual([
    { name: 'ada', dockerfile: 'Dockerfile' },
    { name: 'ben', dockerfile: 'Dockerfile' },
    { name: 'cleo', dockerfile: 'Dockerfile' },
    { name: 'dan', dockerfile: 'dockerfile' },
  ]);
  expect(found.submissions[1]?.directory).toMatch(/\/ben\/repo$/);
});

test.each<[string, Files, readonly string[]]>([
  ['a class', { ...project('ada/'), ...project('ben/') }, ['ada', 'ben']],
  ['a wrapped class', { ...project('export/ada/'), ...project('export/ben/') }, ['ada', 'ben']],
  ['a class beside a template', { Dockerfile: '', ...project('ada/'), ...project('ben/') }, ['ada', 'ben']],
  ['one project', { ...project(''), 'test/Dockerfile': '', 'vendor/a/Dockerfile': '' }, ['class']],
  ['a manifest', { 'raft-lab.json': manifest('Ada'), ...project('a/'), ...project('b/') }, ['class']],
  ['course code', { 'src/raft/raft.go': raftGo(), ...project('a/'), ...project('b/') }, ['class']],
])('finds the students in %s', async (_what, files, ids) => {
  expect((await read(files)).submissions.map(({ id }) => id)).toEqual(ids);
});

test('a Dockerfile does not compete with another node', async () => {
  const found = await read({
    'ada/Dockerfile': '',
    'ada/node/raft-lab.json': manifest('Ada'),
    'ben/Dockerfile': '',
    'ben/src/raft/raft.go': raftGo(),
    'cleo/Dockerfile': '',
    'cleo/work.zip': zipOf({ 'raft-lab.json': manifest('Cleo') }),
    'dan/.devcontainer/Dockerfile': '',
  });
  expect(selectedIn(found)).toEqual({
    ada: 'ada/node/raft-lab.json',
    ben: 'ben/src/raft/raft.go',
    cleo: 'cleo/work.zip/raft-lab.json',
    dan: 'student',
  });
  expect(found.submissions.flatMap(({ selection = [] }) => selection)).toEqual([]);
});

test("a project's further Dockerfiles and archives are part of it, but a second project is a doubt", async () => {
  const found = await read({
    ...project('ada/'),
    'ada/test/Dockerfile': '',
    'ada/library.zip': zipOf({ 'library.js': '' }),
    'ada/data.gz': 'not an archive',
    ...project('ben/first/'),
    ...project('ben/second/'),
  });
  expect(selectedIn(found)).toEqual({ ada: 'ada/Dockerfile', ben: 'ben/first/Dockerfile' });
  expect(found.submissions.map(({ doubt }) => doubt !== undefined)).toEqual([false, true]);
});

test('a manifest without a name gets the id of its student', async () => {
  const { submissions } = await read({ 'ada/raft-lab.json': '{ "command": "./node" }' });
  expect(submissions.map(({ manifest: node }) => node)).toEqual([{ name: 'ada', command: './node' }]);
});
