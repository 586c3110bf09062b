/** @isolated because Testcontainers remembers the first engine that it finds. */
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { getContainerRuntimeClient } from 'testcontainers';
import { whyNoEngine, requireEngine } from './engine.ts';
import { mockEngine } from './testdata/engine-mock.ts';

const before = process.env.DOCKER_HOST;
let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-engine-'));
});
afterEach(async () => {
  if (before === undefined) delete process.env.DOCKER_HOST;
  else process.env.DOCKER_HOST = before;
  await rm(directory, { recursive: true });
});

async function withSilentEngine<Result>(action: () => Promise<Result>): Promise<Result> {
  const server: Server = createServer((socket) => {
    socket.on('error', () => undefined).resume();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  process.env.DOCKER_HOST = `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    return await action();
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
}

test('names a missing socket, and requireEngine adds the fix', async () => {
  process.env.DOCKER_HOST = `unix://${directory}/none.sock`;
  const reason = await whyNoEngine();
  expect(reason).toContain(`DOCKER_HOST=unix://${directory}/none.sock`);
  expect(reason).toMatch(/ENOENT.*docker context inspect/);
  await expect(requireEngine()).rejects.toMatchObject({
    code: 'engine',
    message: expect.stringMatching(
      process.platform === 'linux'
        ? /none\.sock.*\.ci\/engine\.sh.*--cluster process/
        : /none\.sock.*Docker Desktop/,
    ),
  });
});

test('reports an invalid DOCKER_HOST', async () => {
  process.env.DOCKER_HOST = 'tcp://[';
  expect(await whyNoEngine()).toMatch(/DOCKER_HOST.*"tcp:\/\/\["/);
});

test('times out if the engine accepts the connection but does not respond', async () => {
  expect(await withSilentEngine(whyNoEngine)).toMatch(/\b2 s\b/);
});

test('rejects an engine behind SSH, which Testcontainers cannot use', async () => {
  process.env.DOCKER_HOST = 'ssh://user@localhost';
  expect(await whyNoEngine()).toMatch(/SSH.*tcp:/);
});

// Testcontainers remembers the first engine that it finds, so only one test of this file can get that far.
test('uses the client of Testcontainers if the engine responds', async () => {
  await using mock = await mockEngine(() => ({ Name: 'mock' }));
  process.env.DOCKER_HOST = mock.address;
  expect(await whyNoEngine()).toBeUndefined();
  const engine = await requireEngine();
  expect(engine).toBe((await getContainerRuntimeClient()).container.dockerode);
  expect(await engine.info()).toEqual({ Name: 'mock' });
});
