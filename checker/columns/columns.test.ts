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

const model = casRegister<number>({ initial: initialNumber });

/** A result without its functions. */
const plain = ({ verdict, partitions }: CheckResult) => ({
  verdict,
  partitions: partitions.map(({ violation, ...partition }) => ({
    ...partition,
    ...(violation && {
      ...violation,
      explain: undefined,
      says: violation.explain(),
    }),
  })),
});
const both = (history: readonly RegisterOperation[]) => [
  plain(checkColumns(toColumns(model, history))),
  plain(checkOperations(model, history)),
];

describe('columns', () => {
  test('give what operations give: verdict, order, core and sentence', () => {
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

  test('are split by key, also where rows are in no order', () => {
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

  test('may lack the column of values that a compare-and-set saw, as where no answer told them', () => {
    for (let seed = 1; seed <= 200; seed++) {
      const { seen, ...older } = toColumns(model, smallHistory(seededDraw(seed), 8));
      const untold = { ...older, seen: new Uint32Array(older.id.length) };
      expect({ seed, ...plain(checkColumns(older)) }).toEqual({ seed, ...plain(checkColumns(untold)) });
      expect(seen).toHaveLength(older.id.length);
    }
  });

  const columns = toColumns(model, smallHistory(seededDraw(1), 8));
  const [rows] = [columns.id.length];
  test.each<[string, RegisterColumns, RegExp]>([
    ['of different lengths', { ...columns, call: columns.call.slice(1) }, /columns have \d+ and \d+ rows/],
    [
      'that run backwards',
      { ...columns, call: new Float64Array(rows).fill(1e9) },
      /has the return \d+: .* not less than the call, 1000000000/,
    ],
    ['with one id twice', { ...columns, id: new Float64Array(rows) }, /Two operations have the id 0/],
    [
      'with a value nowhere',
      { ...columns, value: new Uint32Array(rows).fill(99) },
      /Row 0 has a value that is not in its table: 99 of \d+/,
    ],
    [
      'with a key nowhere',
      { ...columns, key: new Uint32Array(rows).fill(9) },
      /Row 0 has a key that is not in its table: 9 of 1/,
    ],
  ])('%s are refused', (_name, wrong, message) => {
    expect(() => checkColumns(wrong)).toThrow(message);
  });

  test('hold registers only', () => {
    expect(() => toColumns(queue(), [])).toThrow(/queue does not say how it is one/);
  });
});
