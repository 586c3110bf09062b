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
import { goldenFile } from './testing/golden.ts';

/** An operation from an untyped caller, in which any field may be missing or invalid. */
type Written = Readonly<Record<string, unknown>>;

const { expectError } = goldenFile(import.meta.dirname, 'validate');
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

const wrong: readonly (readonly [string, Written, string, RegExp])[] = [
  ['no outcome', withoutOutcome, 'bad-outcome', /^operations\[1\] \(id 8\).* outcome undefined/],
  ['an invalid outcome', { ...read, outcome: 'OK' }, 'bad-outcome', /outcome "OK"/],
  ['no call', withoutCall, 'bad-position', /^operations\[1\] \(id 8\).* call undefined/],
  ['a call that is NaN', { ...read, call: NaN }, 'bad-position', /call NaN/],
  ['no return', withoutReturn, 'bad-position', /return undefined/],
  ['a return before the call', { ...read, return: 2 }, 'bad-position', /return 2/],
  ['a return that is a string', { ...read, return: '4' }, 'bad-position', /return "4"/],
  ['an input without f', { ...read, input: { key } }, 'bad-input', /input\.f .*undefined/],
  [
    'an unsupported input',
    { ...read, input: { f: 'get', key } },
    'bad-input',
    /input\.f .*"get".*"read", "write", "cas"/,
  ],
];

const model = casRegister<number>({ initial: 0 });
const entryPoints: Readonly<Record<string, (history: never) => unknown>> = {
  checkOperations: (history) => checkOperations(model, history),
  checkOperationsVerbose: (history) => checkOperationsVerbose(model, history),
  toColumns: (history) => toColumns(model, history),
  bruteForce: (history) => bruteForce(model, history),
  verifyOrder: (history) => verifyOrder(model, history, []),
};

describe.each(Object.entries(entryPoints))('%s rejects an operation with', (_name, enter) => {
  test.each(wrong)('%s', (_what, operation, code, details) => {
    const history = [write, operation] as never;
    expect(() => enter(history)).toThrow(HistoryError);
    expectError(() => enter(history), code, details);
  });
});

test('checkOperationsInWorkers rejects an invalid operation', async () => {
  const source = {
    module: import.meta.resolve('./index.ts'),
    export: 'casRegister',
    arguments: [{ initial: 0 }],
  };
  await expect(checkOperationsInWorkers(source, [write, withoutOutcome] as never)).rejects.toThrow(
    HistoryError,
  );
});

test('events with an invalid kind or outcome are rejected', () => {
  const call = { kind: 'call', id: 1, process: 1, input: { f: 'read', key } };
  const events = (last: Written) => [call, last] as never;
  expectError(
    () => checkEvents(model, events({ kind: 'return', id: 1, outcome: 'OK' })),
    'bad-outcome',
    'Event 1',
    '"OK"',
  );
  expectError(
    () => checkEvents(model, events({ kind: 'returns', id: 1 })),
    'bad-format',
    'Event 1',
    'returns',
  );
});

test('Monitor and ColumnsBuilder reject unsupported inputs and outcomes', () => {
  const monitor = new Monitor(model);
  expectError(() => monitor.invoke(1, { f: 'get', key } as never), 'bad-input', '"get"');
  monitor.invoke(1, { f: 'read', key });
  expectError(() => monitor.complete(1, 'OK' as never, { value: 5 }), 'bad-outcome', 'Operation 1', '"OK"');
  expect(monitor.complete(1, 'ok', { value: 5 }).verdict).toBe('illegal');

  const builder = new ColumnsBuilder(0);
  const row = builder.begin(1, 1, key, 0, { does: 'nothing' });
  expectError(() => builder.end(row, 'OK' as never, 1, { does: 'read', value: 5 }), 'bad-outcome', 'Row 0');
});

test('a built-in model accepts only its own operations, and a model without `knows` accepts any', () => {
  const check = <State extends ModelState, Input, Output>(its: Model<State, Input, Output>, input: Written) =>
    checkOperations(its, [{ ...write, input }] as never);
  expectError(() => check(kv(), { f: 'read', key }), 'bad-input', '"get", "put", "append", "delete"');
  const counter: Model<number> = {
    name: 'counter',
    init: () => 0,
    step: (count) => count + 1,
  };
  expect(check(counter, { g: 1 }).verdict).toBe('linearizable');
});
