/** The autograder and a starter's workflow install the versions that the starters require, and no others. */
import { spawnSync } from 'node:child_process';
import { mkdir, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { unzipSync } from 'fflate';
import { toolchains } from '../../hosts/project/toolchains.ts';
import { packAutograder } from './autograder.ts';
import { workflowFile, writeStarter } from './starter.ts';

const { java, python, rust, typescript } = toolchains;

test("a starter's workflow installs the required versions", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-workflow-'));
  await writeStarter('python', folder.path, {});
  const workflow = await readFile(join(folder.path, workflowFile), 'utf8');
  expect(workflow).toContain(`java-version: '${java.required}'`);
  expect(workflow).toContain(`python-version: '${python.required}'`);
  expect(workflow).toContain(`node-version: '${typescript.required}'`);
  expect(workflow).toContain(`rustup default ${rust.required}`);
});

const archive = unzipSync(await packAutograder({ step: '1.1', languages: 'java' }));

test.each([
  ['has the package', `echo 'javac ${java.required}.0.1' >version`, true],
  ['lacks the package', 'exit 100', false],
  ['keeps its older JDK on the PATH', 'true', false],
])('setup.sh on a system with JDK 17 that %s', async (_, install, succeeds) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-setup-'));
  const at = (path: string): string => join(folder.path, path);
  const stubs = {
    'apt-get': `case "$*" in *openjdk-${java.required}-*) ${install} ;; esac`,
    dpkg: 'echo amd64',
    javac: 'cat version',
    npm: 'true',
  };
  await mkdir(at('raft-lab'));
  await writeFile(at('version'), 'javac 17.0.12\n');
  await writeFile(at('setup.sh'), archive['setup.sh'] ?? '');
  await writeFile(at('environment.sh'), `export PATH="${folder.path}:$PATH"\n`);
  for (const [name, body] of Object.entries(stubs))
    await writeFile(at(name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const { status, stderr } = spawnSync('bash', [at('setup.sh'), folder.path], { encoding: 'utf8' });
  expect(status === 0).toBe(succeeds);
  expect(stderr.includes(`JDK ${java.required}`)).toBe(!succeeds);
});
