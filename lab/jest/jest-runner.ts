/** Tells the testkit the name and the timeout of the running Jest test. */
import { expect } from '@jest/globals';
import { setTestRunner, type TestTime } from '../testkit/running-test.ts';

interface JestState {
  readonly currentlyRunningTest?: { readonly startedAt?: number | null; readonly timeout?: number } | null;
  readonly testTimeout?: number;
}

/**
 * Returns the state that Jest's default runner stores under an unexported symbol, or undefined for other
 * runners.
 */
function jestState(): JestState | undefined {
  const symbol = Object.getOwnPropertySymbols(globalThis).find(
    ({ description }) => description === 'JEST_STATE_SYMBOL',
  );
  return symbol === undefined ? undefined : (globalThis as Record<symbol, JestState | undefined>)[symbol];
}

function testTime(): TestTime | undefined {
  const state = jestState();
  const { startedAt, timeout } = state?.currentlyRunningTest ?? {};
  const limitMs = timeout ?? state?.testTimeout;
  if (typeof startedAt !== 'number' || limitMs === undefined) return undefined;
  return { limitMs, leftMs: limitMs - (Date.now() - startedAt) };
}

setTestRunner(() => ({ name: expect.getState().currentTestName, time: testTime() }));
