import { afterEach, describe, expect, test } from '@jest/globals';
import { describeOnLinux } from '../../support/testing/test-with.ts';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcd } from '../../adapters/etcd.ts';
import { singleNode } from '../testdata/single-node.ts';

describe('a command that cannot start', () => {
  test('is a usage error that names the cause', async () => {
    await using node = await singleNode(['./run']);
    const file = join(node.directory, 'run');
    const script = (content: string) => () => writeFile(file, content, { mode: 0o755 });
    const cases: readonly (readonly [() => Promise<unknown>, RegExp])[] = [
      [() => Promise.resolve(), /\.\/run: (?:not found|No such file)[^]*its path/],
      [() => mkdir(file), /Permission denied|a directory/],
      [() => writeFile(file, '#!/bin/sh\n'), /Permission denied[^]*execute permission/],
      [script('#!/bin/sh\r\nexit 3\r\n'), /LF line endings/],
      [script('#!/usr/bin/env sh\r\nexit 3\r\n'), /sh(?:\\r|\r)[^]*LF line endings/],
      [script('#!/usr/bin/env no-such-python\n'), /no-such-python[^]*installed interpreter/],
      [script('#!/opt/none/python\n'), /installed interpreter/],
      [script('\x7FELF\0'), /build for this system/],
      [() => rm(node.directory, { recursive: true }), /working directory: ENOENT/],
    ];
    for (const [arrange, cause] of cases) {
      await rm(file, { recursive: true, force: true });
      await arrange();
      await expect(node.cluster.start('n1')).rejects.toMatchObject({
        code: 'usage',
        message: expect.stringMatching(cause),
      });
    }
  });

  test('is not confused with a program that itself exits with 127', async () => {
    await using node = await singleNode(['./run'], { run: '#!/bin/sh\nexit 127\n' });
    await expect(node.cluster.start('n1')).rejects.toMatchObject({
      name: 'NodeStartError',
      reason: 'exited',
    });
  });
});

describeOnLinux('a mount namespace')('a failure to create the mount namespace', () => {
  const { PATH } = process.env;
  let mocks: string;
  afterEach(async () => {
    process.env.PATH = PATH;
    await rm(mocks, { recursive: true });
  });
  const mock = async (programs: Readonly<Record<string, string>>): Promise<void> => {
    process.env.PATH = mocks = await mkdtemp(join(tmpdir(), 'raft-lab-mocks-'));
    for (const [name, script] of Object.entries(programs)) {
      await writeFile(join(mocks, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
  };
  const passOn = 'while [ "${1#--}" != "$1" ]; do shift; done; exec "$@"';
  const refusal = (cause: string) => ({
    code: 'environment',
    message: expect.stringMatching(
      new RegExp(`${cause}.*--image.*apparmor_restrict_unprivileged_userns`, 's'),
    ),
  });

  test.each([
    ['uid_map', { unshare: 'echo "unshare: write failed /proc/self/uid_map" >&2; exit 1' }],
    ['mount: denied', { unshare: passOn, mount: 'echo "mount: denied" >&2; exit 32' }],
    ['SIGKILL', { unshare: 'kill -KILL $$' }],
    ['ENOENT', {}],
  ])('fails the cluster before a node starts: %s', async (cause, programs) => {
    await mock(programs);
    await expect(singleNode(['/bin/sh'], {}, { adapter: etcd })).rejects.toMatchObject(refusal(cause));
  });

  test('is not blamed on the node if it happens at the node’s start', async () => {
    await mock({ unshare: passOn, mount: '[ -z "$RAFT_TRACE" ] || { echo "No space left" >&2; exit 1; }' });
    await using node = await singleNode(['/bin/sh'], {}, { adapter: etcd });
    await expect(node.cluster.start('n1')).rejects.toMatchObject(refusal('No space left'));
  });
});
