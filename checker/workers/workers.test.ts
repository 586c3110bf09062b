import { describe, expect, test } from '@jest/globals';
import { checkOperations } from '../check.ts';
import { seededDraw } from '../testing/draw.ts';
import { simulate } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation } from '../testing/small-history.ts';
import { casRegister } from '../models/register.ts';
import type { CheckResult } from '../result.ts';
import { checkOperationsInWorkers, type ModelSource } from './index.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectGolden } = goldenFile(import.meta.dirname, 'workers');
const model = casRegister<number>({ initial: initialNumber });
const source: ModelSource = {
  module: new URL('../index.ts', import.meta.url).href,
  export: 'casRegister',
  arguments: [{ initial: initialNumber }],
};
const keys = ['a', 'b', 'c', 'd', 'e'];
/**
 * A history of five keys whose operations overlap in time. The same values are written repeatedly, so no key
 * can be checked without a search.
 */
const history = keys
  .flatMap((key, index) =>
    simulate(seededDraw(index + 1), { operations: 1_000, clients: 4, values: 4, key: () => key }),
  )
  .map((each, id) => ({ ...each, id }));
const wrong = history.find(({ id, input, outcome }) => id > 2_400 && input.f === 'read' && outcome === 'ok');
const planted = history.map((each): RegisterOperation =>
  each === wrong ? { ...each, output: { value: 99 } } : each,
);

/** Converts a result to plain data for comparison. */
const plain = ({ verdict, reason, partitions }: CheckResult) => ({
  verdict,
  reason,
  partitions: partitions.map(({ violation, ...partition }) => ({
    ...partition,
    ...(violation && { ...violation, explain: undefined, explanation: violation.explain() }),
  })),
});

describe('keys checked on worker threads', () => {
  test('get the same verdicts, orders and explanations as in a sequential check', async () => {
    for (const operations of [history, planted]) {
      const options = { engine: 'search', threads: 2, stepsAtOnce: 0 } as const;
      const parallel = await checkOperationsInWorkers(source, operations, options);
      expect(plain(parallel)).toEqual(plain(checkOperations(model, operations, options)));
      expect(parallel.partitions.map(({ key }) => key)).toEqual(keys);
    }
  });

  test('get the same results if most are checked on the calling thread', async () => {
    const easy = keys
      .flatMap((key, index) =>
        simulate(seededDraw(index + 1), { operations: 1_000, clients: 4, key: () => key }),
      )
      .map((each, id) => ({ ...each, id }));
    for (const operations of [easy, history, planted]) {
      const parallel = await checkOperationsInWorkers(source, operations, { threads: 2 });
      expect(plain(parallel)).toEqual(plain(checkOperations(model, operations)));
    }
  });

  test('stop when the caller aborts', async () => {
    const before = await checkOperationsInWorkers(source, history, {
      threads: 2,
      signal: AbortSignal.abort(),
    });
    expect(before.verdict).toBe('undecided');
    expectGolden(before.reason);
    // Each key gets 400 concurrent swaps, and a read of a value that no swap wrote. Searching such a history
    // takes very long.
    const endless = keys.flatMap((key, place) =>
      Array.from({ length: 401 }, (_, index): RegisterOperation => {
        const id = place * 1_000 + index;
        const open = { id, process: id, outcome: 'ok', call: index, return: 1_000 } as const;
        if (index === 400)
          return { ...open, input: { f: 'read', key }, output: { value: 9_999 }, return: 900 };
        return {
          ...open,
          input: { f: 'cas', key, from: index % 40, to: (index * 7) % 40 },
          output: { swapped: true },
        };
      }),
    );
    const aborting = new AbortController();
    const running = checkOperationsInWorkers(source, endless, {
      threads: 2,
      engine: 'search',
      stepsAtOnce: 0,
      signal: aborting.signal,
      budget: { steps: 1e12, bytes: 1e12 },
    });
    // Abort at once, before any worker thread can have started, so that the test does not depend on machine
    // speed.
    aborting.abort();
    expect(await running).toMatchObject({
      verdict: 'undecided',
      reason: before.reason,
    });
  });

  test('each have their own budget', async () => {
    const result = await checkOperationsInWorkers(source, history, {
      threads: 2,
      engine: 'search',
      stepsAtOnce: 0,
      budget: { steps: 100 },
    });
    expect(result.partitions.map(({ verdict }) => verdict)).toEqual(keys.map(() => 'undecided'));
  });

  test('need a source that names a model', async () => {
    const nowhere = { module: 'porcupine-ts', export: 'bruteForces' };
    const checking = checkOperationsInWorkers(nowhere, history);
    await expect(checking).rejects.toThrow(TypeError);
    await expect(checking).rejects.toThrow(/^porcupine-ts .* bruteForces/);
  });
});
