import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { HistoryError } from '../operation.ts';
import { checkOperations } from '../check.ts';
import { catalogue } from './catalogue.ts';
import { DataReader } from './data-reader.ts';
import { eventsOf, type HistoryEvent, Pairing, pairEvents } from './event.ts';
import { formatEdn, formatJsonLines } from './format.ts';
import { parseEdn, parseJsonLines } from './parse.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectError } = goldenFile(import.meta.dirname, 'formats');

const value = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(null, true, false),
    fc.integer(),
    // Avoid integers beyond 2^53: the parser reads them as bigints, so they would not round-trip.
    fc
      .double({ noNaN: true, noDefaultInfinity: true })
      .map((number) => (Number.isInteger(number) && !Number.isSafeInteger(number) ? 0.5 : number + 0)),
    fc.string(),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom('from', 'to', 'swapped'), tie('value'), {
      maxKeys: 2,
      noNullPrototype: true,
    }),
  ),
})).value;

const event: fc.Arbitrary<HistoryEvent> = fc
  .record({
    process: fc.nat(9),
    type: fc.constantFrom('invoke', 'ok', 'info', 'fail'),
    f: fc.constantFrom('read', 'write', 'cas'),
    value,
    key: fc.string(),
    time: fc.nat(),
  })
  .map((each) => each);

describe('both formats round-trip', () => {
  test('JSON lines', async () => {
    await fc.assert(
      fc.property(fc.array(event), (events) => {
        expect(parseJsonLines(formatJsonLines(events))).toEqual(JSON.parse(JSON.stringify(events)));
      }),
    );
  });

  test('EDN, with the key in the value', async () => {
    await fc.assert(
      fc.property(fc.array(event), (events) => {
        expect(parseEdn(formatEdn(events), true)).toEqual(events);
      }),
    );
  });

  test('operations can be converted to events and back', () => {
    const text = [
      '{:process 0, :type :invoke, :f :write, :value 5}',
      '{:process 1, :type :invoke, :f :read, :value nil}',
      '{:process 0, :type :ok, :f :write, :value 5}',
      '{:process 1, :type :info, :f :read, :value nil}',
    ].join('\n');
    expect(eventsOf(pairEvents(parseEdn(text)))).toEqual(parseEdn(text));
  });
});

describe('EDN', () => {
  test('is read as Clojure writes it', () => {
    const text = `; a comment
      #jepsen.history.Op{:index 0, :time 17, :type :invoke, :process 3, :f :cas, :value ["k" [1 2]]}
      #_ {:ignored true}
      {:type :info :process :nemesis :f :start :value nil}
      {:type :ok, :process 3, :f :cas, :value ["k" [1 2]], :error "a \\"quote\\" and\n a line"}`;
    expect(parseEdn(text, true)).toEqual([
      { process: 3, type: 'invoke', f: 'cas', key: 'k', value: [1, 2], time: 17 },
      { process: 3, type: 'ok', f: 'cas', key: 'k', value: [1, 2] },
    ]);
  });

  test('supports all literal types', () => {
    const read: unknown[] = [];
    new DataReader('edn').add(
      '[1 -2 +3 4N 12345678901234567890 1.5 2e3 3.0M nil true ##NaN \\a \\newline \\u0041 #{1} (a b)]\n',
      (value) => read.push(value),
    );
    expect(read).toEqual([
      1, -2, 3, 4, 12345678901234567890n, 1.5, 2000, 3, null, true, NaN, 'a', '\n', 'A', [1], ['a', 'b'],
    ]); // prettier-ignore
  });

  test.each(['{:a', '[1 2', '"never ends', '{:a 1 :b}', ']', '['.repeat(300), '\\'])(
    'with a syntax error is rejected: %p',
    (text) => {
      expect(() => parseEdn(`{:process 1, :type :ok, :f :read}\n${text}`)).toThrow(HistoryError);
    },
  );
});

describe('invalid event lines', () => {
  test.each([
    ['{"process": 1', /^Line 2: .*JSON/],
    ['[]', /Line 2: .*\[\]/],
    ['7', /Line 2: .* 7/],
    ['{"process": 1, "type": "done", "f": "read"}', /Line 2: .*"type".*"done"/],
    ['{"process": 1, "type": "ok"}', /Line 2: .*"f"/],
  ])('are rejected with their line number: %s', (line, message) => {
    expectError(
      () => parseJsonLines(`{"process": 1, "type": "invoke", "f": "read"}\n${line}\n`),
      'bad-format',
      message,
    );
  });

  test('nemesis events are skipped', () => {
    expect(parseJsonLines('{"process": "nemesis", "type": "info", "f": "kill", "value": {}}\n')).toEqual([]);
  });

  test('a process may not have two open operations, or complete one that it did not invoke', () => {
    const invoke = { process: 1, type: 'invoke', f: 'read', key: 'x', value: null } as const;
    const expectRejected = (events: HistoryEvent[], details: RegExp) =>
      expectError(() => pairEvents(events), 'bad-position', details);
    expectRejected([invoke, invoke], /^Event 1: process 1 /);
    expectRejected([{ ...invoke, type: 'ok' }], /^Event 0: process 1 /);
    expectRejected([invoke, { ...invoke, type: 'ok', f: 'write' }], /^Event 1: .*write.*read/);
    expectRejected([invoke, { ...invoke, type: 'ok', key: 'y' }], /^Event 1: .*key y.*key x/);
  });
});

describe('the catalogue', () => {
  const check = (model: string, lines: readonly object[]) => {
    const entry = catalogue[model]?.();
    if (entry === undefined) throw new RangeError(`There is no model ${model}.`);
    const pairing = new Pairing(entry);
    for (const event of parseJsonLines(lines.map((line) => JSON.stringify(line)).join('\n')))
      pairing.add(event);
    return checkOperations(entry.model, pairing.operations);
  };
  const pair = (f: string, argument: unknown, response: unknown, process = 1) => [
    { process, type: 'invoke', f, key: 'k', value: argument },
    { process, type: 'ok', f, key: 'k', value: response },
  ];

  test.each([
    ['register', [...pair('write', 1, 1), ...pair('read', null, 1)], [...pair('read', null, 1)]],
    ['cas-register', [...pair('cas', { from: null, to: 1 }, { swapped: true }), ...pair('read', null, 1)], [...pair('cas', { from: 2, to: 1 }, { swapped: true })]],
    ['cas-register', [...pair('cas', [null, 1], [null, 1])], [...pair('cas', [2, 1], [2, 1])]],
    ['kv', [...pair('append', 'a', 'a'), ...pair('get', null, 'a')], [...pair('get', null, 'a')]],
    ['list-append', [...pair('append', 1, 1), ...pair('read', null, [1])], [...pair('read', null, [1])]],
    ['queue', [...pair('enqueue', 1, 1), ...pair('dequeue', null, 1)], [...pair('dequeue', null, 1)]],
    ['set', [...pair('add', 1, 1), ...pair('read', null, [1]), ...pair('contains', 1, true)], [...pair('contains', 1, true)]],
    ['mutex', [...pair('acquire', null, null), ...pair('release', null, null)], [...pair('release', null, null)]],
  ])('supports %s', (model, right, wrong) => {
    expect(check(model, right)).toMatchObject({ verdict: 'linearizable', partitions: [{ key: 'k' }] });
    expect(check(model, wrong)).toMatchObject({ verdict: 'illegal' });
  }); // prettier-ignore

  test('lists the supported operations when it rejects one', () => {
    expectError(() => check('mutex', pair('read', null, 1)), 'bad-input', 'read', 'acquire', 'release');
  });
});
