import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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

/** A log whose time stands still until the test sets it. */
const clock = { seconds: 0 };
const openLog = (logDirectory = directory) =>
  new NodeLog({ logDirectory, timeNs: () => clock.seconds * 1e9 }, 'n1');

const lines = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => `line ${from + index} ${'.'.repeat(90)}\n`).join('');

test('the file holds every life, each line with the time of its first byte', async () => {
  {
    await using log = openLog();
    const print = (seconds: number, text: string) => {
      clock.seconds = seconds;
      log.write(Buffer.from(text));
    };
    clock.seconds = 0.25;
    log.beginLife();
    print(0.5, 'up\n\nrea');
    print(1, 'dy\n');
    print(2.0004, 'unfinish');
    clock.seconds = 12.3;
    log.beginLife();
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

test('bytes that are no text stay as they were', async () => {
  const bytes = Buffer.from(Array.from({ length: 256 }, (_, index) => index).filter((byte) => byte !== 10));
  {
    await using log = openLog();
    for (const byte of bytes) log.write(Buffer.from([byte]));
  }
  expect((await readFile(path)).subarray('86400.000 s  '.length)).toEqual(bytes);
});

test('a node that prints nothing but line ends cannot fill the disk with stamps', async () => {
  {
    await using log = openLog();
    log.beginLife();
    for (let n = 0; n < 300; n += 1) log.write(Buffer.alloc(64 * 1024, '\n'));
    log.beginLife();
  }
  const { size } = await stat(path);
  expect(size).toBeLessThan(66 * 1024 * 1024);
  const end = (await readFile(path)).subarray(-300).toString('utf8');
  expect(end).toMatch(/\[raft-lab\] .*67108864 bytes.*\n.* s {2}--- life 2 of n1 begins ---\n$/);
});

test('the tail is what the latest life printed, without stamps', async () => {
  await using log = openLog();
  log.beginLife();
  const output = 'first incarnation\n';
  log.write(Buffer.from(output));
  expect(log.tail()).toBe(output);
  log.beginLife();
  expect(log.tail()).toBe('');
  log.write(Buffer.from('{"msg":"no configuration"}\n'));
  expect(log.tail()).toBe('{"msg":"no configuration"}\n');
});

test('the tail is the last whole lines, however they were cut into chunks', async () => {
  await using log = openLog();
  const printed = Buffer.from(lines(0, 2000));
  for (let at = 0; at < printed.length; at += 333) log.write(printed.subarray(at, at + 333));
  const tail = log.tail();
  expect(tail.length).toBeLessThanOrEqual(16 * 1024);
  expect(tail.length).toBeGreaterThan(15 * 1024);
  expect(printed.toString('utf8').endsWith(tail)).toBe(true);
  expect(tail).toMatch(/^line \d+ /);
});

test('the tail of one line without end is its end', async () => {
  await using log = openLog();
  log.write(Buffer.from('x'.repeat(100_000)));
  expect(log.tail()).toBe('x'.repeat(16 * 1024));
});

test('a file that cannot be written costs nothing but the file', async () => {
  await using log = openLog(join(directory, 'missing'));
  log.write(Buffer.from('last words\n'));
  expect(log.tail()).toBe('last words\n');
});
