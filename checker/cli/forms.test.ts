/** The forms in which people bring histories: each is read rightly, or refused with its reason. */
import { describe, expect, test } from '@jest/globals';
import { Readable } from 'node:stream';
import { type CheckOptions, checkOperations } from '../check.ts';
import { parseJsonLines } from '../formats/parse.ts';
import { kv, type KvInput, type KvOutput } from '../models/kv.ts';
import type { Operation } from '../operation.ts';
import { run } from './run.ts';
import { asChecked } from './result-text.ts';

async function check(
  options: string,
  history: string | Uint8Array,
): Promise<{ readonly code: number; readonly told: string; readonly remarks: string }> {
  let [told, remarks] = ['', ''];
  const code = await run(['check', '-', '--model', ...options.split(' ')], {
    standardInput: Readable.from([Buffer.from(history)]),
    print: (text) => (told += text),
    complain: (text) => (remarks += text),
  });
  return { code, told, remarks };
}

type Fields = Readonly<Record<string, unknown>>;
/** Lines of JSON, of which each begins with these fields. */
const lines = (...events: readonly (readonly [process: unknown, type: string, f: string, more?: Fields])[]) =>
  events.map(([process, type, f, more]) => `${JSON.stringify({ process, type, f, ...more })}\n`).join('');
/** One operation after the other, each with its argument and its answer. */
const calls = (
  ...operations: readonly (readonly [f: string, asked: unknown, answer: unknown, more?: Fields])[]
) =>
  operations
    .map(([f, asked, answer, more], process) =>
      lines(
        [process, 'invoke', f, { value: asked, ...more }],
        [process, 'ok', f, { value: answer, ...more }],
      ),
    )
    .join('');

const linearizable = { code: 0, told: 'linearizable\n', remarks: '' };
const illegal = (told: RegExp) => ({ code: 1, told: expect.stringMatching(told) });
const refused = (why: RegExp) => ({ code: 64, told: '', remarks: expect.stringMatching(why) });
const written = calls(['write', 1, 1]);
const seen = calls(['write', 1, 1], ['read', null, 1]);

describe('clients', () => {
  test('may have names', async () => {
    const named = (answer: number) =>
      lines(
        ['worker-1', 'invoke', 'write', { value: 1 }],
        ['nemesis', 'info', 'kill'],
        ['monitor', 'info', 'new leader'],
        ['worker-1', 'ok', 'write', { value: 1 }],
        ['worker-2', 'invoke', 'read'],
        ['worker-2', 'ok', 'read', { value: answer }],
      );
    expect(await check('register', named(1))).toEqual(linearizable);
    expect(await check('register', named(5))).toMatchObject(illegal(/Process worker-2 saw the value 5/));
  });

  test.each([
    lines([0, 'invoke', 'write', { value: 1 }], [0, 'fail', 'write', { value: 1 }]),
    lines([0, 'invoke', 'read']),
    lines(['nemesis', 'info', 'kill']),
  ])('of whom none was answered show nothing: %p', async (history) => {
    const nothing = { code: 3, told: expect.stringMatching(/^undecided: no operation was answered/) };
    expect(await check('register', history)).toMatchObject(nothing);
    expect(await check('queue', history.replaceAll('write', 'enqueue').replaceAll('read', 'dequeue'))).toMatchObject(nothing); // prettier-ignore
  });
});

describe('fields', () => {
  test.each<[string, string, RegExp]>([
    ['a write without a value', lines([0, 'invoke', 'write', { val: 1 }]), /^Line 1: a write has no value\. Not read: "val"/],
    ['a read without an answer', lines([0, 'invoke', 'read'], [0, 'ok', 'read', { result: 1 }]), /^Line 2: a read was answered without a value\. Not read: "result"/],
    ['another name for the key', calls(['write', 1, 1, { K: 'x' }]), /^Line 1: it has a field "K", which must have the name "key"/],
    ['a process of two parts', lines([[1, 2], 'invoke', 'read']), /^Line 1: its process is neither a number nor a name/],
    ['another name for the process', written.replaceAll('process', 'thread'), /^Line 1: its process is missing: the field .* must have this name\. Not read: "thread"/],
    ['the history in a list of theirs', `{"name": "test", "events": [${written.trim().replace('\n', ',')}]}`, /a list "events": if that is the history, give it alone/],
    ['another form', 'who,what\n1,read\n', /^Line 1: .* A history has a line for each call and for each answer, such as/],
  ])('are refused with %s', async (_name, history, why) => {
    expect(await check('register', history)).toEqual(refused(why));
  }); // prettier-ignore

  test('that are not known are named', async () => {
    const { code, remarks } = await check('register', calls(['write', 1, 1, { table: 'a' }]));
    expect([code, remarks]).toEqual([
      0,
      'Not read: "table". What tells objects apart must have the name "key".\n',
    ]);
  });

  test('have keys of several parts', async () => {
    const row = (id: number) => ({ key: { table: 'a', id } });
    const at = (id: number) =>
      calls(['write', 1, 1, row(1)], ['write', 2, 2, row(2)], ['read', null, 1, row(id)]);
    expect(await check('register', at(1))).toEqual(linearizable);
    expect(await check('register', at(2))).toMatchObject(illegal(/on key \{"id":2,"table":"a"\}/));
  });

  test('have the key in the value, in JSON as in EDN', async () => {
    const keyed = calls(['write', ['x', 1], ['x', 1]], ['write', ['y', 2], ['y', 2]], ['read', ['x', null], ['x', 1]]); // prettier-ignore
    expect(await check('register --keyed', keyed)).toEqual(linearizable);
    expect(await check('register --keyed', written)).toEqual(
      refused(/^Line 1: its value is not \[key value\]/),
    );
  });
});

describe('the order of lines', () => {
  const at = (process: number, f: string, value: unknown, from: number, to: number) =>
    lines([process, 'invoke', f, { value, time: from }], [process, 'ok', f, { value, time: to }]);

  test('gives way to times where the logs of clients were joined', async () => {
    const writes = at(1, 'write', 1, 10, 20) + at(1, 'write', 2, 50, 60);
    expect(await check('register', writes + at(2, 'read', 1, 30, 40))).toMatchObject({
      code: 0,
      remarks: expect.stringMatching(/their times tell the order/),
    });
    const tooLate = at(2, 'read', 1, 70, 80);
    expect(await check('register', tooLate + writes)).toMatchObject(illegal(/stale read/));
    expect(await check('queue', at(2, 'dequeue', null, 70, 80) + at(1, 'enqueue', 1, 10, 20))).toMatchObject(illegal(/no order/)); // prettier-ignore
  });

  test('is as free as the times where these are the same', async () => {
    const sorted = (begin: number) =>
      at(1, 'write', 1, 10, 20) + at(1, 'write', 2, 30, 40) + at(2, 'read', 1, begin, 50);
    const remark = { remarks: expect.stringMatching(/^This rests on the order of lines with the same time/) };
    expect(await check('register', sorted(40))).toMatchObject({ ...illegal(/stale read/), ...remark });
    expect(await check('register', sorted(41))).toMatchObject({ ...illegal(/stale read/), remarks: '' });
    // One process does one thing after the other, however coarse its clock.
    const alone = at(1, 'write', 1, 10, 10) + at(1, 'read', null, 10, 10);
    expect(await check('register', alone)).toMatchObject({ ...illegal(/stale read/), remarks: '' });
  });

  test('does not count where each line is a whole operation', async () => {
    const whole = (answer: number, names: readonly string[]) =>
      [['read', answer, 30, 40], ['write', 2, 50, 60], ['write', 1, 10, 20]]
        .map(([f, value, from, to], process) => ({ process, f, value, [names[0] ?? '']: from, [names[1] ?? '']: to }))
        .map((each) => `${JSON.stringify(each)}\n`)
        .join(''); // prettier-ignore
    expect(await check('register', whole(1, ['start', 'end']))).toEqual(linearizable);
    expect(await check('register', whole(2, ['start', 'end']))).toMatchObject(
      illegal(/read from the future/),
    );
    expect(await check('register', whole(2, ['call', 'return']))).toMatchObject(
      illegal(/read from the future/),
    );
    const open = whole(2, ['start', 'end']).replace('"end":40', '"end":null');
    expect(await check('register', open)).toEqual(linearizable);
    expect(() => parseJsonLines(open)).toThrow(/whole operation/);
  });

  test.each([
    ['2026-03-01T00:00:01.000Z', '2026-03-01T00:00:01.001Z', '2026-03-01T00:00:01.002Z'],
    ['2026-03-01 00:00:01,1', '2026-03-01 00:00:01,12', '2026-03-01 00:00:01,123'],
    ['2026-03-01T01:00:59+01:00', '2026-03-01T00:01:00Z', '2026-02-28T20:01:01.000000-0400'],
  ])('may be told by dates: %s', async (first, second, third) => {
    const dated = (process: number, f: string, value: unknown, time: string) =>
      lines([process, 'invoke', f, { value, time }], [process, 'ok', f, { value, time }]);
    const later = dated(2, 'read', null, third) + dated(1, 'write', 1, first);
    expect(await check('register', later)).toMatchObject(illegal(/stale read.*began at 2026-03-01T/));
    const between = dated(1, 'write', 1, first) + dated(1, 'write', 2, third) + dated(2, 'read', 1, second);
    expect(await check('register', between)).toMatchObject({ code: 0 });
  });

  test('counts where a call was only written down late', async () => {
    // By their times the second write might have been the first.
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
      remarks: '',
    });
  });

  test.each([
    ['an index', lines([1, 'invoke', 'read', { index: 2 }], [2, 'invoke', 'read', { index: 0 }]), /^Line 2: the index goes back from 2 to 0/],
    ['a time without a day', at(1, 'write', 1, 10, 20).replace('20', '"10:15:07"'), /^Line 2: its time is "10:15:07": it must be a number, or a date such as/],
    ['two runs', at(1, 'write', 1, 10, 20) + at(1, 'read', null, 10, 20), /^Line 3: the time of its process goes back from 20 to 10.*file of its own/],
  ])('is refused with %s that says otherwise', async (_name, history, why) => {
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

  test.each([['JSON', long(jsonl)], ['EDN', edn(long(jsonl))]])('are told apart in %s', async (_name, history) => {
    expect(await check('register', history)).toMatchObject(illegal(new RegExp(`read ${old} .* value ${newer}`)));
    expect(await check('register', history.replaceAll(newer, old))).toEqual(linearizable);
  }); // prettier-ignore

  test('are elements, keys and processes too', async () => {
    const queue = long(calls(['enqueue', 1, 1], ['enqueue', 2, 2], ['dequeue', null, 2]));
    expect(await check('queue', queue)).toMatchObject(illegal(new RegExp(newer)));
    const keys = written.replace('}', `,"key":${old}}`).replace('}\n{', `}\n{"key":${old},`);
    expect(await check('register --json', keys)).toMatchObject({ told: expect.stringMatching(`"${old}"`) });
  });
});

describe('answers', () => {
  test('of a compare-and-set may be true or false', async () => {
    const after = (from: number, swapped: boolean, value: number) =>
      calls(['write', 1, 1], ['cas', [from, 2], swapped], ['read', null, value]);
    expect(await check('cas-register', after(0, false, 1))).toEqual(linearizable);
    expect(await check('cas-register', after(1, true, 2))).toEqual(linearizable);
    expect(await check('cas-register', after(1, false, 2))).toMatchObject(illegal(/aborted read/));
  });

  test.each([undefined, null, true, 'OK', 1, '1', {}])('%p says that a write was done', async (answer) => {
    expect(await check('register', calls(['write', 1, answer]))).toEqual(linearizable);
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
  ])('that may say no are refused: %s, %s of %p is answered %p', async (model, f, asked, answer) => {
    expect(await check(model, calls([f, asked, answer]))).toEqual(refused(/^Line 2: an? \w+ was answered .*its type must be fail/)); // prettier-ignore
  });

  test('of another transaction are refused, and of lists by name', async () => {
    const txn = (asked: unknown, answer: unknown) => check('multi-register', calls(['txn', asked, answer]));
    expect(await txn([['write', 'x', 1], ['read', 'x', null]], [['write', 'x', 1], ['read', 'x', 1]])).toEqual(linearizable);
    expect(await txn([['r', 'x', null]], [['r', 'y', 1]])).toEqual(refused(/^Line 2: a txn was answered/));
    expect(await txn([['append', 'x', 1]], null)).toEqual(refused(/no model for transactions that append to lists/));
  }); // prettier-ignore

  test('tell the owners of a lock apart, whatever their names are', async () => {
    const by = (other: unknown) => check('mutex', calls(['acquire', 1, 1], ['release', other, other]));
    expect(await by(1)).toEqual(linearizable);
    expect(await by(2)).toMatchObject(illegal(/release by 2/));
  });
});

describe('what was there at first', () => {
  const zero = calls(['read', null, 0]);
  test('is nothing, or as --initial says', async () => {
    expect(await check('register', zero)).toMatchObject({
      code: 1,
      remarks: expect.stringMatching(/--initial/),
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
  ])('is asked for if a value was there before anybody wrote it: %s', async (model, history) => {
    const hint = { code: 1, remarks: expect.stringMatching(/--initial/) };
    expect(await check(model, history)).toMatchObject(hint);
    const writtenBefore = calls(['write', 0, 0], ['write', 1, 1], ['read', null, 0]);
    expect(await check('register', writtenBefore)).toMatchObject({ code: 1, remarks: '' });
  });

  test('is the answer for an absent key, which two models have', async () => {
    const hint = (model: string) => ({ code: 1, remarks: expect.stringMatching(`take --model ${model}\\.`) });
    expect(await check('kv', calls(['get', null, '']))).toMatchObject(hint('kv-empty'));
    expect(await check('kv-empty', calls(['get', null, null]))).toMatchObject(hint('kv'));
  });

  test.each([
    [
      'queue --initial 0',
      /--initial is for the models register, cas-register, multi-register, and not for queue/,
    ],
    ['multi-register --initial 0', /a value for each key, such as/],
    ['register --initial [0,1]', /this model knows strings, numbers/],
  ])('is refused with %s', async (options, why) => {
    expect(await check(options, zero)).toEqual(refused(why));
  });
});

describe('files', () => {
  const utf16 = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le');
  const events = seen.trim().split('\n');
  test.each<[string, string | Uint8Array]>([
    ['a byte-order mark', `\uFEFF${seen}`],
    ['UTF-16', utf16(seen)],
    ['the line ends of Windows', seen.replaceAll('\n', '\r\n')],
    ['empty lines, and no newline at the end', `\n${seen.replaceAll('\n', '\n\n')}`.trimEnd()],
    ['one JSON array', `[${events.join(',')}]`],
    ['a JSON array over many lines', JSON.stringify(events.map((each) => JSON.parse(each) as unknown), null, 2)],
    ['the columns of history.txt', '0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n:nemesis\t:info\t:start\tnil\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\t:late [\n'],
  ])('are read with %s', async (_name, text) => {
    expect(await check('register', text)).toEqual(linearizable);
  }); // prettier-ignore

  test('have lists in the columns of history.txt', async () => {
    const columns = (...events: readonly string[]) => events.map((each) => `${each.replaceAll(' ', '\t')}\n`).join('');
    const pair = (f: string, asked: string, answer = asked) => columns(`0 :invoke :${f} ${asked}`, `0 :ok :${f} ${answer}`);
    const swapped = pair('write', '1') + pair('cas', '[1,2]') + pair('read', 'nil', '2');
    expect(await check('cas-register', swapped)).toEqual(linearizable);
    expect(await check('set', pair('add', '1') + pair('read', 'nil', '#{1}'))).toEqual(linearizable);
    expect(await check('multi-register', pair('txn', '[[:w,1,2],[:r,1,nil]]', '[[:w,1,2],[:r,1,2]]'))).toEqual(linearizable);
    expect(await check('register', columns(':nemesis :info :kill ("n1","n2")') + pair('write', '1'))).toEqual(linearizable);
    const keyed = pair('write', '[7,1]') + pair('read', '[7,nil]', '[7,2]');
    expect(await check('register --keyed', keyed)).toMatchObject(illegal(/phantom.*on key 7/));
    expect(await check('register', keyed)).toEqual(refused(/^Line 1: a write has the value \[7,1\]/));
    expect(await check('register', pair('write', '[7'))).toEqual(refused(/^Line 1: this is no EDN/));
  }); // prettier-ignore

  test('may be the log of Jepsen, with other lines between', async () => {
    const log = (
      answer: number,
    ) => `2026-03-01 10:00:00,000 INFO main - jepsen.core Running test:\n{:name "register"}
INFO [jepsen worker 0] jepsen.util 0\t:invoke\t:write\t1\nINFO [jepsen worker 0] jepsen.util 0\t:ok\t:write\t1
WARN jepsen.db slow\nINFO [jepsen worker 1] jepsen.util 1\t:invoke\t:read\tnil\nINFO [jepsen worker 1] jepsen.util 1\t:ok\t:read\t${answer}\n`;
    expect(await check('register', log(1))).toEqual(linearizable);
    expect(await check('register', log(2))).toMatchObject(illegal(/phantom/));
  });

  test('may be the picture that Porcupine drew', async () => {
    const drawn = (...History: readonly string[]) => {
      const its = History.map((Description, at) => ({ ClientId: at, Start: 2 * at, End: 2 * at + 1, Description }));
      return `<!doctype html>\n<script>\n  const data = ${JSON.stringify({ Partitions: [{ History: its }] })}\n</script>`;
    };
    expect(await check('kv-empty', drawn("put('0', 'a')", "append('0', 'b')", "get('0') -> 'ab'"))).toEqual(linearizable);
    expect(await check('kv-empty', drawn("put('0', 'a')", "get('0') -> ''"))).toMatchObject(illegal(/get → ""/));
    expect(await check('kv-empty', drawn("lock('0')"))).toEqual(refused(/only get, put and append are read/));
    expect(await check('kv-empty', '<html></html>')).toEqual(refused(/no picture of a history/));
  }); // prettier-ignore

  test.each<[string, string | Uint8Array, RegExp]>([
    ['an old code page', Buffer.from(calls(['write', 'ü', 'ü']), 'latin1'), /^standard input: line 1 is not UTF-8 text/],
    ['values nested too deep', calls(['write', 1, 1]).replace('1}', `${'['.repeat(9000)}${']'.repeat(9000)}}`), /^Line 1: .*nested deeper than 200/],
    ['a broken line', `${written}{"process":\n${written}`, /^Line 3: this is no JSON/],
    ['a broken event in EDN', '{:process 0\n{:process 1}\n', /^Line 1: this is no EDN: a value does not end/],
    ['columns without an end', '0\t:invoke\t:write\t12', /^Line 1: the last line has no end/],
  ])('are refused with %s', async (_name, text, why) => {
    expect(await check('register', text)).toEqual(refused(why));
  }); // prettier-ignore

  test.each([
    ['JSON lines', `${seen}{"process":7,"type":"inv`, 5],
    ['a character', Buffer.from(`${seen}{"process":"ü`).subarray(0, -1), 5],
    ['a JSON array', `[${events.join(',\n')},\n{"pro`, 5],
    ['EDN', '{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value nil}\n{:process 0, :ty', 3],
  ])('that end in the middle of an event lose it, with a remark: %s', async (_name, text, line) => {
    const remarks = `Line ${line}, the last, is cut off, as when a recorder is killed: it was left out.\n`;
    expect(await check('register', text)).toEqual({ ...linearizable, remarks });
  }); // prettier-ignore
});

describe('explanations', () => {
  test('tell the text "1" from the number 1', async () => {
    expect(await check('register', calls(['write', '1', '1'], ['read', null, 1]))).toMatchObject(
      illegal(
        /It is the number 1, and there was only the text "1": perhaps the recorder made one of the other/,
      ),
    );
  });

  test('show long values where they differ', async () => {
    const marks = (from: number, to: number) =>
      Array.from({ length: to - from }, (_, each) => `<${from + each}>`).join('');
    const [whole, lacking] = [marks(0, 900), marks(0, 500) + marks(501, 900)];
    const kv = await check('kv', calls(['put', whole, null], ['get', null, whole], ['get', null, lacking]));
    expect(kv).toMatchObject(illegal(/<499><501>/));
    const register = await check('register', calls(['write', whole, null], ['write', lacking, null], ['read', null, whole])); // prettier-ignore
    expect(register).toMatchObject(illegal(/<499><500>.*<499><501>/));
    for (const { told } of [kv, register]) expect(told.length).toBeLessThan(700);
  });

  test('name the options of the command line', () => {
    const reasonOf = (options: CheckOptions) => {
      const history = [1, 2, 3].map((id) => ({
        ...{ id, process: id, call: id, return: Infinity, outcome: 'info', output: undefined },
        input: { f: 'put', key: 'x', value: `${id}` },
      })) as Operation<KvInput, KvOutput>[];
      const get = { ...history[0], id: 9, return: 9, outcome: 'ok', input: { f: 'get', key: 'x' }, output: { value: '9' } } as Operation<KvInput, KvOutput>; // prettier-ignore
      const whole = [...history, get];
      return asChecked(checkOperations(kv(), whole, options), whole).reason;
    };
    expect(reasonOf({ budget: { steps: 2 } })).toMatch(/a larger --steps/);
    expect(reasonOf({ signal: { aborted: true } })).toMatch(/the time given by --seconds was over/);
  });
});

test('whatever was not foreseen has an exit code of its own', async () => {
  let complaint = '';
  const code = await run(['check', '-', '--model', 'register'], {
    standardInput: Readable.from([Buffer.from(seen)]),
    print: () => {
      throw new TypeError('the terminal is gone');
    },
    complain: (text) => (complaint += text),
  });
  expect([code, complaint]).toEqual([
    70,
    expect.stringMatching(/^The checker itself failed.*\n.*terminal is gone/),
  ]);
});
