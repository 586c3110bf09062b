import { chmod, mkdir, mkdtemp, readFile, readlink, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { createBundleStore, type BundleStore } from './bundles.ts';
import { connectionOptions } from './redis.ts';
import { password, RedisServer } from './testdata/redis-server.ts';
import { describeWithRedis } from './testdata/with-redis.ts';

const signal = new AbortController().signal;

describeWithRedis('a bundle', () => {
  let server: RedisServer;
  let redis: Redis;
  let bundles: BundleStore;
  let directory: string;
  beforeAll(async () => {
    server = await RedisServer.start();
    redis = new Redis(await connectionOptions(server.url, signal, { RAFT_LAB_REDIS_PASSWORD: password }));
    bundles = createBundleStore(redis, signal, () => undefined);
    directory = await mkdtemp(join(tmpdir(), 'raft-lab-bundles-'));
    const from = join(directory, 'from');
    await mkdir(join(from, 'inner/.git'), { recursive: true });
    await writeFile(join(from, 'inner/.git/config'), 'left');
    await writeFile(join(from, 'inner/node'), 'text');
    await chmod(join(from, 'inner/node'), 0o755);
    await symlink('/usr/bin/env', join(from, 'absolute'));
  });
  afterAll(async () => {
    redis.disconnect();
    await server[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
  });

  test('transfers a folder with its links and executables, except for the excluded names', async () => {
    const name = await bundles.upload(join(directory, 'from'), ['.git']);
    const to = join(directory, 'to');
    expect(await bundles.download(name, to)).toBe(true);
    expect(await readFile(join(to, 'inner/node'), 'utf8')).toBe('text');
    expect((await stat(join(to, 'inner/node'))).mode & 0o111).not.toBe(0);
    expect(await readlink(join(to, 'absolute'))).toBe('/usr/bin/env');
    await expect(stat(join(to, 'inner/.git'))).rejects.toThrow('ENOENT');
  });

  test('is unavailable after it is deleted', async () => {
    const name = await bundles.upload(join(directory, 'from'));
    expect(await bundles.refresh(name)).toBe(true);
    await bundles.remove(name);
    expect(await bundles.refresh(name)).toBe(false);
    expect(await bundles.download(name, join(directory, 'none'))).toBe(false);
  });

  test('of a missing folder fails with the error from tar', async () => {
    await expect(bundles.upload(join(directory, 'nowhere'))).rejects.toThrow(
      /cannot pack .*nowhere: tar: .*(?:No such file|could not chdir)/,
    );
  });
});
