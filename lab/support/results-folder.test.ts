import { cp, mkdir, mkdtempDisposable, readdir, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { expect, test } from '@jest/globals';
import { entriesUnder } from './entries-under.ts';
import { removeLabFiles } from './lab-files.ts';
import { obstacleIn, removeLatest, removeOldPasses } from './results-folder.ts';

const run = '20270101T120000-cmd';
const record = '{\n  "version": 1,\n  "cluster": "process"\n}\n';
const [pass, fail] = ['## PASS: a node\n', '## FAIL: a node\n'];

async function folderWith(files: Readonly<Record<string, string>>) {
  const folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-results-'));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder.path, path)), { recursive: true });
    await writeFile(join(folder.path, path), text);
  }
  return folder;
}

async function filesIn(folder: string): Promise<string[]> {
  return (await entriesUnder(folder))
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .toSorted();
}

test.each([
  ['summary.md', '# Our summary\n'],
  ['junit.xml', '<?xml version="1.0"?>\n<testsuites name="jest tests">'],
  ['steps.json', '{"deploy":{"first":"build"}}'],
  ['latest', 'v1.2.3\n'],
  ['search', '#!/bin/sh\n'],
  ['api/api.json', '{"openapi": "3.1.0"}'],
  ['conformance/one-vote.json', '{"cases": []}'],
  ['scenarios/election-late-vote/failed.scenario', 'nodes 3\n'],
])("a user's %s is an obstacle", async (path, text) => {
  await using out = await folderWith({ [path]: text });
  expect(await obstacleIn(out.path)).toBe(join(out.path, path));
});

test("Jepsen's link to its latest run is an obstacle", async () => {
  await using out = await folderWith({});
  await symlink('etcd/20270101T120000.000Z', join(out.path, 'latest'));
  expect(await obstacleIn(out.path)).toBe(join(out.path, 'latest'));
});

test("the lab's files, and a user's under other names, are no obstacle", async () => {
  await using out = await folderWith({
    'summary.md': pass,
    'junit.xml': '',
    latest: run,
    'scenarios/mine.scenario': 'nodes 3\n',
    'rules-of-thumb.md': 'Be brief.\n',
    'docs/summary.md': '# Our summary\n',
  });
  expect(await obstacleIn(out.path)).toBeUndefined();
});

test("a removal spares a user's files, and follows no link", async () => {
  await using out = await folderWith({
    'seed-1/node.json': record,
    'seed-1/failed.scenario': 'nodes 3\n',
    'seed-1/nodes/n1.log': 'started\n',
    'seed-1/nodes/annotated.log': 'started\n',
    'seed-1/summary.md': '# What I found\n',
    'kept/summary.md': fail,
  });
  await symlink('../kept', join(out.path, 'seed-1/link'));
  await removeLabFiles(join(out.path, 'seed-1'));
  expect(await filesIn(out.path)).toEqual([
    'kept/summary.md',
    'seed-1/link',
    'seed-1/nodes/annotated.log',
    'seed-1/summary.md',
  ]);
});

test('old passes are removed, and failures, dated folders and inputs stay', async () => {
  const stay = {
    'conformance/summary.md': fail,
    'conformance/rules.json': '{\n  "exitCode": 1\n}',
    'crash-points/summary.md': pass,
    [`${run}/summary.md`]: pass,
  };
  await using out = await folderWith({
    ...stay,
    'summary.md': pass,
    'api/summary.md': pass,
    'api/api.json': '{\n  "exitCode": 0\n}',
    'earlier-steps/conformance/summary.md': pass,
  });
  await symlink(run, join(out.path, 'latest'));
  await removeOldPasses(out.path, (path) => path.endsWith('crash-points'));
  expect(await filesIn(out.path)).toEqual(Object.keys(stay).toSorted());
});

test.each([true, false])(
  'a run that a copy has put into latest is kept once: original %s',
  async (hasOriginal) => {
    await using out = await folderWith({ 'latest/results.json': `{\n  "version": 1,\n  "run": "${run}"\n}` });
    if (hasOriginal) await cp(join(out.path, 'latest'), join(out.path, run), { recursive: true });
    await removeLatest(out.path);
    expect(await readdir(out.path, { recursive: true })).toEqual([run, `${run}/results.json`]);
  },
);

test.each([
  ['a failure', { '.exit-code.json': '{"exitCode":1}' }, ['.exit-code.json', 'summary.md']],
  ['an undecided call', { '.exit-code.json': '{"exitCode":3}' }, ['.exit-code.json', 'summary.md']],
  ['a pass', { '.exit-code.json': '{"exitCode":0}' }, []],
  ['expected failures', { 'rules.json': '{"exitCode":1,"expectedFailures":{"exitCode":0}}' }, []],
  ['a truncated record', { '.exit-code.json': '{"exitCode":1' }, []],
  ["only a user's file", { 'results.json': '{"exitCode":1}' }, ['results.json']],
])('the recorded exit code decides whether reports stay, and not their text: %s', async (_, files, left) => {
  await using out = await folderWith({ ...files, 'summary.md': fail });
  await removeOldPasses(out.path);
  expect(await filesIn(out.path)).toEqual(left);
});
