import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { whyNoEngine, requireEngine } from './engine.ts';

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

async function withEngineAt<Result>(response: string, action: () => Promise<Result>): Promise<Result> {
  const server: Server = createServer((socket) => {
    socket.on('error', () => undefined).resume();
    if (response !== '') socket.end(response);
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
    message: expect.stringMatching(/none\.sock.*\.ci\/engine\.sh.*--cluster process/),
  });
});

test('reports an invalid DOCKER_HOST', async () => {
  process.env.DOCKER_HOST = 'tcp://[';
  expect(await whyNoEngine()).toMatch(/DOCKER_HOST.*"tcp:\/\/\["/);
});

test('times out if the engine accepts the connection but does not respond', async () => {
  expect(await withEngineAt('', whyNoEngine)).toMatch(/\b2 s\b/);
});

test('reports no problem if the engine responds', async () => {
  const reason = await withEngineAt(
    'HTTP/1.1 200 OK\r\ncontent-length: 2\r\nconnection: close\r\n\r\nOK',
    whyNoEngine,
  );
  expect(reason).toBeUndefined();
});
