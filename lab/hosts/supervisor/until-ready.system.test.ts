import { expect, test } from '@jest/globals';
import { EndpointError, type Endpoint } from '../../adapters/endpoint.ts';
import { problemOf } from '../../adapters/refusal.ts';
import { untilReady } from './until-ready.ts';
import { contractGuarantees } from '../../formats/history/guarantees.ts';

test('a readiness timeout reports the last response, not the final poll that the deadline cut short', async () => {
  let polls = 0;
  const endpoint: Endpoint = {
    async send({ timeoutMs }) {
      polls += 1;
      if (polls === 1) return { status: 503, headers: {}, body: 'warming up' };
      await new Promise((resolve) => setTimeout(resolve, timeoutMs));
      throw new EndpointError('timeout', `no complete response within ${timeoutMs} ms`);
    },
  };
  const signal = new AbortController().signal;
  const ready = untilReady({
    node: 'n1',
    endpoint,
    readyTimeoutMs: 300,
    signal,
    output: () => '',
    guarantees: contractGuarantees,
  });
  await expect(ready).rejects.toMatchObject({
    reason: 'not-ready',
    message: expect.stringMatching(/503.*"warming up"/),
  });
  expect(polls).toBeGreaterThan(1);
});

test("with an adapter, a readiness timeout gives the adapter's error, and no status that the node never sent", async () => {
  const problem = problemOf(new Error('GET /vars returned 200 {}. Check status.role.'));
  const ready = untilReady({
    node: 'n1',
    endpoint: {
      send: () => Promise.resolve({ status: problem.status, headers: {}, body: JSON.stringify(problem) }),
    },
    readyTimeoutMs: 100,
    signal: new AbortController().signal,
    output: () => '',
    guarantees: { ...contractGuarantees, usesLabProtocols: false },
  });
  await expect(ready).rejects.toThrow(/Last seen: GET \/vars returned 200 \{\}\. Check status\.role\.$/);
});

test.each([
  [false, 'ready'],
  [true, 'not ready'],
])('a node that waits for its majority, with startsAlone %s, is %s', async (startsAlone, expected) => {
  let polls = 0;
  const ready = untilReady({
    node: 'n1',
    endpoint: { send: () => Promise.resolve({ status: ++polls < 8 ? 503 : 200, headers: {}, body: '{}' }) },
    readyTimeoutMs: 40,
    signal: new AbortController().signal,
    output: () => '',
    guarantees: { ...contractGuarantees, startsAlone },
    lacksMajority: () => true,
  });
  expect(
    await ready.then(
      () => 'ready',
      () => 'not ready',
    ),
  ).toBe(expected);
});

test('CPU waits extend the readiness timeout, up to a limit', async () => {
  const began = performance.now();
  const ready = (readyAfterMs: number): Promise<void> =>
    untilReady({
      node: 'n1',
      endpoint: {
        send: () =>
          Promise.resolve(
            performance.now() - began < readyAfterMs
              ? { status: 503, headers: {}, body: '' }
              : { status: 200, headers: {}, body: '{}' },
          ),
      },
      readyTimeoutMs: 1_000,
      signal: new AbortController().signal,
      output: () => '',
      guarantees: contractGuarantees,
      processorWaitMs: () => performance.now() - began,
    });
  await ready(1_500);
  await expect(ready(Infinity)).rejects.toMatchObject({ reason: 'not-ready' });
});

test.concurrent.each([true, false])(
  'CPU waits excuse a node that does not listen, unless it sleeps: %s',
  async (isAsleep) => {
    const ready = untilReady({
      node: 'n1',
      endpoint: { send: () => Promise.reject(new EndpointError('not-sent', 'refused')) },
      readyTimeoutMs: 1_000,
      signal: new AbortController().signal,
      output: () => '',
      guarantees: contractGuarantees,
      processorWaitMs: () => performance.now(),
      isAsleep: () => isAsleep,
    });
    await expect(ready).rejects.toMatchObject({ reason: 'not-ready', wasAsleep: isAsleep });
  },
);
