/** Tests how `./raft-lab` and the Makefile install a checkout. The lab, npm and the pinned Node are fakes. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { isRoot } from '../../os/sandbox-user.ts';
import { eventually } from '../../support/testing/eventually.ts';

const nobody = 65_534;
const link = 'node_modules/.bin/node';
let root: string;

function write(path: string, text: string): void {
  fs.mkdirSync(dirname(join(root, path)), { recursive: true });
  fs.rmSync(join(root, path), { force: true });
  fs.writeFileSync(join(root, path), text, { mode: 0o755 });
}
const writeScript = (path: string, line: string): void => write(path, `#!/bin/sh\n${line}\n`);
const read = (path: string): string => fs.readFileSync(join(root, path), 'utf8');

function pin(version: string): void {
  const release = `fake-node@${version}`;
  write('lab/cli/pinned-node.json', JSON.stringify({ [`${process.platform}-${process.arch}`]: { release } }));
  writeScript(`node_modules/.node/${release}/node`, `exec '${process.execPath}' "$@"`);
}

const options = () => ({ cwd: root, env: { PATH: `${root}/bin:/usr/bin:/bin`, HOME: root } });
const launch = (user = {}) => spawnSync('./raft-lab', { ...options(), ...user, encoding: 'utf8' });
const hasRun = { status: 0, stdout: 'it runs\n' };

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'raft-lab-launcher-'));
  const files = 'raft-lab Makefile bench/targets.mk tools/install-* tools/*.cjs lab/cli/*.cjs';
  execFileSync('sh', ['-c', `tar -c ${files} | tar -x -C "$0"`, root], {
    cwd: join(import.meta.dirname, '../../..'),
  });
  for (const manifest of ['package.json', 'package-lock.json']) write(manifest, '{}');
  write('lab/cli/main.ts', 'console.log("it runs")');
  writeScript('bin/npm', 'echo install >> installs');
  fs.symlinkSync(process.execPath, join(root, 'bin/node'));
  pin(process.versions.node);
});
afterEach(() => {
  fs.chmodSync(root, 0o700);
  fs.rmSync(root, { recursive: true });
});

test('installs again when the lock file has other content, and not when it has another time', () => {
  expect(launch()).toMatchObject(hasRun);
  fs.utimesSync(join(root, 'node_modules/.installed-runtime'), 1, 1);
  expect(launch()).toMatchObject(hasRun);
  execFileSync('make', ['node_modules/.installed-runtime'], options());
  expect(read('installs')).toBe('install\n');
  write('package-lock.json', '{ "version": "2" }');
  fs.utimesSync(join(root, 'package-lock.json'), 0, 0);
  expect(launch()).toMatchObject(hasRun);
  expect(read('installs')).toBe('install\ninstall\n');
});

test('a checkout that the user cannot write to runs if its install is up to date, and otherwise says so', () => {
  launch();
  writeScript(link, '[ "$1" = --version ] && echo v26.0.0 || echo it runs');
  execFileSync('chmod', ['-R', 'a+rX', root]);
  fs.chmodSync(root, 0o555);
  const user = isRoot() ? { uid: nobody, gid: nobody } : {};
  expect(launch(user)).toMatchObject(hasRun);
  fs.writeFileSync(join(root, 'package-lock.json'), '{ "version": "2" }');
  expect(launch(user)).toMatchObject({ status: 4, stderr: expect.stringContaining('make install') });
});

test.each([
  ['26.0.0', true],
  [process.versions.node, true],
  ['26.100.0', false],
  ['24.0.0', false],
])("with Node %s pinned, the system's is used: %s", (version, isUsed) => {
  pin(version);
  expect(launch()).toMatchObject(hasRun);
  expect(fs.readlinkSync(join(root, link)) === process.execPath).toBe(isUsed);
});

test.each(['exit 127', 'echo v24.0.0'])(
  "falls back to the system's Node if the linked one does %s",
  (line) => {
    launch();
    writeScript(link, line);
    expect(launch()).toMatchObject(hasRun);
  },
);

test("links the pinned Node if the system's has been downgraded, and explains a missing library", () => {
  launch();
  write('old.cjs', `Object.defineProperty(process.versions, 'node', { value: '20.0.0' });`);
  const old = `[ "$1" = --version ] && echo v20.0.0 || exec '${process.execPath}' --require ./old.cjs "$@"`;
  for (const path of ['bin/node', link]) writeScript(path, old);
  expect(launch()).toMatchObject(hasRun);
  writeScript(
    `node_modules/.node/fake-node@${process.versions.node}/node`,
    'echo libatomic.so.1 >&2; exit 1',
  );
  expect(launch()).toMatchObject({ status: 4, stderr: expect.stringContaining('libatomic1') });
});

test('an install that fails exits with the code for a failure of the lab, and is repeated', () => {
  writeScript('bin/npm', 'echo ECONNREFUSED; false');
  const failed = { status: 4, stderr: expect.stringContaining('ECONNREFUSED') };
  expect([launch(), launch()]).toMatchObject([failed, failed]);
});

test('an install under nohup survives a logout', async () => {
  write('logged-in', '');
  const untilLogout = 'echo install > installs; while [ -e logged-in ]; do sleep 0.05; done';
  write('bin/npm', `#!/usr/bin/env node\nrequire('node:child_process').execSync('${untilLogout}');`);
  const job = spawn('nohup', ['./raft-lab'], { ...options(), detached: true, stdio: 'ignore' });
  const exited = once(job, 'exit');
  await eventually(() => read('installs'));
  process.kill(-Number(job.pid), 'SIGHUP');
  fs.rmSync(join(root, 'logged-in'));
  expect(await exited).toEqual([0, null]);
});

test('waits for a running install', async () => {
  write('.installing', `${process.pid}\n`);
  const launcher = spawn('./raft-lab', options());
  const exited = once(launcher, 'exit');
  await once(launcher.stderr, 'data');
  expect(fs.existsSync(join(root, 'installs'))).toBe(false);
  fs.rmSync(join(root, '.installing'));
  expect(await exited).toEqual([0, null]);
});
