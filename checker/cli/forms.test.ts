/**
 * Tests the CLI on many variants of history files. Each must be parsed correctly or rejected with a reason.
 */
import { describe, expect, test } from '@jest/globals';
import { Readable } from 'node:stream';
import { type CheckOptions, checkOperations } from '../check.ts';
import { parseJsonLines } from '../formats/parse.ts';
import { kv, type KvInput, type KvOutput } from '../models/kv.ts';
import type { Operation } from '../operation.ts';
import { run } from './run.ts';
import { asChecked } from './result-text.ts';
import type { Anomaly } from '../result.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectGolden, expectError } = goldenFile(import.meta.dirname, 'forms');

/** Runs the command on a history, and compares any error or warning with the golden file. */
async function check(
  options: string,
  history: string | Uint8Array,
): Promise<{ readonly code: number; readonly output: string; readonly warnings: string }> {
  let [output, warnings] = ['', ''];
  const code = await run(['check', '-', '--model', ...options.split(' ')], {
    standardInput: Readable.from([Buffer.from(history)]),
    print: (text) => (output += text),
    complain: (text) => (warnings += text),
  });
  if (warnings !== '') expectGolden(warnings);
  return { code, output, warnings };
}

type Fields = Readonly<Record<string, unknown>>;
/** Formats events as JSON lines. */
const lines = (...events: readonly (readonly [process: unknown, type: string, f: string, more?: Fields])[]) =>
  events.map(([process, type, f, more]) => `${JSON.stringify({ process, type, f, ...more })}\n`).join('');
/** Formats sequential operations, each with its argument and its response. */
const calls = (
  ...operations: readonly (readonly [f: string, argument: unknown, response: unknown, more?: Fields])[]
) =>
  operations
    .map(([f, argument, response, more], process) =>
      lines(
        [process, 'invoke', f, { value: argument, ...more }],
        [process, 'ok', f, { value: response, ...more }],
      ),
    )
    .join('');

const linearizable = { code: 0, output: 'linearizable\n', warnings: '' };
const illegal = (output: RegExp) => ({ code: 1, output: expect.stringMatching(output) });
const refused = (why: RegExp) => ({ code: 64, output: '', warnings: expect.stringMatching(why) });
const written = calls(['write', 1, 1]);
const seen = calls(['write', 1, 1], ['read', null, 1]);

describe('clients', () => {
  test('may have names', async () => {
    const named = (response: number) =>
      lines(
        ['worker-1', 'invoke', 'write', { value: 1 }],
        ['nemesis', 'info', 'kill'],
        ['monitor', 'info', 'new leader'],
        ['worker-1', 'ok', 'write', { value: 1 }],
        ['worker-2', 'invoke', 'read'],
        ['worker-2', 'ok', 'read', { value: response }],
      );
    expect(await check('register', named(1))).toEqual(linearizable);
    expect(await check('register', named(5))).toMatchObject(illegal(/phantom: Process worker-2 .* 5 /));
  });

  test.each([
    lines([0, 'invoke', 'write', { value: 1 }], [0, 'fail', 'write', { value: 1 }]),
    lines([0, 'invoke', 'read']),
    lines(['nemesis', 'info', 'kill']),
  ])('without any response give an undecided verdict: %p', async (history) => {
    const nothing = { code: 3, output: expect.stringMatching(/^undecided: /) };
    expect(await check('register', history)).toMatchObject(nothing);
    expect(await check('queue', history.replaceAll('write', 'enqueue').replaceAll('read', 'dequeue'))).toMatchObject(nothing); // prettier-ignore
  });
});

describe('fields', () => {
  test.each<[string, string, RegExp]>([
    ['a write without a value', lines([0, 'invoke', 'write', { val: 1 }]), /^Line 1: .*"val"/],
['a read without a result', lines([0, 'invoke', 'read'], [0, 'ok', 'read', { result: 1 }]), /^Line 2: .*"result"/],
    ['another name for the key', calls(['write', 1, 1, { K: 'x' }]), /^Line 1: .*"K".*"key"/],
    ['a process of two parts', lines([[1, 2], 'invoke', 'read']), /^Line 1: .*"process"/],
    ['another name for the process', written.replaceAll('process', 'thread'), /^Line 1: .*"process".*"thread"/],
    ['a wrapper object', `{"name": "test", "events": [${written.trim().replace('\n', ',')}]}`, /"events"/],
    ['another form', 'who,what\n1,read\n', /^Line 1: .*"type": "invoke"/],
  ])('are rejected with %s', async (_name, history, why) => {
    expect(await check('register', history)).toEqual(refused(why));
  }); // prettier-ignore

  test('that are unknown are listed in a warning', async () => {
    const { code, warnings } = await check('register', calls(['write', 1, 1, { table: 'a' }]));
    expect([code, warnings]).toEqual([0, expect.stringMatching(/"table".*"key"/)]);
  });

  test('may have composite keys', async () => {
    const row = (id: number) => ({ key: { table: 'a', id } });
    const at = (id: number) =>
      calls(['write', 1, 1, row(1)], ['write', 2, 2, row(2)], ['read', null, 1, row(id)]);
    expect(await check('register', at(1))).toEqual(linearizable);
    expect(await check('register', at(2))).toMatchObject(illegal(/on key \{"id":2,"table":"a"\}/));
  });

  test('may have the key in the value, in JSON as in EDN', async () => {
    const keyed = calls(['write', ['x', 1], ['x', 1]], ['write', ['y', 2], ['y', 2]], ['read', ['x', null], ['x', 1]]); // prettier-ignore
    expect(await check('register --keyed', keyed)).toEqual(linearizable);
    expect(await check('register --keyed', written)).toEqual(refused(/^Line 1: .*\[key value\]/));
  });
});

describe('the order of lines', () => {
  const at = (process: number, f: string, value: unknown, from: number, to: number) =>
    lines([process, 'invoke', f, { value, time: from }], [process, 'ok', f, { value, time: to }]);

  test('is overridden by timestamps if client logs were concatenated', async () => {
    const writes = at(1, 'write', 1, 10, 20) + at(1, 'write', 2, 50, 60);
    expect(await check('register', writes + at(2, 'read', 1, 30, 40))).toMatchObject({
      code: 0,
      warnings: expect.stringMatching(/timestamps/),
    });
    const tooLate = at(2, 'read', 1, 70, 80);
    expect(await check('register', tooLate + writes)).toMatchObject(illegal(/stale read/));
    expect(await check('queue', at(2, 'dequeue', null, 70, 80) + at(1, 'enqueue', 1, 10, 20))).toMatchObject(illegal(/no order/)); // prettier-ignore
  });

  test('causes a warning if the verdict depends on lines with equal timestamps', async () => {
    const sorted = (begin: number) =>
      at(1, 'write', 1, 10, 20) + at(1, 'write', 2, 30, 40) + at(2, 'read', 1, begin, 50);
    const warning = { warnings: expect.stringMatching(/timestamp/) };
    expect(await check('register', sorted(40))).toMatchObject({ ...illegal(/stale read/), ...warning });
    expect(await check('register', sorted(41))).toMatchObject({ ...illegal(/stale read/), warnings: '' });
    // The operations of one process are sequential, however coarse its clock.
    const alone = at(1, 'write', 1, 10, 10) + at(1, 'read', null, 10, 10);
    expect(await check('register', alone)).toMatchObject({ ...illegal(/stale read/), warnings: '' });
  });

  test('is ignored if each line is a whole operation', async () => {
    const whole = (response: number, names: readonly string[]) =>
      [['read', response, 30, 40], ['write', 2, 50, 60], ['write', 1, 10, 20]]
        .map(([f, value, from, to], process) => ({ process, f, value, [names[0] ?? '']: from, [names[1] ?? '']: to }))
        .map((each) => `${JSON.stringify(each)}\n`)
        .join(''); // prettier-ignore
    const futureRead: Anomaly = 'read from the future';
    expect(await check('register', whole(1, ['start', 'end']))).toEqual(linearizable);
    expect(await check('register', whole(2, ['start', 'end']))).toMatchObject(
      illegal(new RegExp(futureRead)),
    );
    expect(await check('register', whole(2, ['call', 'return']))).toMatchObject(
      illegal(new RegExp(futureRead)),
    );
    const open = whole(2, ['start', 'end']).replace('"end":40', '"end":null');
    expect(await check('register', open)).toEqual(linearizable);
    expectError(() => parseJsonLines(open), 'bad-format', 'checkOperations');
  });

  test.each([
    ['2026-03-01T00:00:01.000Z', '2026-03-01T00:00:01.001Z', '2026-03-01T00:00:01.002Z'],
    ['2026-03-01 00:00:01,1', '2026-03-01 00:00:01,12', '2026-03-01 00:00:01,123'],
    ['2026-03-01T01:00:59+01:00', '2026-03-01T00:01:00Z', '2026-02-28T20:01:01.000000-0400'],
  ])('may be given by dates: %s', async (first, second, third) => {
    const dated = (process: number, f: string, value: unknown, time: string) =>
      lines([process, 'invoke', f, { value, time }], [process, 'ok', f, { value, time }]);
    const later = dated(2, 'read', null, third) + dated(1, 'write', 1, first);
    expect(await check('register', later)).toMatchObject(illegal(/stale read.*began at 2026-03-01T/));
    const between = dated(1, 'write', 1, first) + dated(1, 'write', 2, third) + dated(2, 'read', 1, second);
    expect(await check('register', between)).toMatchObject({ code: 0 });
  });

  test('is used if a call was merely logged late', async () => {
    // The timestamps alone would allow the second write to come first. The line order rules that out.
    const history = [
      [1, 'invoke', 'write', { value: 1, time: 10 }],
      [2, 'invoke', 'read', { time: 11 }],
      [1, 'ok', 'write', { value: 1, time: 20 }],
      [3, 'invoke', 'write', { value: 2, time: 19 }],
      [3, 'ok', 'write', { value: 2, time: 30 }],
      [2, 'ok', 'read', { value: null, time: 40 }],
      [3, 'invoke', 'read', { time: 41 }],
      [3, 'ok', 'read', { value: 1, time: 50 }],
    ] as const;
    expect(await check('register', lines(...history))).toMatchObject({
      ...illegal(/stale read/),
      warnings: '',
    });
  });

  test.each([
    ['an index', lines([1, 'invoke', 'read', { index: 2 }], [2, 'invoke', 'read', { index: 0 }]), /^Line 2: .*index.* 2 .* 0/],
    ['a time without a day', at(1, 'write', 1, 10, 20).replace('20', '"10:15:07"'), /^Line 2: .*"10:15:07"/],
    ['two runs', at(1, 'write', 1, 10, 20) + at(1, 'read', null, 10, 20), /^Line 3: .*time.* 20 .* 10/],
  ])('is rejected if contradicted by %s', async (_name, history, why) => {
    expect(await check('register', history)).toEqual(refused(why));
  }); // prettier-ignore
});

describe('numbers with many digits', () => {
  const [old, newer] = ['1789442762673427900', '1789442762673427901'];
  const jsonl = calls(['write', 1, 1], ['write', 2, 2], ['read', null, 1]);
  const edn = (text: string) =>
    text
      .replaceAll(/"(\w+)":/g, ':$1 ')
      .replaceAll(/"(\w+)"/g, ':$1')
      .replaceAll('null', 'nil');
  const long = (text: string) => text.replaceAll('e":1}', `e":${old}}`).replaceAll('e":2}', `e":${newer}}`);

  test.each([['JSON', long(jsonl)], ['EDN', edn(long(jsonl))]])('are distinguished in %s', async (_name, history) => {
    expect(await check('register', history)).toMatchObject(illegal(new RegExp(`read ${old} .* value ${newer}`)));
    expect(await check('register', history.replaceAll(newer, old))).toEqual(linearizable);
  }); // prettier-ignore

  test('can be elements and keys too', async () => {
    const queue = long(calls(['enqueue', 1, 1], ['enqueue', 2, 2], ['dequeue', null, 2]));
    expect(await check('queue', queue)).toMatchObject(illegal(new RegExp(newer)));
    const keys = written.replace('}', `,"key":${old}}`).replace('}\n{', `}\n{"key":${old},`);
    expect(await check('register --json', keys)).toMatchObject({ output: expect.stringMatching(`"${old}"`) });
  });
});

describe('responses', () => {
  test('of a compare-and-set may be true or false', async () => {
    const after = (from: number, swapped: boolean, value: number) =>
      calls(['write', 1, 1], ['cas', [from, 2], swapped], ['read', null, value]);
    expect(await check('cas-register', after(0, false, 1))).toEqual(linearizable);
    expect(await check('cas-register', after(1, true, 2))).toEqual(linearizable);
    expect(await check('cas-register', after(1, false, 2))).toMatchObject(illegal(/aborted read/));
  });

  test.each([undefined, null, true, 'OK', 1, '1', {}])('%p acknowledges a write', async (response) => {
    expect(await check('register', calls(['write', 1, response]))).toEqual(linearizable);
  });

  test.each<[string, string, unknown, unknown]>([
    ['register', 'write', 1, 'ErrVersion'],
    ['kv', 'put', 'a', 'ErrVersion'],
    ['queue', 'enqueue', 7, false],
    ['mutex', 'acquire', null, false],
    ['set', 'add', 5, 1],
    ['set', 'contains', 1, 1],
    ['cas-register', 'cas', [1, 2], 0],
    ['cas-register', 'cas', [1, 2], { swapped: 'no' }],
  ])(
    'that may indicate a failure are rejected: %s, %s of %p returned %p',
    async (model, f, argument, response) => {
      expect(await check(model, calls([f, argument, response]))).toEqual(refused(new RegExp(`^Line 2: .*${f} .*"fail"`))); // prettier-ignore
    },
  );

  test('are rejected for a different transaction or a list append', async () => {
    const txn = (argument: unknown, response: unknown) => check('multi-register', calls(['txn', argument, response]));
    expect(await txn([['write', 'x', 1], ['read', 'x', null]], [['write', 'x', 1], ['read', 'x', 1]])).toEqual(linearizable);
    expect(await txn([['r', 'x', null]], [['r', 'y', 1]])).toEqual(refused(/^Line 2: .*txn.*"y"/));
    expect(await txn([['append', 'x', 1]], null)).toEqual(refused(/^Line 1: .*\["append","x",1\]/));
  }); // prettier-ignore

  test('distinguish the owners of a lock, whatever their names', async () => {
    const by = (other: unknown) => check('mutex', calls(['acquire', 1, 1], ['release', other, other]));
    expect(await by(1)).toEqual(linearizable);
    expect(await by(2)).toMatchObject(illegal(/release by 2/));
  });
});

describe('the initial state', () => {
  const zero = calls(['read', null, 0]);
  test('is null, or the value of --initial', async () => {
    expect(await check('register', zero)).toMatchObject({
      code: 1,
      warnings: expect.stringMatching(/--initial/),
    });
    expect(await check('register --initial 0', zero)).toEqual(linearizable);
    expect(await check('register --initial "0"', zero)).toMatchObject({ code: 1 });
    const txn = calls(['txn', [['r', 'x', null], ['r', 'y', null]], [['r', 'x', 0], ['r', 'y', null]]]); // prettier-ignore
    expect(await check('multi-register --initial {"x":0}', txn)).toEqual(linearizable);
    expect(await check('multi-register --initial {:y,0}', txn)).toMatchObject({ code: 1 });
  });

  test.each([
    ['register', calls(['read', null, 0], ['write', 0, 0])],
    [
      'register',
      calls(['read', null, 0]) + lines([9, 'invoke', 'write', { value: 0 }], [9, 'fail', 'write']),
    ],
    ['multi-register', calls(['txn', [['r', 'x', null]], [['r', 'x', 7]]])],
  ])('is suggested as the cause if a value was read before any write of it: %s', async (model, history) => {
    const hint = { code: 1, warnings: expect.stringMatching(/--initial/) };
    expect(await check(model, history)).toMatchObject(hint);
    const writtenBefore = calls(['write', 0, 0], ['write', 1, 1], ['read', null, 0]);
    expect(await check('register', writtenBefore)).toMatchObject({ code: 1, warnings: '' });
  });

  test('of an absent key differs between kv and kv-empty, and the other model is suggested', async () => {
    const hint = (model: string) => ({ code: 1, warnings: expect.stringMatching(`--model ${model}\\.`) });
    expect(await check('kv', calls(['get', null, '']))).toMatchObject(hint('kv-empty'));
    expect(await check('kv-empty', calls(['get', null, null]))).toMatchObject(hint('kv'));
  });

  test.each([
    ['queue --initial 0', /--initial .*multi-register.* queue/],
    ['multi-register --initial 0', /\{"x": 0, "y": 0\}/],
    ['register --initial [0,1]', /\[0,1\]/],
  ])('is rejected with %s', async (options, why) => {
    expect(await check(options, zero)).toEqual(refused(why));
  });
});

describe('files', () => {
  const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le');
  const events = seen.trim().split('\n');
  test.each<[string, string | Uint8Array]>([
    ['a byte-order mark', `\uFEFF${seen}`],
    ['UTF-16', utf16(seen)],
    ['Windows line endings', seen.replaceAll('\n', '\r\n')],
    ['empty lines, and no newline at the end', `\n${seen.replaceAll('\n', '\n\n')}`.trimEnd()],
    ['one JSON array', `[${events.join(',')}]`],
    ['a JSON array over many lines', JSON.stringify(events.map((each) => JSON.parse(each) as unknown), null, 2)],
    ['the columns of history.txt', '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n:nemesis\t:info\t:start\tnil\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\t:late [\n'],
  ])('are read with %s', async (_name, text) => {
    expect(await check('register', text)).toEqual(linearizable);
  }); // prettier-ignore

  test('have lists in the columns of history.txt', async () => {
    const columns = (...events: readonly string[]) => events.map((each) => `${each.replaceAll(' ', '\t')}\n`).join('');
    const pair = (f: string, argument: string, response = argument) => columns(`0 :invoke :${f} ${argument}`, `0 :ok :${f} ${response}`);
    const swapped = pair('write', '1') + pair('cas', '[1,2]') + pair('read', 'nil', '2');
    expect(await check('cas-register', swapped)).toEqual(linearizable);
    expect(await check('set', pair('add', '1') + pair('read', 'nil', '#{1}'))).toEqual(linearizable);
    expect(await check('multi-register', pair('txn', '[[:w,1,2],[:r,1,nil]]', '[[:w,1,2],[:r,1,2]]'))).toEqual(linearizable);
    expect(await check('register', columns(':nemesis :info :kill ("n1","n2")') + pair('write', '1'))).toEqual(linearizable);
    const keyed = pair('write', '[7,1]') + pair('read', '[7,nil]', '[7,2]');
    expect(await check('register --keyed', keyed)).toMatchObject(illegal(/phantom.*on key 7/));
    expect(await check('register', keyed)).toEqual(refused(/^Line 1: .*\[7,1\].*--keyed/));
    expect(await check('register', pair('write', '[7'))).toEqual(refused(/^Line 1: .*EDN/));
  }); // prettier-ignore

  test('may be a Jepsen log with other lines in between', async () => {
    const log = (
      response: number,
    ) => `2026-03-01 10:00:00,000 INFO main - jepsen.core Running test:\n{:name "register"}
INFO [jepsen worker 0] jepsen.util 0\t:invoke\t:write\t1\nINFO [jepsen worker 0] jepsen.util 0\t:ok\t:write\t1
WARN jepsen.db slow\nINFO [jepsen worker 1] jepsen.util 1\t:invoke\t:read\tnil\nINFO [jepsen worker 1] jepsen.util 1\t:ok\t:read\t${response}\n`;
    expect(await check('register', log(1))).toEqual(linearizable);
    expect(await check('register', log(2))).toMatchObject(illegal(/phantom/));
  });

  test('may be a Porcupine visualization', async () => {
    const html = (...History: readonly string[]) => {
      const its = History.map((Description, at) => ({ ClientId: at, Start: 2 * at, End: 2 * at + 1, Description }));
      return `<!doctype html>\n<script>\n  const data = ${JSON.stringify({ Partitions: [{ History: its }] })}\n</script>`;
    };
    expect(await check('kv-empty', html("put('0', 'a')", "append('0', 'b')", "get('0') -> 'ab'"))).toEqual(linearizable);
    expect(await check('kv-empty', html("put('0', 'a')", "get('0') -> ''"))).toMatchObject(illegal(/get → ""/));
    expect(await check('kv-empty', html("lock('0')"))).toEqual(refused(/lock\('0'\)/));
    expect(await check('kv-empty', '<html></html>')).toEqual(refused(/Porcupine/));
  }); // prettier-ignore

  test.each<[string, string | Uint8Array, RegExp]>([
    ['an old code page', Buffer.from(calls(['write', 'ü', 'ü']), 'latin1'), /^standard input is not UTF-8/],
    ['values nested too deep', calls(['write', 1, 1]).replace('1}', `${'['.repeat(9000)}${']'.repeat(9000)}}`), /^Line 1: .* 200/],
    ['a broken line', `${written}{"process":\n${written}`, /^Line 3: .*JSON/],
    ['a broken event in EDN', '{:process 0\n{:process 1}\n', /^Line 1: .*EDN/],
    ['columns without a final newline', '0\t:invoke\t:write\t12', /^Line 1: .*newline/],
  ])('are rejected with %s', async (_name, text, why) => {
    expect(await check('register', text)).toEqual(refused(why));
  }); // prettier-ignore

  test.each([
    ['JSON lines', `${seen}{"process":7,"type":"inv`, 5],
    ['a character', Buffer.from(`${seen}{"process":"ü`).subarray(0, -1), 5],
    ['a JSON array', `[${events.join(',\n')},\n{"pro`, 5],
    ['EDN', '{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value nil}\n{:process 0, :ty', 3],
  ])('that are truncated drop the last event, with a warning: %s', async (_name, text, line) => {
const warnings = expect.stringMatching(`^Line ${line}\\b`);
    expect(await check('register', text)).toEqual({ ...linearizable, warnings });
  }); // prettier-ignore
});

describe('explanations', () => {
  test('distinguish the string "1" from the number 1', async () => {
    const result = await check('register', calls(['write', '1', '1'], ['read', null, 1]));
    expect(result).toMatchObject(illegal(/number 1.*string "1"/));
    expectGolden(result.output);
  });

  test('show the part in which long values differ', async () => {
    const marks = (from: number, to: number) =>
      Array.from({ length: to - from }, (_, each) => `<${from + each}>`).join('');
    const [whole, lacking] = [marks(0, 900), marks(0, 500) + marks(501, 900)];
    const kv = await check('kv', calls(['put', whole, null], ['get', null, whole], ['get', null, lacking]));
    expect(kv).toMatchObject(illegal(/<499><501>/));
    const register = await check('register', calls(['write', whole, null], ['write', lacking, null], ['read', null, whole])); // prettier-ignore
    expect(register).toMatchObject(illegal(/<499><500>.*<499><501>/));
    for (const { output } of [kv, register]) expect(output.length).toBeLessThan(700);
  });

  test('name command-line flags instead of library options', () => {
    const reasonOf = (options: CheckOptions) => {
      const history = [1, 2, 3].map((id) => ({
        id,
        process: id,
        call: id,
        return: Infinity,
        outcome: 'info',
        output: undefined,
        input: { f: 'put', key: 'x', value: `${id}` },
      })) as Operation<KvInput, KvOutput>[];
      const get = { ...history[0], id: 9, return: 9, outcome: 'ok', input: { f: 'get', key: 'x' }, output: { value: '9' } } as Operation<KvInput, KvOutput>; // prettier-ignore
      const whole = [...history, get];
      return asChecked(checkOperations(kv(), whole, options), whole).reason;
    };
    expect(reasonOf({ budget: { steps: 2 } })).toMatch(/--steps/);
    expect(reasonOf({ signal: { aborted: true } })).toMatch(/--seconds/);
  });
});

test('an internal error exits with code 70', async () => {
  const cause = 'the terminal is gone';
  let complaint = '';
  const code = await run(['check', '-', '--model', 'register'], {
    standardInput: Readable.from([Buffer.from(seen)]),
    print: () => {
      throw new TypeError(cause);
    },
    complain: (text) => (complaint += text),
  });
  expect([code, complaint]).toEqual([70, expect.stringContaining(`TypeError: ${cause}`)]);
  expectGolden(complaint.split('\n')[0]);
});
