/** Runs the scenarios of `testdata/file-calls.c` under the real recorder. */
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { messageOf } from '../support/lab-error.ts';
import { describeAsRoot } from '../hosts/testdata/as-root.ts';
import { eventually } from '../support/testing/eventually.ts';
import { recordedDisk, runRecorded } from '../hosts/testdata/recorded.ts';
import type { FileOperation } from './record/operation.ts';
import { recorderCommand } from './recorder-command.ts';
import { IncompleteRecord, type CallFault } from './recording.ts';

const { ENOSPC, EIO } = constants.errno;
const scratch = mkdtempSync(join(tmpdir(), 'recorded-disk-'));
const program = join(scratch, 'file-calls');
let directory: string;
let disk: Awaited<ReturnType<typeof recordedDisk>>;

beforeAll(() => {
  execFileSync('cc', [
    '-pthread',
    '-o',
    program,
    join(import.meta.dirname, '../hosts/testdata/file-calls.c'),
  ]);
});
afterAll(() => rmSync(scratch, { recursive: true }));
beforeEach(async () => {
  directory = join(mkdtempSync(join(scratch, 'node-')), 'data');
  mkdirSync(directory);
  disk = await recordedDisk(directory);
});
afterEach(() => disk.remove());

const run = (scenario: string, signal?: AbortSignal) => runRecorded(disk, [program, scenario], signal);
const shell = (script: string) => runRecorded(disk, ['/bin/sh', '-c', script]);

/** Returns the contents of the real directory's files by path. It follows symlinks. */
function files(): Record<string, string> {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const regular = paths.filter((path) => statSync(join(directory, path)).isFile());
  return Object.fromEntries(regular.map((path) => [path, readFileSync(join(directory, path), 'utf8')]));
}

const callOf = (operation: FileOperation): string =>
  operation.kind === 'flush' ? operation.call : operation.kind;

describe('a power cut keeps only what was flushed', () => {
  test.each([
    ['writes', 'create write write write write write fdatasync write', { log: 'abcdbcb' }],
    [
      'synchronous_writes',
      'create write O_DSYNC create write O_SYNC create write O_DSYNC',
      { dsync: 'kept', sync: 'kept', flag: 'kept' },
    ],
    ['duplicated_descriptors', 'create write write fsync', { log: 'ab' }],
    ['copies', 'create write fsync create write write write fsync', { from: 'abc', to: 'abcdebc' }],
    ['lengths', 'create write fsync truncate truncate write fsync truncate truncate', { log: 'a\0cd\0\0' }],
    [
      'names',
      'create create write fsync create write fsync link rename create write fsync rename remove remove',
      { b: 'A', c: 'B+', 'sub/a': 'B+', symlink: 'B+' },
    ],
    ['unnamed_files', 'create write fsync create write fsync link rename write fsync', { db: 'new' }],
    ['mappings', 'create write fsync write msync write fdatasync write', { map: 'ab..' }],
    ['syncs', 'create write sync write sync write', { log: 'ab' }],
    ['io_uring', '', {}],
  ])('%s', async (scenario, calls, durable) => {
    await run(scenario);
    expect((await disk.read()).operations.map(callOf).join(' ')).toBe(calls);
    await disk.losePower();
    expect(files()).toEqual(durable);
  });

  test('after a start without the recorder, whose files count as flushed', async () => {
    disk.bypassRecorder(true);
    await shell('echo a >log');
    disk.bypassRecorder(false);
    await shell('echo b >>log');
    await disk.losePower();
    expect(files()).toEqual({ log: 'a\n' });
  });

  test('across restarts, of a shell that forks', async () => {
    await shell('echo a >log; sync log; (echo b >>log)');
    await shell('echo c >>log');
    expect(files()).toEqual({ log: 'a\nb\nc\n' });
    await disk.losePower();
    await shell('echo d >>log; sync log; mv log lost');
    await disk.losePower();
    expect(files()).toEqual({ log: 'a\nd\n' });
  });

  test('after a kill in the middle of a call', async () => {
    for (let round = 1; round <= 5; round += 1) {
      const killer = new AbortController();
      const from = disk.position();
      const running = run('churn', killer.signal).catch(() => undefined);
      await eventually(() => expect(disk.position()).toBeGreaterThan(from + 20));
      killer.abort();
      await running;
      await disk.losePower();
      const replaced = Object.entries(files()).filter(([path]) => !path.endsWith('.new'));
      expect(replaced.length).toBeGreaterThan(0);
      for (const [, content] of replaced) expect(content).toHaveLength(2 ** 18);
    }
  });
});

describe('a flush covers only what the kernel would flush', () => {
  const pageBytes = Number(execFileSync('getconf', ['PAGESIZE'], { encoding: 'utf8' }));
  /** Returns the first byte of each page of each file after a power cut, with a dot for a zero. */
  async function pagesLeft(): Promise<Record<string, string>> {
    await disk.losePower();
    const firstBytes = (content: string): string =>
      Array.from(content, (byte, at) => (at % pageBytes === 0 ? byte.replace('\0', '.') : '')).join('');
    return Object.fromEntries(Object.entries(files()).map(([path, content]) => [path, firstBytes(content)]));
  }

  test.each([
    ['msync_of_another_file', { a: '.', b: 'x' }],
    ['msync_of_a_part', { a: '.x.' }],
    ['msync_of_each_part', { a: 'xx' }],
    ['msync_across_files', { a: 'x...', b: 'x.' }],
    ['msync_of_written_bytes', { a: '.x' }],
    ['msync_without_effect', { a: '.' }],
    ['synchronous_write_after_others', { a: '.x' }],
    ['flushes_of_other_things', { a: '.', b: 'x' }],
  ])('%s', async (scenario, durable) => {
    await run(scenario);
    expect(await pagesLeft()).toEqual(durable);
  });

  test('a second msync does not repair a failed one', async () => {
    using _injected = disk.inject({ call: 'flush', effect: 'fail', nth: 2 });
    await run('msync_again_after_a_failure');
    expect(await pagesLeft()).toEqual({ a: '.' });
  });
});

describe('a power cut keeps', () => {
  function attributesOf(path: string) {
    const { mode, mtimeNs, nlink, uid, gid } = lstatSync(join(directory, path), { bigint: true });
    const modifiedUs = Number(mtimeNs / 1_000n);
    return { mode: Number(mode) & 0o7777, modifiedUs, links: Number(nlink), owner: `${uid}:${gid}` };
  }

  test('the flushed modes, times and links', async () => {
    await run('attributes');
    // The second power cut has to remove a read-only directory.
    for (let cuts = 0; cuts < 2; cuts += 1) await disk.losePower();
    expect(['key', 'sub', 'symlink'].map(attributesOf)).toMatchObject([
      { mode: 0o400, modifiedUs: 1_700_000_000_123_456, links: 2 },
      { mode: 0o1550, modifiedUs: 5e6 },
      { modifiedUs: 7e6 },
    ]);
    chmodSync(join(directory, 'sub'), 0o700);
  });

  test('the time of the last write that survives', async () => {
    await shell('echo >z; sleep 0.02; echo >a; sync z a');
    const before = ['a', 'z'].map(attributesOf);
    await shell('sleep 0.02; echo lost >>z');
    await disk.losePower();
    expect(['a', 'z'].map(attributesOf)).toEqual(before);
  });

  describeAsRoot('for root', () => {
    test('the owners', async () => {
      await shell('touch own given; ln -s own symlink; chown -h 12:34 given symlink; sync .');
      await disk.losePower();
      const owners = ['own', 'given', 'symlink'].map((path) => attributesOf(path).owner);
      expect(owners).toEqual([attributesOf('.').owner, '12:34', '12:34']);
    });
  });
});

describe('there is no power cut, and the directory is left as it is', () => {
  test.each([
    'asynchronous_io',
    'moves_a_file_in',
    'remaps_for_writing',
    'extended_attribute',
    'setuid_file',
  ])('after %s', async (scenario) => {
    await run(scenario);
    const before = files();
    await expect(disk.losePower()).rejects.toBeInstanceOf(IncompleteRecord);
    expect(files()).toEqual(before);
  });

  test('after a change by a process that is not recorded, until the disk is wiped', async () => {
    await shell('echo a >log');
    writeFileSync(join(directory, 'log'), 'b\n');
    await expect(disk.read()).rejects.toMatchObject({
      code: 'environment',
      message: expect.stringContaining('"log"'),
    });
    await disk.renew();
    await shell('echo a >log');
    await disk.losePower();
    expect(files()).toEqual({});
  });
});

describe('a fault in one call', () => {
  const resultsOf = async (): Promise<number[]> =>
    (await run('results').then(() => '', messageOf)).trim().split(' ').map(Number);

  test.each<[CallFault, number[], Record<string, string>]>([
    [
      { call: 'write', effect: 'fail', nth: 2 },
      [4, 0, -ENOSPC, 0, 4, 0, 4, 0],
      { one: 'abcdabcd', two: 'abcd' },
    ],
    [
      { call: 'write', effect: 'shorten', nth: 2, path: 'one' },
      [4, 0, 4, 0, 2, 0, 4, 0],
      { one: 'abcdab', two: 'abcdabcd' },
    ],
    [
      { call: 'write', effect: 'shorten-then-fail', nth: 1, path: 'one' },
      [2, 0, 4, 0, -ENOSPC, 0, 4, 0],
      { one: 'ab', two: 'abcdabcd' },
    ],
    [
      { call: 'flush', effect: 'fail', nth: 2, path: 'two' },
      [4, 0, 4, 0, 4, 0, 4, -EIO],
      { one: 'abcdabcd', two: 'abcd' },
    ],
  ])('%j affects that call only, and only once', async (fault, results, durable) => {
    using injected = disk.inject(fault);
    expect(await resultsOf()).toEqual(results);
    await disk.losePower();
    await injected.hit;
    expect(files()).toEqual(durable);
    expect(await resultsOf()).toEqual([4, 0, 4, 0, 4, 0, 4, 0]);
  });

  test('a flush that is blocked until a kill has no effect', async () => {
    using injected = disk.inject({ call: 'flush', effect: 'block', nth: 3 });
    const killer = new AbortController();
    const running = run('results', killer.signal).catch(() => undefined);
    await injected.hit;
    killer.abort();
    await running;
    expect(files()).toEqual({ one: 'abcdabcd', two: 'abcd' });
    await disk.losePower();
    expect(files()).toEqual({ one: 'abcd', two: 'abcd' });
  });

  test('a blocked write continues when the fault is cancelled', async () => {
    const injected = disk.inject({ call: 'write', effect: 'block', nth: 1 });
    const results = resultsOf();
    await injected.hit;
    expect(files()).toEqual({ one: '', two: '' });
    injected[Symbol.dispose]();
    expect(await results).toEqual([4, 0, 4, 0, 4, 0, 4, 0]);
  });
});

test('a held flush does not return, and has no effect if the program is killed meanwhile', async () => {
  using _held = disk.holdFlushes(3_600_000);
  const killer = new AbortController();
  const running = run('writes', killer.signal).catch(() => undefined);
  await eventually(() => expect(disk.position()).toBe(6));
  killer.abort();
  await running;
  await disk.losePower();
  expect(files()).toEqual({});
});

test('the program does not inherit the channel to the lab', async () => {
  await shell('for fd in 3 4 5 6 7 8 9; do if [ -e /proc/$$/fd/$fd ]; then echo $fd; fi; done >open');
  expect(files()).toEqual({ open: '' });
});

test('a program that is already being traced gets the reason why it cannot be recorded', async () => {
  const { program: recorder, channelFolder } = disk.options;
  const inner = [
    ...recorderCommand(recorder, { disk: [directory, '/dev/null', join(channelFolder, 'control')] }),
    '/bin/true',
  ];
  await expect(runRecorded(disk, inner)).rejects.toThrow(/ptrace/);
});
