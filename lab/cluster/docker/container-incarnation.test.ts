import { expect, test } from '@jest/globals';
import { incarnationOf } from './container-incarnation.ts';
import { mockEngine } from './testdata/engine-mock.ts';

/** The end of a node whose container ends without the lab, with these events in the engine's journal. */
async function endWith(events: string) {
  const answers: Readonly<Record<string, unknown>> = {
    '/containers/x/json': { State: { OOMKilled: false, StartedAt: '2026-01-01T00:00:00Z' }, Mounts: [] },
    '/info': { SystemTime: '2026-01-01T00:00:09Z' },
    '/events': events,
  };
  await using mock = await mockEngine((path) => answers[path] ?? {});
  const { engine } = mock;
  const ended = Promise.resolve({ code: 0, signal: null, isOutOfMemory: false });
  return await incarnationOf(engine, engine.getContainer('x'), ended).ended;
}

test('a node that ends by itself is told apart from one that the engine ends, as it does before it stops', async () => {
  expect(await endWith('')).toMatchObject({ code: 0, failure: undefined });
  const stopped = await endWith('{"Action":"kill"}\n');
  expect(stopped.failure).toMatchObject({ code: 'engine' });
  // An engine that does not respond would be reported with the connection error as the cause.
  expect(stopped.failure?.cause).toBeUndefined();
});
