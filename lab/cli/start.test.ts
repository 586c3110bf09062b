/** Tests how the installed commands get a supported Node.js. The old Node.js and npm are fakes. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { eventually } from '../support/testing/eventually.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'raft-lab-start-'));
  for (const file of [
    'exit-on-crash.cjs',
    'pinned-node.cjs',
    'relay.cjs',
    'start.cjs',
    'start-command.cjs',
    'start-node.cjs',
  ])
    cpSync(join(import.meta.dirname, file), join(folder, 'lab/dist/cli', file));
  writeFileSync(
    join(folder, 'old.cjs'),
    `Object.defineProperty(process.versions, 'node', { value: '20.0.0' });`,
  );
  for (const name of ['bin', 'package/bin']) mkdirSync(join(folder, name), { recursive: true });
  publishNode('echo pinned "$@"');
  writeScript('bin/npm', 'echo "$2" >> downloads && cp node.tgz "$4"');
});
afterEach(() => rmSync(folder, { recursive: true }));

function writeScript(path: string, line: string): void {
  writeFileSync(join(folder, path), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
}

function publishNode(line: string): void {
  writeScript('package/bin/node', line);
  execFileSync('tar', ['-czf', 'node.tgz', 'package'], { cwd: folder });
  const integrity = `sha512-${hash('sha512', readFileSync(join(folder, 'node.tgz')), 'base64')}`;
  const pinned = { [`${process.platform}-${process.arch}`]: { release: 'fake-node@24.0.0', integrity } };
  writeFileSync(join(folder, 'lab/dist/cli/pinned-node.json'), JSON.stringify(pinned));
}

function start(age: 'old' | 'supported', file: string, ...args: string[]) {
  const flags = age === 'old' ? ['--require', './old.cjs'] : [];
  const env = { HOME: join(folder, 'home'), PATH: `${join(folder, 'bin')}:/usr/bin:/bin` };
  const argv = [...flags, `lab/dist/cli/${file}`, ...args];
  return spawnSync(process.execPath, argv, { cwd: folder, env, encoding: 'utf8' });
}

test('an old Node downloads the pinned one once, and both commands use it', () => {
  expect(start('old', 'start.cjs', 'test').stdout).toMatch(/^pinned \S+start\.cjs test\n$/);
  expect(start('old', 'start-command.cjs', 'sh', '-c', 'node x; exit 3')).toMatchObject({
    stdout: 'pinned x\n',
    stderr: '',
    status: 3,
  });
  expect(readFileSync(join(folder, 'downloads'), 'utf8')).toBe('fake-node@24.0.0\n');
});

test('a damaged installation exits with the code for a failure of the lab', () => {
  expect(start('supported', 'start.cjs')).toMatchObject({
    status: 4,
    stderr: expect.stringContaining('main.js'),
  });
});

test('a supported Node downloads nothing', () => {
  expect(start('supported', 'start-command.cjs', 'echo', 'a b')).toMatchObject({
    stdout: 'a b\n',
    status: 0,
  });
  expect(existsSync(join(folder, 'downloads'))).toBe(false);
});

test("the download goes to the user's cache if the package's cache cannot be created", () => {
  writeFileSync(join(folder, 'lab/.cache'), '');
  const { stdout } = start('old', 'start-command.cjs', 'sh', '-c', 'command -v node');
  expect(stdout).toContain(join(folder, 'home/.cache/raft-lab'));
});

test("a failed download shows npm's error", () => {
  writeScript('bin/npm', 'echo ECONNREFUSED >&2; exit 1');
  expect(start('old', 'start.cjs')).toMatchObject({
    status: 4,
    stderr: expect.stringContaining('ECONNREFUSED'),
  });
});

test('a download with another checksum is rejected', () => {
  writeFileSync(join(folder, 'node.tgz'), 'something else');
  expect(start('old', 'start.cjs')).toMatchObject({ status: 4, stderr: expect.stringContaining('sha512-') });
});

test('a downloaded Node that does not run is not kept', () => {
  publishNode('exit 1');
  expect(start('old', 'start.cjs').status).toBe(4);
  publishNode('echo pinned');
  expect(start('old', 'start.cjs')).toMatchObject({ status: 0, stdout: 'pinned\n' });
});

test.each([
  [[], 64],
  [['no-such-command'], 127],
])('raft-lab-exec %j exits with %i', (args, status) => {
  expect(start('supported', 'start-command.cjs', ...args)).toMatchObject({
    status,
    stderr: expect.stringMatching(/^(Usage|raft-lab):/),
  });
});

test.each([
  ['raft-lab', 'start.cjs'],
  ['raft-lab-exec', 'start-command.cjs sh tool.sh'],
  ['raft-lab on an old Node', 'start.cjs', '--require ./old.cjs'],
])('%s and its tools survive a logout under nohup', async (_, command, flags = '') => {
  writeScript('tool.sh', 'echo started; while [ -e logged-in ]; do sleep 0.05; done; sleep 0.2; exit 7');
  writeFileSync(join(folder, 'logged-in'), '');
  publishNode('[ $1 = --version ] || exec sh tool.sh');
  writeFileSync(
    join(folder, 'lab/dist/cli/main.js'),
    `process.exitCode = require('node:child_process').spawnSync('sh', ['tool.sh'], { stdio: 'inherit' }).status;`,
  );
  const line = `exec nohup "$0" ${flags} lab/dist/cli/${command} >log 2>&1`;
  const env = { HOME: join(folder, 'home'), PATH: `${join(folder, 'bin')}:/usr/bin:/bin` };
  const job = spawn('sh', ['-c', line, process.execPath], { cwd: folder, env, detached: true });
  const exited = once(job, 'exit');
  await eventually(() => expect(readFileSync(join(folder, 'log'), 'utf8')).toContain('started'));
  process.kill(-Number(job.pid), 'SIGHUP');
  rmSync(join(folder, 'logged-in'));
  expect(await exited).toEqual([7, null]);
});

test('a Node that lacks a library is explained, both when it is downloaded and later', () => {
  const broken = 'echo "error while loading shared libraries: libatomic.so.1" >&2; exit 127';
  const explained = { status: 4, stderr: expect.stringMatching(/libatomic\.so\.1[^]*libatomic1/) };
  publishNode(broken);
  expect(start('old', 'start.cjs')).toMatchObject(explained);
  writeScript('lab/.cache/fake-node@24.0.0/node', broken);
  expect(start('old', 'start.cjs')).toMatchObject(explained);
});
