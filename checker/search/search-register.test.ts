import { describe, expect, test } from '@jest/globals';
import { bruteForce } from '../brute-force.ts';
import { verifyOrder } from '../certificate.ts';
import { checkOperations } from '../check.ts';
import { casRegister } from '../models/register.ts';
import { withoutEnd } from '../operation.ts';
import { seededDraw } from '../testing/draw.ts';
import { simulate, smallHistoryWithTimeouts, withFalseMismatch } from '../testing/simulated-history.ts';
import { initialNumber, type RegisterOperation } from '../testing/small-history.ts';

const model = casRegister<number>({ initial: initialNumber });
const key = 'x';
const operations = 2_000;
const budget = { steps: 10 * operations };
const shapes = [
  { name: 'unique values', clients: 10, infoPercent: 10 },
  { name: 'unique values and twenty clients', clients: 20, infoPercent: 40 },
  { name: 'five values', clients: 5, infoPercent: 10, values: 5 },
];

type Exchange = Pick<RegisterOperation, 'input' | 'output'>;

const write = (value: number): Exchange => ({ input: { f: 'write', key, value }, output: {} });
const read = (value: number): Exchange => ({ input: { f: 'read', key }, output: { value } });
const mismatch = (from: number): Exchange => ({
  input: { f: 'cas', key, from, to: -from },
  output: { swapped: false },
});

/** Appends operations that run one at a time. One without an output has an unknown outcome. */
function followedBy(
  history: readonly RegisterOperation[],
  exchanges: readonly Exchange[],
): RegisterOperation[] {
  const added = exchanges.map((exchange, index): RegisterOperation => {
    const id = history.length + index;
    const operation = {
      ...exchange,
      id,
      process: id,
      call: 2 * id,
      return: 2 * id + 1,
      outcome: 'ok',
    } as const;
    return exchange.output === undefined ? withoutEnd(operation) : operation;
  });
  return [...history, ...added];
}

describe.each(shapes)('with many timeouts and $name, ten steps for each operation', (shape) => {
  const history = simulate(seededDraw(1), { ...shape, operations, casPercent: 50, hidesSeen: true });

  test('find a linearization', () => {
    const [result] = checkOperations(model, history, { budget }).partitions;
    expect(result).toMatchObject({ verdict: 'linearizable', engine: 'search' });
    expect(verifyOrder(model, history, result?.order ?? [])).toBeUndefined();
  });

  test('find a compare-and-set that should have swapped', () => {
    const value = 10 * operations;
    const wrong = followedBy(history, [write(value), mismatch(value), read(value)]);
    const [result] = checkOperations(model, wrong, { budget }).partitions;
    expect(result).toMatchObject({ verdict: 'illegal', engine: 'search', completing: operations + 2 });
    expect(result?.violation).toMatchObject({
      core: [operations, operations + 1, operations + 2],
      support: [],
    });
  });
});

test('a wrong response among concurrent operations is found, unless a timeout explains it', () => {
  const verdicts = new Set<string>();
  for (let seed = 1; seed <= 40; seed++) {
    const draw = seededDraw(seed);
    const history = simulate(draw, { operations, clients: 5, infoPercent: 10, hidesSeen: true });
    verdicts.add(checkOperations(model, withFalseMismatch(draw, history), { budget }).verdict);
  }
  expect(verdicts).toEqual(new Set(['linearizable', 'illegal']));
});

test('each write that timed out explains one "not swapped", but not two', () => {
  const timeouts = 100;
  const history = (mismatches: number) =>
    followedBy(
      [],
      [
        ...Array.from({ length: timeouts }, (_, index) => ({ ...write(1_000 + index), output: undefined })),
        ...Array.from({ length: mismatches }, (_, index) => [write(1 + index), mismatch(1 + index)]).flat(),
      ],
    );
  expect(checkOperations(model, history(timeouts), { budget }).verdict).toBe('linearizable');
  expect(checkOperations(model, history(timeouts + 1), { budget }).verdict).toBe('illegal');
});

test('the responses that explain a violation are illegal on their own', () => {
  let illegal = 0;
  for (let seed = 1; seed <= 500; seed++) {
    const history = smallHistoryWithTimeouts(seededDraw(seed), 7);
    const violation = checkOperations(model, history, { engine: 'search' }).partitions[0]?.violation;
    if (violation === undefined) continue;
    illegal++;
    const weakened = history.map((each) => (violation.core.includes(each.id) ? each : withoutEnd(each)));
    expect([seed, bruteForce(model, weakened)]).toEqual([seed, false]);
  }
  expect(illegal).toBeGreaterThan(100);
});
