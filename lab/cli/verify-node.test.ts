/** Tests how `raft-lab verify` finds the node in a folder, and where it builds that node. */
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { NodeChoice } from '../cluster/choose-cluster.ts';
import { messageOf } from '../support/lab-error.ts';
import { labRoot } from './lab-root.ts';
import { buildNode } from './verify-build.ts';
import { standInFor } from './verify-folders.ts';
import { findNode } from './verify-node.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-verify-'));
});
afterEach(async () => {
  await chmod(folder, 0o755);
  for (const path of [folder, await standInFor(folder, 'build')])
    await rm(path, { recursive: true, force: true });
});

const mit = 'package raft\nimport "6.5840/labrpc"\n';
const tinyKv = 'package raft\nimport pb "github.com/pingcap-incubator/tinykv/proto/pkg/eraftpb"\n';
const manifest = (fields: object): string => JSON.stringify({ name: 'mine', ...fields });

async function find(files: Readonly<Record<string, string>>, flags: Partial<NodeChoice> = {}) {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  return findNode(folder, { cluster: 'process', ...flags });
}

test.each([
  ['.', { 'raft.go': mit }],
  ['src/raft', { 'src/raft/raft.go': mit, 'src/kvraft/server.go': mit }],
  ['src/raft1', { 'src/raft/raft.go': mit, 'src/raft1/raft.go': mit }],
  ['repo/src/raft1', { 'repo/src/raft1/raft.go': mit, 'old/raft.go': mit, 'node_modules/a/raft.go': mit }],
  ['raft', { 'raft/raft.go': tinyKv }],
  ['mine', { 'raft-lab.json': manifest({ course: 'mine' }), 'raft.go': mit }],
])('finds the raft.go in %s', async (course, files) => {
  expect((await find(files)).choice.course).toBe(join(folder, course));
});

test('starts the command of a manifest in its folder, and gives it an image in containers', async () => {
  const files = { 'a/raft-lab.json': manifest({ command: 'python3 node.py', dockerfile: 'Dockerfile' }) };
  const node = { cmd: 'python3 node.py', directory: join(folder, 'a') };
  expect((await find(files)).choice).toMatchObject({ ...node, cluster: 'process', image: undefined });
  expect((await find(files, { cluster: 'docker' })).choice).toMatchObject({
    ...node,
    image: 'python:3.12-slim',
  });
});

test('--cmd replaces the search, and starts in the folder', async () => {
  expect((await find({ 'raft.go': mit }, { cmd: './mine' })).choice).toMatchObject({
    cmd: './mine',
    directory: folder,
    course: undefined,
  });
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
  const flags = { cluster: 'process' } as const;
  const example = join(labRoot, 'examples/python');
  expect((await findNode(example, flags)).choice.directory).toBe(example);
  // A developer may have created a node in the checkout.
  const found = await findNode(labRoot, flags).then(({ description }) => description, messageOf);
  expect(found).not.toContain('examples/');
});

const { signal } = new AbortController();

test('builds a read-only folder in a copy, and a writable one in place', async () => {
  const found = await find({ 'raft-lab.json': manifest({ build: 'echo built > node', command: './node' }) });
  await chmod(folder, 0o555);
  const { directory = '' } = await buildNode(found, signal);
  expect(await readFile(join(directory, 'node'), 'utf8')).toBe('built\n');
  expect(await readdir(folder)).toEqual(['raft-lab.json']);
  await chmod(folder, 0o755);
  expect(await buildNode(found, signal)).toMatchObject({ directory: folder });
  expect(await readdir(folder)).toContain('node');
});

test('a failed build is a usage error with the output of the build', async () => {
  const found = await find({
    'raft-lab.json': manifest({ build: 'echo main.c:$((6*7)); false', command: './node' }),
  });
  await expect(buildNode(found, signal)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('main.c:42'),
  });
});
