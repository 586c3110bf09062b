import { expect, test } from '@jest/globals';
import type { HostedIncarnation } from '../../supervisor/node-host.ts';
import { startWithRestarts } from './restart-policy.ts';

/** Starts a service that exits at once, with each of the codes in turn. */
async function start(restart: string, codes: readonly number[], windowMs = Infinity) {
  let starts = 0;
  const done = (): Promise<void> => Promise.resolve();
  const next = (): Promise<HostedIncarnation> => {
    const code = codes[starts++];
    if (code === undefined) return Promise.reject(new Error('the engine is gone'));
    return Promise.resolve({
      ended: Promise.resolve({ code, signal: null }),
      kill: done,
      stop: done,
      pause: done,
      resume: done,
    });
  };
  return startWithRestarts(
    { restart },
    next,
    () => undefined,
    ({ code }) => code === 134,
    { windowMs, pauseMs: 1 },
  );
}

test.each([
  ['no', 1],
  ['on-failure:1', 2],
  ['on-failure', 0],
])('with the policy %s, the last exit code is %i', async (policy, code) => {
  expect(await (await start(policy, [1, 2, 0, 4])).ended).toEqual({ code, signal: null });
});

test('a crash is reported', async () => {
  expect(await (await start('always', [1, 134, 2])).ended).toMatchObject({ code: 134 });
});

test('a late exit is reported', async () => {
  expect(await (await start('always', [1, 2], 0)).ended).toMatchObject({ code: 1 });
});

test('a service that is paused and killed between two starts stays down', async () => {
  const service = await start('always', [1, 2]);
  await service.pause();
  await service.kill();
  expect(await service.ended).toEqual({ code: 1, signal: null });
});

test("a restart that the engine refuses is not the node's failure", async () => {
  expect(await (await start('always', [0])).ended).toMatchObject({ failure: { code: 'engine' } });
});
