import { describe, expect, test } from '@jest/globals';
import { checkOperations } from '../check.ts';
import { seededDraw } from '../testing/draw.ts';
import { simulate } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation, smallHistory } from '../testing/small-history.ts';
import { casRegister } from '../models/register.ts';
import { queue } from '../models/queue.ts';
import type { CheckResult } from '../result.ts';
import { checkColumns } from './check-columns.ts';
import { toColumns } from './columns-builder.ts';
import type { RegisterColumns } from './register-columns.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectError } = goldenFile(import.meta.dirname, 'columns');
const model = casRegister<number>({ initial: initialNumber });

/** Converts a result to plain data for comparison. */
const plain = ({ verdict, partitions }: CheckResult) => ({
  verdict,
  partitions: partitions.map(({ violation, ...partition }) => ({
    ...partition,
    ...(violation && {
      ...violation,
      explain: undefined,
      explanation: violation.explain(),
    }),
  })),
});
const both = (history: readonly RegisterOperation[]) => [
  plain(checkColumns(toColumns(model, history))),
  plain(checkOperations(model, history)),
];

describe('columns', () => {
  test('give the same verdict, order, core and explanation as operations', () => {
    const seen = new Set<string>();
    for (let seed = 1; seed <= 3_000; seed++) {
      const [columns, operations] = both(smallHistory(seededDraw(seed), 8));
      expect({ seed, ...columns }).toEqual({ seed, ...operations });
      for (const { verdict, engine } of columns?.partitions ?? []) seen.add(`${verdict} by ${engine}`);
    }
    expect([...seen].sort()).toEqual([
      'illegal by blocks',
      'illegal by search',
      'linearizable by blocks',
      'linearizable by search',
    ]);
  });

  test('are partitioned by key, even if the rows are unsorted', () => {
    const parts = ['a', 'b', 'c'].map((key, index) =>
      simulate(seededDraw(index + 1), {
        operations: 3_000,
        clients: 5,
        infoPercent: 1,
        failPercent: 2,
        key: () => key,
      }),
    );
    const history = parts.flat().map((each, id) => ({ ...each, id }));
    const [columns, operations] = both(history);
    expect(columns).toEqual(operations);
    expect(columns?.partitions.map(({ key }) => key)).toEqual(['a', 'b', 'c']);
    const wrong = history.find(
      ({ id, input, outcome }) => id > 4_000 && input.f === 'read' && outcome === 'ok',
    );
    const [again, expected] = both(
      history.map((each) => (each === wrong ? { ...each, output: { value: 77_777 } } : each)).reverse(),
    );
    expect(again).toEqual(expected);
    expect(again).toMatchObject({ verdict: 'illegal' });
  });

  test('may omit `seen`, which means that no compare-and-set returned the observed value', () => {
    for (let seed = 1; seed <= 200; seed++) {
      const { seen, ...older } = toColumns(model, smallHistory(seededDraw(seed), 8));
      const allZeros = { ...older, seen: new Uint32Array(older.id.length) };
      expect({ seed, ...plain(checkColumns(older)) }).toEqual({ seed, ...plain(checkColumns(allZeros)) });
      expect(seen).toHaveLength(older.id.length);
    }
  });

  const columns = toColumns(model, smallHistory(seededDraw(1), 8));
  const [rows] = [columns.id.length];
  test.each<[string, RegisterColumns, string, RegExp]>([
    [
      'of different lengths',
      { ...columns, call: columns.call.slice(1) },
      'bad-format',
      new RegExp(`${rows} .* ${rows - 1} `),
    ],
    [
      'with a return before its call',
      { ...columns, call: new Float64Array(rows).fill(1e9) },
      'bad-position',
      /1000000000/,
    ],
    ['with a duplicate id', { ...columns, id: new Float64Array(rows) }, 'repeated-id', /id 0/],
    [
      'with a value index out of range',
      { ...columns, value: new Uint32Array(rows).fill(99) },
      'bad-format',
      /^Row 0 .*value.* 99 /,
    ],
    [
      'with a key index out of range',
      { ...columns, key: new Uint32Array(rows).fill(9) },
      'bad-format',
      /^Row 0 .*key.* 9 /,
    ],
  ])('%s are rejected', (_name, invalid, code, details) => {
    expectError(() => checkColumns(invalid), code, details);
  });

  test('hold registers only', () => {
    expectError(() => toColumns(queue(), []), 'TypeError', 'queue', 'Model.register');
  });
});
