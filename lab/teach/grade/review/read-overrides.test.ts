import { readFile, symlink, writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { testOnLinux } from '../../../support/testing/test-with.ts';
import { gather } from '../merge/gather.ts';
import { merge } from '../merge/merge.ts';
import { overridesTemplate } from '../outputs/describe-review.ts';
import { readClass } from '../submission/find-submissions.ts';
import { classFolder, raftGo } from '../submission/testdata/class-folder.ts';
import { courseGrade, digest, rubric, student, unreadable } from '../testdata/course-class.ts';
import { readOverrides, scoresOfRubric } from './read-overrides.ts';

const folder = classFolder();
const text = `submissions:
  007:
    digest: ${digest}
    items:
      3d/installs:
        points: 2.5
        comment: Très bien.
`;
const decision = { digest, items: { '3d/installs': { points: 2.5, comment: 'Très bien.' } } };

async function written(content: string | Buffer): Promise<string> {
  await writeFile(folder.path('../overrides.yaml'), content);
  return folder.path('../overrides.yaml');
}

const scoresOf = scoresOfRubric(rubric);

async function read(content: string | Buffer, id = '007') {
  const graded = { scoresOf, submissions: [{ ...student, id }], out: folder.path('../grades') };
  return (await readOverrides(await written(content), graded)).get(id);
}

test.each<[string, string | Buffer]>([
  ['an id and a digest that look like numbers', text],
  ['a byte-order mark and CRLF', `\uFEFF${text.replaceAll('\n', '\r\n')}`],
  ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['JSON', JSON.stringify({ submissions: { '007': decision } })],
])('reads %s', async (_, content) => {
  expect(await read(content)).toEqual(decision);
});

test('finds an id with decomposed accents', async () => {
  expect(await read(text.replace('007', 'zoé'), 'zoé'.normalize('NFD'))).toEqual(decision);
});

test.each([
  ['007', '7', /:2: .* 007\?/],
  [digest, '', new RegExp(`:3: .*${digest}`)],
  ['3d/installs', '3d/instals', /:5: .* 3d\/installs\?/],
  ['3d/installs', 'installs', /:5: .* 3d\/installs\?/],
  ['2.5', '7', /:6: .*0 to 6/],
  ['2.5', '-1', /:6: .*0 to 6/],
  ['2.5', '2,5', /:6: .*2\.5/],
  ['2.5', '', /:6: .*points/],
  ['Très bien.', '', /:7: .*comment/],
  ['comment: Très bien.', '', /:5: .*comment/],
  ['    items:', '    review: false\n    items:', /:4: .*comment/],
])('reports the line if %j is %j', async (from, to, message) => {
  await expect(read(text.replace(from, to))).rejects.toThrow(message);
});

test("the class page's template is valid only with a comment", async () => {
  const template = overridesTemplate([courseGrade(unreadable)]);
  await expect(read(template)).rejects.toThrow(/:4: /);
  expect(await read(template.replace('""', 'Read it.'))).toEqual({ digest, review: 'Read it.', items: {} });
});

test('a share accepts the ids of other shares, but no file from any submission', async () => {
  await folder.write({ '007/raft.go': raftGo(), '007/overrides.yaml': text, '008/raft.go': raftGo() });
  const out = folder.path('../grades');
  const graded = { ...(await readClass(folder.path(), { out, share: { number: 2, of: 2 } })), scoresOf, out };
  expect([...(await readOverrides(await written(text), graded))]).toEqual([['008', undefined]]);
  await symlink(folder.path('007/overrides.yaml'), folder.path('../link.yaml'));
  for (const file of ['007/overrides.yaml', '../link.yaml'])
    await expect(readOverrides(folder.path(file), graded)).rejects.toThrow(folder.path('007'));
});

testOnLinux('grading')('merging keeps the latest decision, even if that is a withdrawal', async () => {
  process.env.XDG_STATE_HOME = folder.path('../state');
  const quiet = (): void => undefined;
  const submissions = [{ ...student, manifest: { problem: 'no node' } }];
  await gather({ rubric, cluster: 'process', submissions }, [], folder.path('plain'), quiet);
  const score = async (from: string, to: string, file?: string) =>
    (await merge([folder.path(from)], folder.path(to), quiet, file))[0]?.earned;

  const file = await written(text);
  expect(await score('plain', 'share', file)).toBe(2.5);
  expect(await readFile(file, 'utf8')).toBe(text);
  expect(await score('plain', 'share')).toBe(2.5);
  expect(await score('share', 'all')).toBe(2.5);
  expect(await score('share', 'all', await written('submissions:\n'))).toBe(0);
  expect(await score('share', 'all')).toBe(0);
});
