import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Queue } from 'bullmq';
import { Redis } from 'ioredis';
import { eventually } from '../../../support/testing/eventually.ts';
import { labVersion } from '../../../support/lab-version.ts';
import { noDisks, submission } from '../testdata/small-class.ts';
import { queueName, workersKey } from './queued-task.ts';
import { createQueuePool } from './queue-pool.ts';
import { connectionOptions } from './redis.ts';
import { password, RedisServer } from './testdata/redis-server.ts';
import { describeWithRedis } from './testdata/with-redis.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'raft-lab-queue-pool-'));
  process.env.RAFT_LAB_REDIS_PASSWORD = password;
});
afterEach(async () => {
  delete process.env.RAFT_LAB_REDIS_PASSWORD;
  await rm(folder, { recursive: true });
});

describeWithRedis('a queue', () => {
  test.each([
    ['no worker has connected yet', [], undefined],
    ['one of two workers supports them', [noDisks, undefined], undefined],
    ['no worker supports them', [noDisks, noDisks], noDisks],
  ])('reports whether disk faults are unavailable if %s', async (_, skips, expected) => {
    await using server = await RedisServer.start();
    const { signal } = new AbortController();
    await using cleanup = new AsyncDisposableStack();
    const redis = cleanup.adopt(new Redis(await connectionOptions(server.url, signal)), (client) =>
      client.disconnect(),
    );
    for (const [at, skip] of skips.entries())
      await redis.set(
        `${workersKey}w${at}`,
        JSON.stringify({ name: `w${at}`, noDiskFaults: { process: skip } }),
      );
    const pool = cleanup.use(await createQueuePool(server.url, signal, () => undefined));
    expect(await pool.whyNoDiskFaults('process')).toEqual(expected);
  });

  test('ignores workers that run other code, and names them', async () => {
    await using server = await RedisServer.start();
    const { signal } = new AbortController();
    await using cleanup = new AsyncDisposableStack();
    const redis = cleanup.adopt(new Redis(await connectionOptions(server.url, signal)), (client) =>
      client.disconnect(),
    );
    const queues = { same: queueName, released: 'raft-lab-0.1.0', edited: `raft-lab-${labVersion()}-0a1b2c` };
    for (const [name, queue] of Object.entries(queues))
      await redis.set(`${queue}:worker:${name}:7`, JSON.stringify({ name }));
    const printed: string[] = [];
    const pool = cleanup.use(await createQueuePool(server.url, signal, (line) => printed.push(line)));
    expect(pool.workers()).toEqual([{ name: 'same' }]);
    expect(printed.map((line) => /\w+:7/.exec(line)?.[0]).sort()).toEqual(['edited:7', 'released:7']);
  });

  test('retries a submission that Redis rejected while it was out of memory', async () => {
    await using server = await RedisServer.start();
    const connection = await connectionOptions(server.url, new AbortController().signal);
    await using cleanup = new AsyncDisposableStack();
    const redis = cleanup.adopt(new Redis(connection), (client) => client.disconnect());
    const queue = cleanup.adopt(new Queue(queueName, { connection }), (opened) => opened.close());
    const printed: string[] = [];
    const stop = new AbortController();
    const pool = cleanup.use(await createQueuePool(server.url, stop.signal, (line) => printed.push(line)));

    cleanup.defer(() => stop.abort());

    await redis.config('SET', 'maxmemory', '1');
    await mkdir(join(folder, 'source'));
    await writeFile(join(folder, 'source/raft-lab.json'), '{}');
    const task = {
      kind: 'prepare',
      log: 'build.log',
      submission: submission(),
      cluster: 'process',
      buildSeconds: 9,
    } as const;
    const folders = { source: join(folder, 'source'), copy: join(folder, 'copy'), outputs: folder };
    const done = pool.do(task, folders, { attempt: 1, rank: 1 });
    await eventually(() => expect(printed.join('\n')).toMatch(/Redis: OOM /));
    expect(await queue.getPrioritizedCount()).toBe(0);

    await redis.config('SET', 'maxmemory', '0');
    await eventually(async () => expect(await queue.getPrioritizedCount()).toBe(1));
    stop.abort();
    expect(await done).toMatchObject({ response: { kind: 'stopped' } });
  });
});
