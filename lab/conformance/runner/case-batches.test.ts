/** How a suite ends early. The node is simulated. */
import { expect, test } from '@jest/globals';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import type { Harness } from '../harness/harness.ts';
import { violation } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';

const about = { rule: 'one-vote-a-term', source: 'Raft §5', says: '' } as const;
const votedTwice = (): Error =>
  violation({ granted: { term: 1, voteGranted: true } }, 'one vote', 'n1 voted twice');

/**
 * Runs a suspect and four other test cases in two lanes. The other lane is free from the suspect's second attempt
 * on. Returns the results, and how many of the others had started by the end of each attempt.
 * @param attempts what happens in each attempt of the suspect
 */
async function runSuspect(attempts: readonly ('fails' | 'passes' | 'stalls')[], isAdvice?: true) {
  const stalls = { stalledMs: 0 };
  const isRepeated = Promise.withResolvers<undefined>();
  const started: number[] = [];
  let others = 0;
  const suspect: TestCase = {
    ...about,
    ...(isAdvice && { isAdvice }),
    name: 'suspect',
    async run({ time }) {
      const attempt = attempts[started.length];
      if (started.length > 0) isRepeated.resolve(undefined);
      await time.wait(10_000);
      started.push(others);
      if (attempt === 'stalls') stalls.stalledMs += 200;
      if (attempt !== 'passes') throw votedTwice();
    },
  };
  const other = (name: string): TestCase => ({
    ...about,
    name,
    async run() {
      others += 1;
      await isRepeated.promise;
    },
  });
  const cases = [suspect, ...['a', 'b', 'c', 'd'].map(other)];
  const results = await runCasesInVirtualTime({ seed: 1, cases, lanes: 2, stalls, stopsAtFailure: true });
  return { results: results.map(({ testCase, outcome }) => `${testCase.name} ${outcome}`), started, others };
}

test('no test case starts while a failure is confirmed, or after it', async () => {
  const { results, started, others } = await runSuspect(['fails', 'fails']);
  expect(results[0]).toBe('suspect failed');
  expect({ started, others }).toEqual({ started: [1, 1], others: 1 });
});

test('the suite goes on if the failure is not confirmed', async () => {
  const { results, started } = await runSuspect(['fails', 'passes']);
  expect(started).toEqual([1, 1]);
  expect(results.toSorted()).toEqual(['a', 'b', 'c', 'd', 'suspect'].map((name) => `${name} passed`));
});

test('a violation during a stall is repeated before the other test cases', async () => {
  const { results, started } = await runSuspect(['stalls', 'fails', 'fails']);
  expect(results[0]).toBe('suspect failed');
  expect(started).toEqual([1, 1, 1]);
});

test('advice neither pauses nor ends the suite', async () => {
  const { results, started } = await runSuspect(['fails', 'fails'], true);
  expect(results).toHaveLength(5);
  expect(started[1]).toBeGreaterThan(1);
});

test('aborting a suite ends a test case that waits for something other than the harness', async () => {
  const isWaiting = Promise.withResolvers<undefined>();
  const hasLeft = Promise.withResolvers<undefined>();
  let hasOutlasted = false;
  const waitsForNode = async ({ cluster }: Harness): Promise<void> => {
    isWaiting.resolve(undefined);
    await hasLeft.promise;
    const request = { method: 'GET', path: '/status', timeoutMs: 1_000 } as const;
    // The request rejects once the node is killed.
    for (let polls = 0; polls < 1_000; polls += 1) await cluster.endpoint('n1', 'observer').send(request);
    hasOutlasted = true;
  };
  const cases = [
    { ...about, name: 'quick', run: () => isWaiting.promise },
    { ...about, name: 'waiting', run: waitsForNode },
  ];
  const left = new AbortController();
  const onResult = (): void => {
    left.abort();
    hasLeft.resolve(undefined);
  };
  const results = await runCasesInVirtualTime({ seed: 1, cases, lanes: 2, signal: left.signal, onResult });
  expect(results).toMatchObject([{ name: 'quick' }]);
  expect(hasOutlasted).toBe(false);
});
