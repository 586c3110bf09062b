import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { withTimeLimit } from './with-time-limit.ts';

test('stays aborted if garbage is collected between the time limit and the first check', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const limited = withTimeLimit(new AbortController().signal, 1);
  const derived = AbortSignal.any([limited]);
  await sleep(10);
  collectGarbage();
  expect([derived.aborted, limited.aborted]).toEqual([true, true]);
});

test('aborts with the given signal', () => {
  const interrupt = new AbortController();
  const limited = withTimeLimit(interrupt.signal, 60_000);
  expect(limited.aborted).toBe(false);
  interrupt.abort();
  expect(limited.aborted).toBe(true);
});
