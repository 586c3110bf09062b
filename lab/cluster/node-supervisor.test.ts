import { expect, test } from '@jest/globals';
import { LabError } from '../support/lab-error.ts';
import type { NodeEnd } from './node-host.ts';
import type { NodeLog } from './node-log.ts';
import { NodeSupervisor } from './node-supervisor.ts';

/** The reason that the lab gives when a running node ends by itself in this way. */
async function toldOf(end: NodeEnd): Promise<unknown[]> {
  const ended = Promise.withResolvers<NodeEnd>();
  const nothing = () => Promise.resolve();
  const told: unknown[] = [];
  const supervisor = new NodeSupervisor({
    ...{ id: 'n1', disk: undefined, readyTimeoutMs: 1_000 },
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
    log: { beginLife: () => undefined, write: () => undefined, tail: () => '' } as unknown as NodeLog,
    gate: { suspend: nothing, resume: nothing },
    endpoint: { send: () => Promise.resolve({ status: 200, headers: {}, body: '{}' }) },
    onExit: (exit) => told.push(exit),
    onFailure: (failure) => told.push(failure),
  });
  await supervisor.start();
  ended.resolve(end);
  await new Promise((resolve) => setImmediate(resolve));
  return told;
}

test('the end of a node is its own, unless the machine below it has ended it', async () => {
  const failure = new LabError('engine', 'The engine was stopped.');
  expect(await toldOf({ code: 0, signal: null, failure })).toEqual([failure]);
  expect(await toldOf({ code: 0, signal: null })).toMatchObject([{ node: 'n1', code: 0 }]);
});
