import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { run } from './run.ts';
import { goldenFile } from '../testing/golden.ts';

const good = `{"process": 1, "type": "invoke", "f": "write", "key": "x", "value": "a", "time": 1000000000}
{"process": 1, "type": "ok", "f": "write", "key": "x", "value": "a", "time": 1500000000}
`;
const stale = `${good}{"process": 2, "type": "invoke", "f": "read", "key": "x", "value": null, "time": 2000000000}
{"process": 2, "type": "ok", "f": "read", "key": "x", "value": null, "time": 2500000000}
`;
const { expectGolden } = goldenFile(import.meta.dirname, 'run');
let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'porcupine-'));
  await writeFile(join(directory, 'good.jsonl'), good);
  await writeFile(join(directory, 'stale.jsonl'), stale);
  await writeFile(
    join(directory, 'queue.edn'),
    '{:process 0 :type :invoke :f :dequeue}\n{:process 0 :type :ok :f :dequeue :value 7}\n',
  );
  await writeFile(join(directory, 'text.edn'), '0\t:invoke\t:write\t1\n');
});
afterAll(() => rm(directory, { recursive: true }));

async function command(line: string, input = '') {
  let output = '';
  let complaint = '';
  const code = await run(
    line
      .split(' ')
      .filter((word) => word !== '')
      .map((word) => word.replace('@', `${directory}/`)),
    {
      standardInput: Readable.from([Buffer.from(input)]),
      print: (text) => (output += text),
      complain: (text) => (complaint += text),
    },
  );
  return { code, output, complaint };
}

describe('the exit code and the first word are the verdict', () => {
  test('linearizable: 0', async () => {
    expect(await command('check @good.jsonl --model register')).toEqual({
      code: 0,
      output: 'linearizable\n',
      complaint: '',
    });
  });

  test('illegal: 1, with the anomaly and times in seconds', async () => {
    const { code, output } = await command('check - --model cas-register', stale);
    expect(code).toBe(1);
    expect(output).toMatch(/^illegal\nstale read: .*2\.000 s.*1\.500 s/);
    expectGolden(output);
  });

  test('undecided: 3, with the reason', async () => {
    const { code, output } = await command('check @queue.edn --model queue --steps 1');
    expect([code, output.split(':')[0]]).toEqual([1, 'illegal\nno order']);
    const pairs = [1, 2, 3].map((n) => `{:process ${n} :type :invoke :f :put :value "${n}"}`);
    const text = `${pairs.join('\n')}\n{:process 4 :type :invoke :f :get}\n{:process 4 :type :ok :f :get :value "9"}\n`;
    expect(await command('check - --model kv --format edn --steps 2', text)).toMatchObject({
      code: 3,
      output: expect.stringMatching(/^undecided: .* 2 steps.*--steps/),
    });
  });

  test('--json prints the whole result', async () => {
    const { code, output } = await command('check @stale.jsonl --model register --json');
    expect(code).toBe(1);
    expect(JSON.parse(output)).toMatchObject({
      verdict: 'illegal',
      partitions: [
        {
          key: 'x',
          violation: {
            anomaly: 'stale read',
            core: [0, 2],
            explanation: expect.stringMatching(/^Process 2/),
          },
        },
      ],
    });
  });

  test('--html writes a visualization that marks where the linearizable prefix ends', async () => {
    expect((await command('check @stale.jsonl --model register --html @out.html')).code).toBe(1);
    const page = await readFile(join(directory, 'out.html'), 'utf8');
    expect(page).toMatch(/<canvas/);
    expect(page).toMatch(/"order":\[0\],"until":2500/);
  });

  test('transactions over several registers are one object', async () => {
    const transaction = (process: number, argument: string, response: string) =>
      `{:process ${process} :type :invoke :f :txn :value ${argument}}\n{:process ${process} :type :ok :f :txn :value ${response}}\n`;
    const write = '[[:w 1 10] [:w 2 20]]';
    const read = (seen: string) => transaction(1, '[[:r 2 nil] [:r 1 nil]]', seen);
    const check = (text: string) => command('check - --model multi-register --format edn', text);
    const both = transaction(0, write, write);
    expect((await check(both + read('[[:r 2 20] [:r 1 10]]'))).code).toBe(0);
    expect((await check(both + read('[[:r 2 20] [:r 1 nil]]'))).code).toBe(1);
    expect(await check(transaction(0, '7', '7'))).toMatchObject({
      code: 64,
      complaint: expect.stringMatching(/\[f key value\]/),
    });
  });
});

test.each([
  ['ab', 0],
  ['b', 1],
])('the model kv checks a read of "%s" after a write and an append', async (seen, code) => {
  const history = [
    ['write', 'a'],
    ['append', 'b'],
    ['read', seen],
  ]
    .flatMap(([f, value]) =>
      ['invoke', 'ok'].map((type) => JSON.stringify({ process: 0, type, f, key: 'x', value })),
    )
    .join('\n');
  expect((await command('check - --model kv', history)).code).toBe(code);
  expect((await command('check - --model register', history)).complaint).toContain('kv');
});

test('the etcd model reads one file per client', async () => {
  const request = (Revision: number, Call: number) => {
    const Range = { KVs: [], Count: 0 };
    const Input = { Type: 'range', Range: { Start: 'a', End: '', Limit: 0, Revision: 0 } };
    return JSON.stringify({ ClientId: Call, Input, Call, Output: { Range, Revision }, Return: Call + 1 });
  };
  await writeFile(join(directory, 'one.json'), request(1, 1_000_000_000));
  await writeFile(join(directory, 'two.json'), request(2, 3_000_000_000));
  expect((await command('check @one.json --model etcd')).code).toBe(0);
  expect(await command('check @one.json @two.json --model etcd')).toMatchObject({
    code: 1,
    output: expect.stringMatching(/range a → \[\] at revision 2 \(began at 3\.000 s, ended at 3\.000 s\)/),
  });
  expect(await command('check @one.json @good.jsonl --model etcd')).toMatchObject({
    code: 64,
    complaint: expect.stringMatching(/good\.jsonl, line 1: .*etcd/),
  });
});

test.each([
  ['chek', /chek.*"check"/],
  ['check', /standard input/],
  ['check a b --model register', /: b\./],
  ['check @good.jsonl', /--model .* register, cas-register/],
  ['check @good.jsonl --model toString', /toString/],
  ['check @good.jsonl --model register --format xml', /xml.* jsonl, edn/],
  ['check @good.jsonl --model register --steps few', /--steps is few/],
  ['check @good.jsonl --model register --what', /^Unknown option '--what'\.\nporcupine-ts --help/],
  ['check @good.jsonl --model mutex --model register', /--model has two values/],
  ['check - --model register', /empty/],
  ['check @ --model register', /EISDIR/],
  ['check @none.jsonl --model register', /ENOENT.*none\.jsonl/],
  ['check @queue.edn --model register --format jsonl', /Line 1: .*JSON/],
  ['check @text.edn --model mutex', /Line 1: .*write .* 1/],
  ['check @good.jsonl --model mutex', /^Line 1: .*write .*"a".* acquire and release/],
])('invalid usage exits with code 64 and names the problem: %p', async (line, message) => {
  const result = await command(line);
  expectGolden(result.complaint.replaceAll(directory, 'DIRECTORY'));
  expect(result).toMatchObject({
    code: 64,
    output: '',
    complaint: expect.stringMatching(message),
  });
});

test('prints the usage if called without arguments', async () => {
  const { code, complaint } = await command('');
  expect([code, complaint.split('\n')[0]]).toEqual([64, 'porcupine-ts check FILE --model MODEL [options]']);
});
