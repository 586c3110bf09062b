import { expect, test } from '@jest/globals';
import { incarnationOf, nodeEndOf } from './container-incarnation.ts';
import { engineStatus } from './engine.ts';
import { mockEngine } from './testdata/engine-mock.ts';
import type { ContainerEnd } from './container-output.ts';

/**
 * Simulates a container that exits without being stopped by the lab, and returns the reported exit. `events`
 * is the container engine's event log.
 */
async function endWith(events: string, isOutOfMemory = false) {
  const responses: Readonly<Record<string, unknown>> = {
    '/containers/x/json': { State: { OOMKilled: false, StartedAt: '2026-01-01T00:00:00Z' }, Mounts: [] },
    '/info': { SystemTime: '2026-01-01T00:00:09Z' },
    '/events': events,
  };
  await using mock = await mockEngine((path) => responses[path] ?? {});
  const { engine } = mock;
  const ended = Promise.resolve({ code: 0, signal: null, isOutOfMemory });
  return await incarnationOf(engine, engine.getContainer('x'), ended).ended;
}

test('distinguishes a node that exits from a node that the engine kills while shutting down', async () => {
  expect(await endWith('')).toMatchObject({ code: 0, failure: undefined });
  const stopped = await endWith('{"Action":"kill"}\n');
  expect(stopped.failure).toMatchObject({ code: 'engine' });
  // The error must come from the kill event, so it has no `cause`. An unreachable container engine would give
  // the same error code, but with a connection error as the `cause`.
  expect(stopped.failure?.cause).toBeUndefined();
});

test("a kill for memory is the node's fault only if its container has reached its own limit", async () => {
  const killed = { code: 137, signal: 'SIGKILL', isOutOfMemory: true };
  expect(nodeEndOf({ ...killed, hasReachedLimit: true })).toEqual({
    code: 137,
    signal: 'SIGKILL',
    limit: expect.stringContaining('512 MiB'),
  });
  for (const end of [nodeEndOf({ ...killed, hasReachedLimit: false }), await endWith('', true)])
    expect([end.limit, end.failure?.code]).toEqual([undefined, 'environment']);
});

test.each([
  ['pause', 'exited', undefined],
  ['pause', 'paused', undefined],
  ['pause', 'running', 500],
  ['resume', 'exited', undefined],
  ['resume', 'running', undefined],
  ['resume', 'paused', 500],
] as const)(
  'if Podman refuses to %s a container that is %s, the error is %s',
  async (call, Status, status) => {
    await using mock = await mockEngine((path) =>
      path.endsWith('/json') ? { State: { Status } } : undefined,
    );
    const running = incarnationOf(mock.engine, mock.engine.getContainer('x'), new Promise(() => undefined));
    expect(await running[call]().catch(engineStatus)).toBe(status);
  },
);

test('a pause is repeated if the engine cannot freeze the container at once', async () => {
  let pauses = 0;
  await using mock = await mockEngine((path) => {
    if (path.endsWith('/json')) return { State: { Status: 'running' } };
    return ++pauses < 3 ? undefined : '';
  });
  await incarnationOf(mock.engine, mock.engine.getContainer('x'), new Promise(() => undefined)).pause();
  expect(pauses).toBe(3);
});

test("a stop sends SIGTERM, and not the image's own signal", async () => {
  const exit = Promise.withResolvers<ContainerEnd>();
  await using mock = await mockEngine((path) => {
    if (!path.endsWith('/unpause')) exit.resolve({ code: 0, signal: null, isOutOfMemory: false });
    return '';
  });
  await incarnationOf(mock.engine, mock.engine.getContainer('x'), exit.promise).stop();
  expect(mock.requests).toEqual(['/containers/x/unpause', '/containers/x/kill?signal=SIGTERM']);
});
