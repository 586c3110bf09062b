/** Tests how the lab finds the node in a folder, and where and how it builds that node. */
import { execSync } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { describeNode, type NodeOptions, type NodeSpec } from '../cluster/node-spec.ts';
import { messageOf } from '../support/lab-error.ts';
import { labRoot } from '../support/lab-root.ts';
import { buildNode } from './build-node.ts';
import { buildProject } from '../hosts/project/build-project.ts';
import { findNode } from './find-node.ts';
import { isPackage, standInFor } from '../hosts/project/own-folders.ts';

let folder: string;
beforeEach(async () => {
  folder = await realpath(await mkdtemp(join(tmpdir(), 'raft-lab-verify-')));
});
afterEach(async () => {
  await chmod(folder, 0o755);
  for (const path of [folder, await standInFor(folder, 'build')])
    await rm(path, { recursive: true, force: true });
});

const mit = 'package raft\nimport "6.5840/labrpc"\n';
const tinyKv = 'package raft\nimport pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"\n';
const manifest = (fields: object): string => JSON.stringify({ name: 'mine', ...fields });

async function find(files: Readonly<Record<string, string>>, flags: NodeOptions = {}) {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  return findNode({ folder, cluster: 'process', ...flags });
}

test.each([
  ['.', { 'raft.go': mit }],
  ['src/raft', { 'src/raft/raft.go': mit, 'src/kvraft/server.go': mit }],
  ['src/raft1', { 'src/raft/raft.go': mit, 'src/raft1/raft.go': mit }],
  ['repo/src/raft1', { 'repo/src/raft1/raft.go': mit, 'old/raft.go': mit, 'node_modules/a/raft.go': mit }],
  ['raft', { 'raft/raft.go': tinyKv }],
  ['src/raft', { Dockerfile: '', 'src/raft/raft.go': mit }],
  ['mine', { 'raft-lab.json': manifest({ course: 'mine' }), 'raft.go': mit }],
])('finds the raft.go in %s', async (course, files) => {
  expect((await find(files)).program).toMatchObject({ kind: 'course', folder: join(folder, course) });
});

test('starts the command of a manifest in its folder, and gives it an image in containers', async () => {
  const files = { 'a/raft-lab.json': manifest({ command: 'python3 node.py', dockerfile: 'Dockerfile' }) };
  const node = { kind: 'command', argv: ['python3', 'node.py'], directory: join(folder, 'a') };
  const spec = await find(files);
  expect(await buildNode(spec)).toMatchObject({ kind: 'process', program: node });
  if (spec.program.kind !== 'project') throw new Error('expected a project');
  const options = { logLine: () => undefined, signal: new AbortController().signal, out: undefined };
  expect(await buildProject(spec.program, 'docker', options)).toEqual({ ...node, image: 'python:3.15-slim' });
});

test.each([
  ['.', { Dockerfile: '', 'test/Dockerfile': '' }],
  ['repo', { 'repo/Dockerfile': '', '.devcontainer/Dockerfile': '' }],
])('the Dockerfile in %s is a node', async (place, files) => {
  const spec = await find(files);
  const project = { kind: 'project', folder: join(folder, place), manifest: { dockerfile: 'Dockerfile' } };
  expect(spec.program).toMatchObject(project);
  expect(describeNode(spec)).toBe(`${basename(project.folder)} (${project.folder}/Dockerfile)`);
});

test("a manifest needs no name, and wins over a folder's Dockerfile", async () => {
  const spec = await find({ Dockerfile: '', 'mine/raft-lab.json': '{ "command": "./node" }' });
  expect(describeNode(spec)).toBe(`mine (${folder}/mine/raft-lab.json)`);
});

test('--cmd replaces the search, and starts in the folder', async () => {
  const { program } = await find({ 'raft.go': mit }, { cmd: './mine' });
  expect(program).toEqual({ kind: 'command', argv: ['./mine'], directory: folder });
});

test('a folder without a node means the reference node only if the user did not name it', async () => {
  await expect(findNode({ folder })).rejects.toMatchObject({ code: 'usage' });
  expect((await findNode({})).program).toEqual({ kind: 'reference' });
});

test.each([
  ['no node', { 'raft.go': 'package raft\n' }, {}, /raft-lab\.json[^]*raft\.go/],
  ['two nodes', { 'a/raft.go': mit, 'b/raft.go': mit }, {}, /\/a\n.*\/b$/],
  ['an invalid manifest', { 'raft-lab.json': manifest({}) }, {}, /raft-lab\.json/],
  ['a second node in a flag', { 'raft.go': mit }, { mutant: 'early-ack' }, /--mutant/],
  ['an adapter for a raft.go', { 'raft.go': mit }, { adapter: 'etcd' }, /--adapter/],
])('rejects a folder with %s', async (_name, files, flags, names) => {
  await expect(find(files, flags)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(names),
  });
});

test('finds an example of the lab only if it is named', async () => {
  const example = join(labRoot, 'examples/python');
  expect((await findNode({ folder: example })).program).toMatchObject({ folder: example });
  // A developer may have created a node in the checkout.
  expect(await findNode({ folder: labRoot }).then(describeNode, messageOf)).not.toContain('examples/');
});

async function builtIn(spec: NodeSpec, out?: string): Promise<string> {
  const { program } = await buildNode(spec, { out });
  return program.kind === 'command' ? program.directory : '';
}

test('builds a read-only folder in a copy, and a writable one in place', async () => {
  const spec = await find({ 'raft-lab.json': manifest({ build: 'echo built > node', command: './node' }) });
  await chmod(folder, 0o555);
  expect(await readFile(join(await builtIn(spec), 'node'), 'utf8')).toBe('built\n');
  expect(await readdir(folder)).toEqual(['raft-lab.json']);
  await chmod(folder, 0o755);
  expect(await builtIn(spec)).toBe(folder);
  expect(await readdir(folder)).toContain('node');
});

test("the copy of a project lacks only the lab's own output", async () => {
  const own = ['store/log.go', 'store/api/handler.go', '.git/HEAD', 'reports/design.md'];
  const labs = ['store/20260101T000000-cmd/plan.json', 'store/rules/rules.json', 'reports/junit.xml'];
  const spec = await find({
    ...Object.fromEntries([...own, ...labs].map((path) => [path, ''])),
    'raft-lab.json': manifest({ build: 'true', command: './node' }),
  });
  await chmod(folder, 0o555);
  const copied = await readdir(await builtIn(spec, join(folder, 'reports')), { recursive: true });
  expect([...own, ...labs].filter((path) => copied.includes(path))).toEqual(own);
});

test.each([
  [['store/log.go'], true],
  [['store/wal/segment.rs'], true],
  [['store/rules/rules.json', 'store/grades/work/ada/raft.go'], false],
  [['store/log.go', 'store/drill-mistakes/api.rerun'], false],
])('a folder with %j is a package, which gets no output: %s', async (paths, expected) => {
  await find({
    ...Object.fromEntries(paths.map((path) => [path, ''])),
    'raft-lab.json': manifest({ command: './node' }),
  });
  expect(await isPackage(join(folder, 'store'))).toBe(expected);
});

test("a build has the limits and the environment of the user's shell, and may leave a daemon", async () => {
  const report = 'ulimit -d; ulimit -f; ulimit -t; echo "$NODE_OPTIONS"';
  const build = `(${report}) > seen; (sleep 1; touch daemon) &`;
  await builtIn(await find({ 'raft-lab.json': manifest({ build, command: './node' }) }));
  expect(await readFile(join(folder, 'seen'), 'utf8')).toBe(execSync(report, { encoding: 'utf8' }));
  while (!(await readdir(folder)).includes('daemon')) await sleep(50);
});

test('a failed build is a usage error with the output of the build', async () => {
  const found = await find({
    'raft-lab.json': manifest({ build: 'echo main.c:$((6*7)); false', command: './node' }),
  });
  await expect(buildNode(found)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('main.c:42'),
  });
});
