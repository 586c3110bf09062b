import { afterEach, expect, test } from '@jest/globals';
import type { LaunchSettings, NodeHandle } from '../../adapters/adapter.ts';
import { clientListeners } from '../../adapters/client-program/client-events.ts';
import { beginAfterStart } from './after-start.ts';

let ended = new AbortController();
let calls = 0;
afterEach(() => ended.abort());

function start(isFirstStart: boolean, failures: number, limitMs: number): Promise<void> {
  [ended, calls] = [new AbortController(), 0];
  return beginAfterStart(
    { afterStart: () => (calls++ < failures ? Promise.reject(new Error('sealed')) : Promise.resolve()) },
    { id: 'n1', token: 't', joins: false, isFirstStart } as LaunchSettings,
    () => ({}) as NodeHandle,
    ended.signal,
    { callMs: 1, firstStartMs: limitMs, laterStartMs: limitMs, pauseMs: 1 },
  )();
}

test('a first start waits for a success', async () => {
  await start(true, 2, 60_000);
  expect(calls).toBe(3);
});

test('a first start without a success is a set-up error', async () => {
  await expect(start(true, Infinity, 5)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('sealed'),
  });
});

test('the calls end with the node', async () => {
  const started = start(true, Infinity, 60_000);
  ended.abort();
  await started;
  expect(calls).toBe(1);
});

test('a restart without a success is reported as a stall', async () => {
  const stall = new Promise((onStall, onFailure) => clientListeners.set('t', { onStall, onFailure }));
  await start(false, Infinity, 5);
  expect(await stall).toMatchObject({ node: 'n1' });
});
