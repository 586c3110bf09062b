import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isCrash } from '../../cluster/exits.ts';
import { NodeLog } from './node-log.ts';

let directory: string;
let path: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'raft-lab-log-test-'));
  path = join(directory, 'n1.log');
});
afterEach(async () => {
  await rm(directory, { recursive: true });
});

/** The log's clock, which only the tests advance. */
const clock = { seconds: 0 };
const openLog = (logDirectory = directory) =>
  new NodeLog({ logDirectory, timeNs: () => clock.seconds * 1e9 }, 'n1');

const lines = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => `line ${from + index} ${'.'.repeat(90)}\n`).join('');

test('the file contains every incarnation, and each line has the time of its first byte', async () => {
  {
    await using log = openLog();
    const print = (seconds: number, text: string) => {
      clock.seconds = seconds;
      log.write(Buffer.from(text));
    };
    clock.seconds = 0.25;
    log.startIncarnation();
    print(0.5, 'up\n\nrea');
    print(1, 'dy\n');
    print(2.0004, 'unfinish');
    clock.seconds = 12.3;
    log.startIncarnation();
    print(86_399.9999, 'up again');
  }
  expect(await readFile(path, 'utf8')).toBe(
    [
      '    0.250 s  --- life 1 of n1 begins ---',
      '    0.500 s  up',
      '    0.500 s  ',
      '    0.500 s  ready',
      '    2.000 s  unfinish',
      '   12.300 s  --- life 2 of n1 begins ---',
      '86400.000 s  up again',
    ].join('\n'),
  );
});

test('binary output is stored unchanged', async () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, index) => index).filter((byte) => byte !== 10));
  {
    await using log = openLog();
    for (const byte of bytes) log.write(Buffer.from([byte]));
  }
  expect((await readFile(path)).subarray('86400.000 s  '.length)).toEqual(bytes);
});

test('timestamps count towards the size limit, so empty lines cannot fill the disk', async () => {
  {
    await using log = openLog();
    log.startIncarnation();
    for (let n = 0; n < 300; n += 1) log.write(Buffer.alloc(64 * 1024, '\n'));
    log.startIncarnation();
  }
  const { size } = await stat(path);
  expect(size).toBeLessThan(66 * 1024 * 1024);
  const end = (await readFile(path)).subarray(-300).toString('utf8');
  expect(end).toMatch(/\[raft-lab\] .*67108864 bytes.*\n.* s {2}--- life 2 of n1 begins ---\n$/);
});

test('the tail is the output of the latest incarnation, without timestamps', async () => {
  await using log = openLog();
  log.startIncarnation();
  const output = 'first incarnation\n';
  log.write(Buffer.from(output));
  expect(log.tail()).toBe(output);
  log.startIncarnation();
  expect(log.tail()).toBe('');
  log.write(Buffer.from('{"msg":"no configuration"}\n'));
  expect(log.tail()).toBe('{"msg":"no configuration"}\n');
});

test('the tail consists of whole lines, regardless of chunk boundaries', async () => {
  await using log = openLog();
  const printed = Buffer.from(lines(0, 2000));
  for (let at = 0; at < printed.length; at += 333) log.write(printed.subarray(at, at + 333));
  const tail = log.tail();
  expect(tail.length).toBeLessThanOrEqual(16 * 1024);
  expect(tail.length).toBeGreaterThan(15 * 1024);
  expect(printed.toString('utf8').endsWith(tail)).toBe(true);
  expect(tail).toMatch(/^line \d+ /);
});

test('the tail of one very long line is its last 16 KiB', async () => {
  await using log = openLog();
  log.write(Buffer.from('x'.repeat(100_000)));
  expect(log.tail()).toBe('x'.repeat(16 * 1024));
});

test('the tail still works if the file cannot be written', async () => {
  await using log = openLog(join(directory, 'missing'));
  log.write(Buffer.from('last words\n'));
  expect(log.tail()).toBe('last words\n');
});

test('a crash is recognised in coloured output, which the file keeps', async () => {
  await using log = openLog();
  log.write(Buffer.from('\u001B[1;31mException in thread "main" Error\u001B[0m\n'));
  expect(isCrash({ code: 1, signal: null, output: log.tail() })).toBe(true);
  expect(await log.whole()).toContain('\u001B[1;31m');
});
