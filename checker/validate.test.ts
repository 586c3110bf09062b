import { describe, expect, test } from '@jest/globals';
import {
  bruteForce,
  casRegister,
  checkEvents,
  checkOperations,
  checkOperationsVerbose,
  ColumnsBuilder,
  HistoryError,
  kv,
  type Model,
  type ModelState,
  Monitor,
  toColumns,
  verifyOrder,
} from './index.ts';
import { checkOperationsInWorkers } from './workers/index.ts';

/** As a caller without a compiler writes it: nothing of it needs to be there, or right. */
type Written = Readonly<Record<string, unknown>>;

const key = 'x';
const write = {
  id: 7,
  process: 1,
  input: { f: 'write', key, value: 1 },
  output: {},
  call: 1,
  return: 2,
  outcome: 'ok',
};
const read = { ...write, id: 8, input: { f: 'read', key }, output: { value: 0 }, call: 3, return: 4 };
const { outcome: _outcome, ...withoutOutcome } = read;
const { call: _call, ...withoutCall } = read;
const { return: _return, ...withoutReturn } = read;

const wrong: readonly (readonly [string, Written, string])[] = [
  ['no outcome', withoutOutcome, 'operations[1] (id 8) has the outcome undefined: it must be "ok", "info"'],
  ['another outcome', { ...read, outcome: 'OK' }, 'has the outcome "OK"'],
  ['no call', withoutCall, 'operations[1] (id 8) has the call undefined: it must be a finite number'],
  ['a call that is no number', { ...read, call: NaN }, 'has the call NaN'],
  ['no return', withoutReturn, 'has the return undefined: where the outcome is "ok" it must be a number'],
  ['a return before the call', { ...read, return: 2 }, 'has the return 2'],
  ['a return that is a text', { ...read, return: '4' }, 'has the return "4"'],
  ['an input without a function', { ...read, input: { key } }, 'input.f is undefined'],
  [
    'an input that the model does not know',
    { ...read, input: { f: 'get', key } },
    'input.f is "get"; the model cas-register knows "read", "write", "cas".',
  ],
];

const model = casRegister<number>({ initial: 0 });
const entrances: Readonly<Record<string, (history: never) => unknown>> = {
  checkOperations: (history) => checkOperations(model, history),
  checkOperationsVerbose: (history) => checkOperationsVerbose(model, history),
  toColumns: (history) => toColumns(model, history),
  bruteForce: (history) => bruteForce(model, history),
  verifyOrder: (history) => verifyOrder(model, history, []),
};

describe.each(Object.entries(entrances))('%s refuses an operation with', (_name, enter) => {
  test.each(wrong)('%s', (_what, operation, message) => {
    const history = [write, operation] as never;
    expect(() => enter(history)).toThrow(HistoryError);
    expect(() => enter(history)).toThrow(message);
  });
});

test('so do threads', async () => {
  const source = {
    module: import.meta.resolve('./index.ts'),
    export: 'casRegister',
    arguments: [{ initial: 0 }],
  };
  await expect(checkOperationsInWorkers(source, [write, withoutOutcome] as never)).rejects.toThrow(
    HistoryError,
  );
});

test('events are refused with a kind or an outcome that there is not', () => {
  const call = { kind: 'call', id: 1, process: 1, input: { f: 'read', key } };
  const events = (last: Written) => [call, last] as never;
  expect(() => checkEvents(model, events({ kind: 'return', id: 1, outcome: 'OK' }))).toThrow(
    'Event 1 has the outcome "OK"',
  );
  expect(() => checkEvents(model, events({ kind: 'returns', id: 1 }))).toThrow(
    'Event 1 has the kind returns: it must be "call" or "return"',
  );
});

test('the monitor and the builder of columns refuse what they do not know', () => {
  const monitor = new Monitor(model);
  expect(() => monitor.invoke(1, { f: 'get', key } as never)).toThrow('input.f is "get"');
  monitor.invoke(1, { f: 'read', key });
  expect(() => monitor.complete(1, 'OK' as never, { value: 5 })).toThrow('Operation 1 has the outcome "OK"');
  expect(monitor.complete(1, 'ok', { value: 5 }).verdict).toBe('illegal');

  const builder = new ColumnsBuilder(0);
  const row = builder.begin(1, 1, key, 0, { does: 'nothing' });
  expect(() => builder.end(row, 'OK' as never, 1, { does: 'read', value: 5 })).toThrow(
    'Row 0 has the outcome',
  );
});

test('every model knows its own operations, and a model of the user any', () => {
  const check = <State extends ModelState, Input, Output>(its: Model<State, Input, Output>, input: Written) =>
    checkOperations(its, [{ ...write, input }] as never);
  expect(() => check(kv(), { f: 'read', key })).toThrow(
    'the model kv knows "get", "put", "append", "delete".',
  );
  const counter: Model<number> = {
    name: 'counter',
    init: () => 0,
    step: (count) => count + 1,
  };
  expect(check(counter, { g: 1 }).verdict).toBe('linearizable');
});
