/**
 * Tests the CLI on histories recorded by other tools, which may use other names for the time field, or put keys
 * inside values.
 */
import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { run } from './run.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectGolden } = goldenFile(import.meta.dirname, 'recorders');

/** Runs the command on a history, and compares any error or warning with the golden file. */
async function check(options: string, ...chunks: readonly (string | Uint8Array)[]) {
  let warnings = '';
  const code = await run(['check', '-', '--model', ...options.split(' ')], {
    standardInput: Readable.from(chunks.map((chunk) => Buffer.from(chunk))),
    print: () => undefined,
    complain: (text) => (warnings += text),
  });
  if (warnings !== '') expectGolden(warnings);
  return { code, warnings };
}

const ended = (code: number, warnings: RegExp) => ({ code, warnings: expect.stringMatching(warnings) });
const line = (fields: object): string => `${JSON.stringify(fields)}\n`;
type Stamp = (second: number) => object;
/** An operation that takes one second. */
const operation = (process: number, f: string, value: unknown, second = 0, stamp: Stamp = () => ({})) =>
  line({ process, type: 'invoke', f, value, ...stamp(second) }) +
  line({ process, type: 'ok', f, value, ...stamp(second + 1) });
/**
 * The concatenated logs of two clients. The history is linearizable in timestamp order, but not in line
 * order.
 */
const correct = (stamp: Stamp) =>
  operation(0, 'write', 'a', 0, stamp) +
  operation(0, 'write', 'b', 4, stamp) +
  operation(1, 'read', 'a', 2, stamp);
const stale = (stamp: Stamp) => operation(1, 'read', null, 2, stamp) + operation(0, 'write', 'a', 0, stamp);

describe('the time of an event', () => {
  test.each<[string, (second: number) => unknown]>([
    ['ts', (s) => 1_770_000_000.25 + s],
    ['t', (s) => s / 1_000],
    ['Time', (s) => s],
    ['time_ns', (s) => `${1_770_000_000 + s}000000000`],
    ['timestampMs', (s) => 1_770_000_000_000 + s],
    ['wall-time-us', (s) => s * 1e6],
    ['@timestamp', (s) => `2026-03-01T12:00:0${s}Z`],
    ['zeit', (s) => `20260301T12000${s}.5+0100`],
    ['when', (s) => `2026-03-01T12:0${s}+01:00[Europe/Paris]`],
    ['logged_at', (s) => `2026-03-01 12:00:0${s}.25 +0000 UTC`],
  ])('may be in the field %s', async (name, at) => {
    const stamp: Stamp = (second) => ({ [name]: at(second) });
    const warnings = new RegExp(`^(?!.*"key").*"${name}"`, 's');
    expect(await check('register', correct(stamp))).toEqual(ended(0, warnings));
    expect(await check('register', stale(stamp))).toEqual(ended(1, warnings));
  });

  test.each(['ms', 'clock', 'epoch'])(
    'is not in the field %s, which may be a latency, a counter or a term',
    async (name) => {
      const stamp: Stamp = (second) => ({ [name]: second });
      expect((await check('register', correct(stamp))).code).toBe(1);
      expect((await check('register', stale(stamp))).code).toBe(0);
    },
  );

  test.each<[string, Stamp]>([
    ['an unknown name', (s) => ({ zeit: s })],
    ['the name of a duration', (s) => ({ timeout_ms: s })],
    ['an unknown form', (s) => ({ ts: `12:00:0${s}` })],
    ['parts', (s) => ({ ts: { secs: s, nanos: 0 } })],
    ['gaps', (s) => (s === 1 ? {} : { ts: s })],
    ['a late beginning', (s) => (s === 2 ? {} : { ts: s })],
    ['values that go back within a process', (s) => ({ ts: -s })],
  ])('with %s is ignored, with a warning that the line order is used', async (_name, stamp) => {
    expect(await check('register', stale(stamp))).toEqual(ended(0, /"time"/));
  });

  test('is taken from "time" if that field exists', async () => {
    expect(
      await check(
        'register',
        stale((s) => ({ ts: 0, time: s })),
      ),
    ).toEqual(ended(1, /"ts".*"key"/));
  });

  test('may contradict the line order of interleaved logs, which causes a warning if the verdict depends on it', async () => {
    const at: Stamp = (ts) => ({ ts });
    const interleaved = (value: string) => correct(at) + operation(0, 'read', value, 8, at);
    expect(await check('register', interleaved('b'))).toEqual(ended(1, /linearizable/));
    expect((await check('register', interleaved('c'))).warnings).not.toMatch(/linearizable|illegal/);
  });

  test.each([
    ['start_ns', 'end_ns'],
    ['invokeTime', 'returnTime'],
  ])('of whole operations may be in %s and %s', async (start, end) => {
    const read = line({ process: 1, f: 'read', value: null, [start]: 3, [end]: 4 });
    const write = line({ process: 0, f: 'write', value: 1, [start]: 1, [end]: 2 });
    expect(await check('register', read + write)).toEqual({ code: 1, warnings: '' });
  });
});

describe('keys in the values', () => {
  test.each([
    ['register', 'read', ['x', null]],
    ['register', 'write', [3, 1]],
    ['cas-register', 'cas', [3, [1, 2]]],
    ['cas-register', 'cas', [3, 1, 2]],
    ['list-append', 'read', [3, [1, 2]]],
    ['queue', 'enqueue', [3, 1]],
  ])('need --keyed: %s, %s of %j', async (model, f, value) => {
    expect(await check(model, operation(0, f, value))).toEqual(ended(64, /add --keyed/));
  });

  test.each([
    ['cas-register', 'cas', [1, 2]],
    ['register', 'write', 1],
    ['list-append', 'read', [1, 2]],
    ['multi-register', 'txn', [['w', 'x', 1], ['w', 'y', 1]]], // prettier-ignore
  ])('are missing with --keyed: %s, %s of %j', async (model, f, value) => {
    expect(await check(`${model} --keyed`, operation(0, f, value))).toEqual(ended(64, /leave out --keyed/));
  });

  test('are not suggested if --keyed would not help', async () => {
    const { code, warnings } = await check('register', operation(0, 'increment', [3, 1]));
    expect([code, warnings.includes('--keyed')]).toEqual([64, false]);
  });

  test('a cas may be [key old new]', async () => {
    const swapped = operation(0, 'write', ['x', 1]) + operation(0, 'cas', ['x', 1, 2]);
    const read = async (value: number) =>
      (await check('cas-register --keyed', swapped + operation(1, 'read', ['x', value]))).code;
    expect([await read(2), await read(1)]).toEqual([0, 1]);
    expect(await check('cas-register --keyed', operation(0, 'cas', ['x', 1, 2, 3]))).toEqual(
      ended(64, /\[key \[old new\]\]/),
    );
  });
});
