/** Pruning with `foresee` may speed up a search, but must never change its verdict. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { bruteForce } from '../brute-force.ts';
import { checkOperations } from '../check.ts';
import type { Operation } from '../operation.ts';
import { kv, type KvInput, type KvOutput } from './kv.ts';

type KvOperation = Operation<KvInput, KvOutput>;
const key = 'x';
/** Three sets of strings to append: with a leading delimiter, with a trailing delimiter, and with none. */
const alphabets = [
  ['a1', 'a2', 'a3', 'a4'],
  ['1;', '2;', '3;', '4;'],
  ['a', 'aa', 'ab', 'b'],
];

const histories = fc.constantFrom(...alphabets).chain((marks) => {
  const text = fc.array(fc.constantFrom(...marks), { maxLength: 3 }).map((some) => some.join(''));
  const does = fc.oneof(
    {
      weight: 4,
      arbitrary: fc.constantFrom(...marks).map((value) => ({ f: 'append', key, value }) as const),
    },
    fc.constantFrom(...marks).map((value) => ({ f: 'put', key, value }) as const),
    fc.constant({ f: 'delete', key } as const),
    { weight: 5, arbitrary: text.map((value) => ({ f: 'get', key, value }) as const) },
  );
  return fc.array(fc.tuple(does, fc.nat(12), fc.nat(6), fc.constantFrom('ok', 'ok', 'ok', 'info')), {
    minLength: 2,
    maxLength: 7,
  });
});

test('the pruned search agrees with brute force', async () => {
  const seen = { true: 0, false: 0 };
  await fc.assert(
    fc.property(histories, (generated) => {
      const history = generated.map(([does, call, length, outcome], id): KvOperation => {
        const input = does.f === 'get' ? { f: does.f, key: does.key } : does;
        const output = does.f === 'get' ? { value: does.value === '' ? null : does.value } : {};
        const times = { call, return: outcome === 'ok' ? call + length : Infinity };
        return { id, process: id, input, output: outcome === 'ok' ? output : undefined, outcome, ...times };
      });
      const isLinearizable = bruteForce(kv(), history);
      seen[`${isLinearizable}`] += 1;
      expect(checkOperations(kv(), history).verdict).toBe(isLinearizable ? 'linearizable' : 'illegal');
    }),
    { numRuns: 5_000 },
  );
  expect(Math.min(seen.true, seen.false)).toBeGreaterThan(300);
});
