import { expect, test } from '@jest/globals';
import { connectionOptions } from './redis.ts';
import { password, RedisServer } from './testdata/redis-server.ts';
import { describeWithRedis } from './testdata/with-redis.ts';

const credentials = { RAFT_LAB_REDIS_PASSWORD: password };

const signal = new AbortController().signal;

describeWithRedis('connecting to Redis', () => {
  test('succeeds only with the correct password', async () => {
    await using server = await RedisServer.start();
    expect(await connectionOptions(server.url, signal, credentials)).toMatchObject({
      host: '127.0.0.1',
      password,
    });
    await expect(connectionOptions(server.url, signal, {})).rejects.toThrow(
      /NOAUTH.*RAFT_LAB_REDIS_PASSWORD/,
    );
    await expect(connectionOptions(server.url, signal, { RAFT_LAB_REDIS_PASSWORD: 'x' })).rejects.toThrow(
      /RAFT_LAB_REDIS_PASSWORD.*WRONGPASS/,
    );
  });

  test('rejects a server that requires no password', async () => {
    await using server = await RedisServer.start([]);
    await expect(connectionOptions(server.url, signal, credentials)).rejects.toThrow('requirepass');
  });

  test('fails if the server is not running', async () => {
    await using server = await RedisServer.start();
    await server.end();
    await expect(connectionOptions(server.url, signal, credentials)).rejects.toMatchObject({
      code: 'environment',
      message: expect.stringContaining('ECONNREFUSED'),
    });
  });
});

test.each([
  ['localhost:6379', '"localhost:6379"'],
  ['http://localhost', '"http://localhost"'],
  ['redis://:secret@localhost', 'RAFT_LAB_REDIS_PASSWORD'],
  ['redis://localhost/grades', '"grades"'],
])('rejects the queue URL %s', async (url, why) => {
  await expect(connectionOptions(url, signal, credentials)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(why),
  });
});
