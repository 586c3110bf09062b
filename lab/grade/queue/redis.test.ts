import { expect, test } from '@jest/globals';
import { redisAt } from './redis.ts';
import { password, RedisServer } from './testdata/redis-server.ts';
import { describeWithRedis } from './testdata/with-redis.ts';

const right = { RAFT_LAB_REDIS_PASSWORD: password };

const never = new AbortController().signal;

describeWithRedis('connecting to Redis', () => {
  test('succeeds only with the correct password', async () => {
    await using server = await RedisServer.start();
    expect(await redisAt(server.url, never, right)).toMatchObject({ host: '127.0.0.1', password });
    await expect(redisAt(server.url, never, {})).rejects.toThrow(/NOAUTH.*RAFT_LAB_REDIS_PASSWORD/);
    await expect(redisAt(server.url, never, { RAFT_LAB_REDIS_PASSWORD: 'x' })).rejects.toThrow(
      /RAFT_LAB_REDIS_PASSWORD.*WRONGPASS/,
    );
  });

  test('rejects a server that requires no password', async () => {
    await using server = await RedisServer.start([]);
    await expect(redisAt(server.url, never, right)).rejects.toThrow('requirepass');
  });

  test('fails if the server is not running', async () => {
    await using server = await RedisServer.start();
    await server.end();
    await expect(redisAt(server.url, never, right)).rejects.toMatchObject({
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
  await expect(redisAt(url, never, right)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(why),
  });
});
