/** Builds submissions that need packages. The only server is one that this file starts. */
import { once } from 'node:events';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { zipSync } from 'fflate';
import { saveSandboxSettings, strictSettings } from '../../../os/sandbox/sandbox.ts';
import { makeWorkFolder } from '../../../os/work-folder.ts';
import { testWith } from '../../../support/testing/test-with.ts';
import { isMachineFault } from './job-outcome.ts';
import { prepare } from './prepare.ts';

const goMod = 'module example.com/greeting\n';
const served: Record<string, string | Uint8Array> = {
  '/example.com/greeting/@v/v1.0.0.info': '{"Version":"v1.0.0"}',
  '/example.com/greeting/@v/v1.0.0.mod': goMod,
  '/example.com/greeting/@v/v1.0.0.zip': zipSync({
    'example.com/greeting@v1.0.0/go.mod': Buffer.from(goMod),
    'example.com/greeting@v1.0.0/greeting.go': Buffer.from('package greeting\n'),
  }),
};
const registry = createServer(({ url = '' }, response) =>
  response.writeHead(url in served ? 200 : 404).end(served[url]),
);
const usual = process.env.GOPROXY;
let top: string;
let port: number;
let submissions = 0;

beforeAll(async () => {
  top = await mkdtemp(join(tmpdir(), 'raft-lab-packages-'));
  await chmod(top, 0o711);
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  ({ port } = registry.address() as AddressInfo);
  process.env.GOPROXY = `http://127.0.0.1:${port}`;
});
afterAll(async () => {
  if (usual === undefined) delete process.env.GOPROXY;
  else process.env.GOPROXY = usual;
  await registry[Symbol.asyncDispose]();
  await rm(top, { recursive: true });
});

async function built(build: string, files: Record<string, string>, buildsHaveNetwork = false) {
  const id = `s${++submissions}`;
  const folders = { source: join(top, id), copy: join(top, 'work', id), outputs: join(top, 'out') };
  await mkdir(folders.source);
  for (const [path, text] of Object.entries(files)) await writeFile(join(folders.source, path), text);
  await makeWorkFolder(dirname(folders.copy));
  await saveSandboxSettings(dirname(folders.copy), { ...strictSettings, buildsHaveNetwork });
  const submission = { id, digest: id, manifest: { name: id, build, command: 'true' } };
  const task = {
    kind: 'prepare',
    submission,
    cluster: 'process',
    log: 'build.log',
    buildSeconds: 60,
  } as const;
  return prepare(task, folders, new AbortController().signal);
}

test('a build that fails for want of the network gets no verdict, and names the flag', async () => {
  const outcome = await built('getent hosts packages.invalid', {});
  expect(isMachineFault(outcome)).toBe(true);
  expect(JSON.stringify(outcome)).toContain('--build-network');
  expect(await built('false', {})).toMatchObject({ verdict: 'fail' });
});

test('a build reaches the network only if the grader allows it', async () => {
  const build = `bash -c ': </dev/tcp/127.0.0.1/${port}'`;
  expect(await built(build, {}, true)).toMatchObject({ verdict: 'pass' });
  expect(await built(build, {})).not.toMatchObject({ verdict: 'pass' });
});

testWith('go')('the modules of a go.mod are there before the build', async () => {
  const files = {
    'go.mod': 'module node\ngo 1.27\nrequire example.com/greeting v1.0.0\n',
    'go.sum': [
      'example.com/greeting v1.0.0 h1:UJK97yaitDz6YNZ9zwfTtza9wvbg7qDgGSonWnWAa7c=\n',
      'example.com/greeting v1.0.0/go.mod h1:2eVnh/I9h5BmMh1e4pHTM4pmXJDRPJvWPIq3va/U6a4=\n',
    ].join(''),
    'main.go': 'package main\nimport _ "example.com/greeting"\n',
  };
  expect(await built('go list -deps .', files)).toMatchObject({ verdict: 'pass' });
});
