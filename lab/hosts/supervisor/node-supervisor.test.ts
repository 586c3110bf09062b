import { expect, test } from '@jest/globals';
import { LabError } from '../../support/lab-error.ts';
import type { NodeEnd } from './node-host.ts';
import type { NodeLog } from './node-log.ts';
import { NodeSupervisor } from './node-supervisor.ts';

/** Returns the exits and failures that the supervisor reports when a running node ends with `end`. */
async function reportsFor(end: NodeEnd): Promise<unknown[]> {
  const ended = Promise.withResolvers<NodeEnd>();
  const nothing = () => Promise.resolve();
  const reports: unknown[] = [];
  const supervisor = new NodeSupervisor({
    id: 'n1',
    disk: undefined,
    readyTimeoutMs: 1_000,
    host: {
      start: () =>
        Promise.resolve({
          ended: ended.promise,
          kill: nothing,
          stop: nothing,
          pause: nothing,
          resume: nothing,
        }),
      wipe: nothing,
      diskBytes: () => Promise.resolve(0),
    },
    log: { startIncarnation: () => undefined, write: () => undefined, tail: () => '' } as unknown as NodeLog,
    gate: { suspend: nothing, resume: nothing },
    endpoint: { send: () => Promise.resolve({ status: 200, headers: {}, body: '{}' }) },
    onExit: (exit) => reports.push(exit),
    onFailure: (failure) => reports.push(failure),
  });
  await supervisor.start();
  ended.resolve(end);
  await new Promise((resolve) => setImmediate(resolve));
  return reports;
}

test('reports an exit as the node’s, unless the infrastructure caused it', async () => {
  const failure = new LabError('engine', 'The engine was stopped.');
  expect(await reportsFor({ code: 0, signal: null, failure })).toEqual([failure]);
  expect(await reportsFor({ code: 0, signal: null })).toMatchObject([{ node: 'n1', code: 0 }]);
});

test('a power cut waits for a wipe of the same disk', async () => {
  const calls: string[] = [];
  const slow = (name: string) => async () => {
    calls.push(name);
    await new Promise((resolve) => setImmediate(resolve));
    calls.push(name);
  };
  const options = { host: { wipe: slow('wipe') }, disk: { losePower: slow('cut') } };
  const supervisor = new NodeSupervisor(options as ConstructorParameters<typeof NodeSupervisor>[0]);
  await Promise.all([supervisor.wipe(), supervisor.cutPower()]);
  expect(calls).toEqual(['wipe', 'wipe', 'cut', 'cut']);
});

test('a power cut first kills a node that its host is still starting', async () => {
  const calls: string[] = [];
  const ended = Promise.withResolvers<NodeEnd>();
  const created = Promise.withResolvers<object>();
  const nothing = () => Promise.resolve();
  const options: unknown = {
    readyTimeoutMs: 1_000,
    host: { start: () => created.promise },
    disk: { resume: nothing, losePower: () => calls.push('cut') },
    log: { startIncarnation: nothing, tail: () => '' },
    gate: { suspend: nothing, resume: nothing },
    endpoint: { send: () => Promise.resolve({ status: 200, headers: {}, body: '{}' }) },
  };
  const supervisor = new NodeSupervisor(options as ConstructorParameters<typeof NodeSupervisor>[0]);
  const both = Promise.allSettled([supervisor.start(), supervisor.cutPower()]);
  await new Promise((resolve) => setImmediate(resolve));
  created.resolve({
    ended: ended.promise,
    kill() {
      calls.push('kill');
      ended.resolve({ code: null, signal: 'SIGKILL' });
    },
  });
  await both;
  expect(calls).toEqual(['kill', 'cut']);
});

/** A node that responds with this status, and ends only when it is killed. */
function supervise(status: () => number, startMs?: number): NodeSupervisor {
  const nothing = () => Promise.resolve();
  const start = () => {
    const { promise: ended, resolve } = Promise.withResolvers<NodeEnd>();
    const kill = () => {
      resolve({ code: null, signal: 'SIGKILL' });
      return nothing();
    };
    return Promise.resolve({ ended, kill, stop: kill, pause: nothing, resume: nothing });
  };
  return new NodeSupervisor({
    id: 'n1',
    disk: undefined,
    readyTimeoutMs: 10,
    startMs,
    host: { start, wipe: nothing, diskBytes: () => Promise.resolve(0) },
    log: { startIncarnation: () => undefined, tail: () => '' } as unknown as NodeLog,
    gate: { suspend: nothing, resume: nothing },
    endpoint: { send: () => Promise.resolve({ status: status(), headers: {}, body: '{}' }) },
    onExit: () => undefined,
    onFailure: () => undefined,
  });
}

test("the adapter's startMs is the limit of a first start, and a restart gets more", async () => {
  let status = 503;
  const supervisor = supervise(() => status, 40);
  await expect(supervisor.start()).rejects.toThrow('not ready 40 ms');
  status = 200;
  await supervisor.start();
  await supervisor.kill();
  status = 503;
  await expect(supervisor.start()).rejects.toThrow('not ready 120 ms');
});

test('a kill ends a start that has no process yet', async () => {
  const supervisor = supervise(() => 200);
  const starting = supervisor.start();
  await supervisor.kill();
  await expect(starting).rejects.toMatchObject({ reason: 'exited', exit: undefined });
});
