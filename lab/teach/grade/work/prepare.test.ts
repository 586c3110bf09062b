/** A build that fails because of the machine costs no points. */
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { saveSandboxSettings, strictSettings } from '../../../os/sandbox/sandbox.ts';
import { ensureHome, whyEngineFailed } from './build-environment.ts';
import { prepare } from './prepare.ts';

let folder: string;
beforeEach(async () => (folder = await mkdtemp(join(tmpdir(), 'raft-lab-prepare-'))));
afterEach(() => rm(folder, { recursive: true, force: true }));

async function prepared(how: { readonly command?: string; readonly build?: string }, buildSeconds = 60) {
  const folders = { source: join(folder, 'ada'), copy: join(folder, 'work/ada'), outputs: folder };
  // When grading as root, the submission's dedicated user needs access to its copy.
  await chmod(folder, 0o711);
  await mkdir(folders.source);
  // These tests also run on systems without the sandbox.
  await saveSandboxSettings(join(folder, 'work'), { ...strictSettings, isConfined: false });
  await writeFile(join(folders.source, 'own-node'), '');
  const submission = { id: 'ada', digest: '', manifest: { name: 'Ada', command: './own-node', ...how } };
  const task = { kind: 'prepare', log: 'build.log', submission, cluster: 'process', buildSeconds } as const;
  return prepare(task, folders, new AbortController().signal);
}

const ofLab = { verdict: 'undecided', cause: 'lab' };

test.each([
  [{ build: 'no-such-compiler node.c' }, ofLab],
  [{ command: 'no-such-interpreter node.py' }, ofLab],
  [{ build: './no-such-script' }, { verdict: 'fail' }],
  [{ command: 'own-node' }, { verdict: 'fail' }],
])('a missing program in %j', async (how, expected) => {
  expect(await prepared(how)).toMatchObject(expected);
});

test("the lab's own node is prepared without a sandbox", async () => {
  const folders = { source: join(folder, 'ada'), copy: join(folder, 'work/ada'), outputs: folder };
  await mkdir(folders.source);
  const submission = { id: 'ada', digest: '', manifest: { name: 'Ada', reference: true } } as const;
  const task = {
    kind: 'prepare',
    log: 'build.log',
    submission,
    cluster: 'process',
    buildSeconds: 60,
  } as const;
  // Under root, the closed folder would keep a sandbox from starting.
  expect(await prepare(task, folders, new AbortController().signal)).toMatchObject({ verdict: 'pass' });
});

test('a build that times out while the lab is starved of CPU is inconclusive', async () => {
  const starving = setInterval(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150), 200);
  try {
    expect(await prepared({ build: 'sleep 60' }, 0.4)).toMatchObject(ofLab);
  } finally {
    clearInterval(starving);
  }
});

test.each([
  ['Get "https://registry.example/v2/": dial tcp: lookup registry.example: no such host', true],
  ['socket hang up', true],
  ['Get "https://registry.example/v2/": Forbidden', true],
  ['pull access denied for my-base, repository does not exist', true],
  ['manifest for debian:nonsense not found', false],
  ["The command '/bin/sh -c echo no such host; false' returned a non-zero code: 1", false],
])('decides whether the machine is at fault for the image build error %s', (problem, isOfMachine) => {
  expect(whyEngineFailed({ problem, output: '' }) !== undefined).toBe(isOfMachine);
});

test('builds get a home folder if the grader has none', async () => {
  const environments: NodeJS.ProcessEnv[] = [{}, { HOME: join(folder, 'missing') }, { HOME: folder }];
  for (const environment of environments) await ensureHome(environment);
  const privateHome: unknown = expect.stringContaining('raft-lab-home-');
  expect(environments.map(({ HOME }) => HOME)).toEqual([privateHome, privateHome, folder]);
});
