import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { readPlumbing } from '../../sources/plumbing.ts';
import { readStarters } from '../../sources/starters.ts';
import handedOut from './handed-out.json' with { type: 'json' };
import { stubDigest } from './starter-files.ts';
import { classFolder, raftGo, skeletonGo, zipOf, type Files } from './testdata/class-folder.ts';

const folder = classFolder();
const starters = await Promise.all(
  (await readStarters()).map(async (starter) => {
    const stub = await readFile(join(starter.folder, starter.source), 'utf8');
    const project: Files = { 'raft-lab.json': JSON.stringify(starter.manifest) };
    return { ...starter, stub, project, code: (version: string) => `${stub}${version}\n` };
  }),
);
const mit = { language: 'MIT', source: 'raft.go', stub: skeletonGo, project: {}, code: raftGo };

/** Each returns the path of a student's nth upload. */
const timed = {
  Canvas: (user: number, nth: number, file: string) => `s${user}_${user}_${nth}_${file}`,
  Blackboard: (user: number, nth: number, file: string) =>
    `Lab_s${user}_attempt_2026-03-0${nth}-10-00-00_${file}`,
  Brightspace: (user: number, nth: number, file: string) =>
    `${user}-7 - S - Mar ${nth + 8}, 2026 900 AM/${file}`,
  'flat Brightspace': (user: number, nth: number, file: string) =>
    `${user}-7 - S - ${nth} May 2026 900 - ${file}`,
};
const untimed = {
  Gradescope: (user: number, _: number, file: string) => `submission_${user}/${file}`,
  'flat Moodle': (user: number, _: number, file: string) => `S_${user}_assignsubmission_file_${file}`,
};

test('handed-out.json has the current starters', async () => {
  const all = [...new Set([...handedOut, ...starters.map(({ stub }) => stubDigest(stub))])].toSorted();
  if (process.env.GOLDEN === 'rewrite')
    await writeFile(new URL('handed-out.json', import.meta.url), `${JSON.stringify(all, undefined, 2)}\n`);
  else expect(handedOut).toEqual(all);
});

const rows = [...starters, mit].flatMap((node) =>
  Object.entries({ ...timed, ...untimed })
    .filter(([layout]) => node.language === 'python' || (node === mit && layout in untimed))
    .map(([layout, pathOf]) => ({ ...node, layout, pathOf })),
);

test.each(rows)('$language in $layout: work wins, and a guess is marked', async (row) => {
  const { source, stub, project, code, layout, pathOf } = row;
  const zip = (text: string): Buffer => zipOf({ ...project, [source]: text });
  const [work, other, file] = [code('work'), code('other'), basename(source)];
  const second = file.replace('.', ' (1).');
  const clear: Files[] = [
    { 'a.zip': zip(stub), 'a (1).zip': zip(work) },
    { 'a.zip': zip(work), 'a (1).zip': zip(stub.replaceAll('\n', '\r\n')) },
    { 'old.zip': zip(work), 'a.zip': zip(stub) },
    { 'a.zip': zip(stub), [file]: work },
    { [file]: work, [second]: stub },
    { [file]: work, 'a.zip': zip(work) },
  ];
  const differing: Files[] = [
    { 'a.zip': zip(stub), 'a (1).zip': zip(other), 'a (2).zip': zip(work) },
    { [file]: other, [second]: work },
    { [file]: other, 'a.zip': zip(work), 'report.pdf': '' },
  ];
  const uploads = [...clear, ...differing].flatMap((files, at) =>
    Object.entries(files).map(([name, content], nth) => [pathOf(at + 1, nth + 1, name), content] as const),
  );
  const { submissions } = await folder.read(Object.fromEntries(uploads));
  const results = submissions.map(async ({ directory, doubt }) =>
    doubt === undefined ? (await readFile(join(directory, source), 'utf8')) === work : 'marked',
  );
  expect(await Promise.all(results)).toEqual([
    ...clear.map(() => true),
    ...differing.map(() => layout in timed || 'marked'),
  ]);
});

test.each(starters)('a lone file in $language becomes a project, with its helper', async (starter) => {
  const { source, stub, code, manifest, project } = starter;
  const helper = `helper${extname(source)}`;
  const { submissions } = await folder.read(
    { [basename(source)]: code('work'), [helper]: '', 'a.zip': zipOf({ ...project, [source]: stub }) },
    { single: true },
  );
  expect(submissions).toMatchObject([{ manifest }]);
  expect(await readdir(submissions[0]?.directory ?? '', { recursive: true })).toEqual(
    expect.arrayContaining([source, join(source, '..', helper), ...(await readPlumbing(starter)).keys()]),
  );
});

describe.each(starters.filter(({ language }) => language === 'python'))(
  'in $language',
  ({ stub, code, project }) => {
    const [work, other] = [code('work'), code('other')];

    test.each<[string, Files, string, boolean]>([
      ['a starter with only a name', { 'raft.py': `# By A\n${stub}`, 'mine.py': work }, 'mine.py', false],
      ['a backup', { 'raft.py': work, 'raft_old.py': other }, 'raft-lab.json', false],
      ['an experiment', { 'raft.py': work, 'trials/raft.py': other }, 'raft-lab.json', false],
      ['a further download', { 'raft.py': other, 'raft (1).py': work }, 'raft-lab.json', true],
      ['a renamed file', { 'raft.py.txt': work }, 'raft.py.txt', false],
    ])('a project with %s', async (_, files, selected, isMarked) => {
      const [found] = (await folder.read({ ...project, ...files })).submissions;
      expect([found?.selectedFile, found?.doubt !== undefined]).toEqual([`class/${selected}`, isMarked]);
    });

    test('files that are named after their students are a class', async () => {
      const { submissions } = await folder.read({ 'a.py': work, 'b.py': other, 'tool.py': '' });
      expect(submissions.map(({ id }) => id)).toEqual(['a.py', 'b.py']);
    });

    test('a missing helper, a damaged later upload and a later helper are marked', async () => {
      const zip = zipOf({ ...project, 'raft.py': other, 'log.py': '' });
      const { submissions } = await folder.read({
        'a_1_1_a.zip': zip,
        'a_1_2_raft.py': work,
        'b_2_3_b.zip': zip,
        'b_2_4_b-1.zip': 'PK',
        'c_3_5_c.zip': zip,
        'c_3_6_log.py': 'LIMIT = 1',
      });
      expect(submissions.map(({ doubt }) => doubt)).toEqual(
        ['a_1_1_a.zip', 'b_2_4_b-1.zip', 'c_3_6_log.py'].map((name) => expect.stringContaining(name)),
      );
    });
  },
);

test.each([
  ['', '{"active_version": 10}', '10', false],
  ['', '{"active_version": 2}', '2', false],
  ['', '{"active_version": 0}', '10', true],
  ['', '{', '10', true],
  ['raft-v', '', 'raft-v10', true],
  ['Attempt ', '', 'Attempt 10', true],
])('of the versions "%sN" with the settings %j, %s is graded', async (prefix, settings, chosen, isMarked) => {
  const files = ['a', 'b'].flatMap((student): [string, string][] => [
    [`${student}/user_assignment_settings.json`, settings],
    ...['1', '2', '10'].map((nth): [string, string] => [`${student}/${prefix}${nth}/raft.go`, raftGo(nth)]),
  ]);
  const [first] = (await folder.read(Object.fromEntries(files))).submissions;
  expect([first?.selectedFile, first?.doubt !== undefined]).toEqual([`a/${chosen}/raft.go`, isMarked]);
});

test.each([
  ['src/raft/raft.go', 'src/shardkv/raft.go', false],
  ['src/raft1/raft.go', 'src/shardkv1/shardgrp/raft.go', false],
  ['raft/raft.go', 'kvraft/raft/raft.go', false],
  ['src/raft1/raft.go', 'src/raft/raft.go', true],
  ['src/raft/raft.go', 'second/src/shardkv/raft.go', true],
  ['src/mine/raft.go', 'src/shardkv/raft.go', true],
])('%s is graded beside %s, and the grade is marked: %s', async (chosen, other, isMarked) => {
  const files = { [chosen]: `${raftGo()}var a int\n`, [other]: `${raftGo()}var b int\n` };
  const [found] = (await folder.read(files, { single: true })).submissions;
  expect([found?.selectedFile, found?.doubt !== undefined]).toEqual([`class/${chosen}`, isMarked]);
});
