/** Feeds events to the record without a recorder. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { DirectoryState } from './record/directory-state.ts';
import { EventInterpreter } from './record/event-interpreter.ts';
import { EventParser, type RecorderEvent } from './record/event-parser.ts';
import { unflushedBytesMax } from './record/operation-log.ts';
import { RecordedDirectory } from './recorded-directory.ts';
import { IncompleteRecord } from './recording.ts';

const { S_IFREG, S_IFLNK } = fs.constants;
const mebibyte = 2 ** 20;

function event(
  kind: string,
  inode: number,
  path: string,
  first = 0,
  data: string | Buffer = '',
): RecorderEvent {
  return {
    kind,
    inode: `${inode}`,
    path,
    // For `create`, the argument `first` is the mode.
    ...(kind === 'create' ? { first: 1, after: { mode: first } } : { first }),
    second: 0,
    data: typeof data === 'string' ? Buffer.from(data) : data,
  };
}

describe('in a long run', () => {
  /** Replaces one file again and again, with 200 MiB in all. Returns the most memory that the record took. */
  function peakBytes(flushes: boolean): number {
    const interpreter = new EventInterpreter(DirectoryState.empty, new Map(), 0);
    const block = Buffer.alloc(mebibyte / 16, 'x');
    let peak = 0;
    for (let inode = 1; inode <= 3_200; inode += 1) {
      interpreter.apply(event('create', inode, 'db.new', S_IFREG));
      interpreter.apply(event('write', inode, 'db.new', 0, block));
      if (flushes) interpreter.apply(event('flush', inode, 'db.new', 0, 'fsync'));
      interpreter.apply(event('rename', inode, 'db.new', 0, 'db'));
      peak = Math.max(peak, interpreter.log.bytes);
      if (interpreter.log.isMergeDue) interpreter.merge();
    }
    const { base, operations } = interpreter.log.copy();
    expect(base.after(operations).read('db')?.equals(block)).toBe(true);
    expect(Math.max(base.files.size, interpreter.inodes.size)).toBeLessThan(1_000);
    return peak;
  }

  test('the record of a node that flushes stays small', () => {
    expect(peakBytes(true)).toBeLessThan(4 * mebibyte);
  });

  test('the record of a node that never flushes stays bounded', () => {
    expect(peakBytes(false)).toBeLessThan(unflushedBytesMax + 4 * mebibyte);
  });

  test('merging changes neither what the node sees nor what a power cut leaves', () => {
    const [merged, whole] = [1, 2].map(() => new EventInterpreter(DirectoryState.empty, new Map(), 0));
    const events = [
      event('create', 1, 'db', S_IFREG),
      event('write', 1, 'db', 0, 'old'),
      event('flush', 1, 'db', 0, 'fsync'),
      event('create', 2, 'db.new', S_IFREG),
      event('write', 2, 'db.new', 0, 'new'),
      event('flush', 2, 'db.new', 0, 'fdatasync'),
      event('rename', 2, 'db.new', 0, 'db'),
      event('write', 1, 'db (deleted)', 0, 'O'),
      event('flush', 1, 'db (deleted)', 0, 'fdatasync'),
      event('write', 2, 'db', 3, '!'),
      event('flush', 2, 'db', 0, 'fdatasync'),
      event('write', 1, 'db (deleted)', 0, 'o'),
    ];
    const statesOf = (of?: EventInterpreter) => [of?.log.current().hash(), of?.log.durable().hash()];
    for (const next of events) {
      for (const interpreter of [merged, whole]) interpreter?.apply(next);
      merged?.merge();
      expect(statesOf(merged)).toEqual(statesOf(whole));
    }
    expect(merged?.log.copy().operations).toHaveLength(1);
  });
});

test('events may arrive in pieces of any size', () => {
  const bytes = Buffer.from('write 7 3 0 3 2\nloga\nend 0 0 0 0 0\n');
  const parser = new EventParser();
  const events = [...bytes].flatMap((byte) => [...parser.parse(Buffer.of(byte))]);
  expect(events).toMatchObject([
    { kind: 'write', inode: '7', first: 3, path: 'log', data: Buffer.from('a\n') },
    { kind: 'end' },
  ]);
  expect(() => [...parser.parse(Buffer.alloc(200, 'x'))]).toThrow();
});

describe('with a real directory', () => {
  let [scratch, data, outside] = ['', '', ''];
  let directory: RecordedDirectory;
  const apply = (...events: RecorderEvent[]): void =>
    directory.record((interpreter) => events.forEach((next) => interpreter.apply(next)));

  beforeEach(async () => {
    scratch = fs.mkdtempSync(join(tmpdir(), 'recorded-directory-'));
    [data, outside] = [join(scratch, 'data'), join(scratch, 'outside')];
    for (const folder of [data, join(data, 'sub'), outside]) fs.mkdirSync(folder);
    fs.writeFileSync(join(data, 'sub/log'), 'mine');
    fs.writeFileSync(join(outside, 'log'), 'theirs');
    directory = new RecordedDirectory(data);
    await directory.adopt();
  });
  afterEach(() => {
    expect(fs.readdirSync(outside)).toEqual(['log']);
    expect(fs.readFileSync(join(outside, 'log'), 'utf8')).toBe('theirs');
    fs.rmSync(scratch, { recursive: true });
  });

  test('the effects of an interrupted call are undone', async () => {
    apply(event('begin', 0, 'sub/log'));
    fs.appendFileSync(join(data, 'sub/log'), ' and half of a wri');
    await directory.endIncarnation();
    await directory.verified();
    expect(fs.readFileSync(join(data, 'sub/log'), 'utf8')).toBe('mine');
  });

  test('an interrupted call is undone although another dying thread began a call after it', async () => {
    apply(event('begin', 0, 'sub/log'), event('begin', 0, 'other'));
    fs.appendFileSync(join(data, 'sub/log'), ' and half of a wri');
    await directory.endIncarnation();
    await directory.verified();
    expect(fs.readFileSync(join(data, 'sub/log'), 'utf8')).toBe('mine');
  });

  test('an interrupted call is not undone if the node kept running, and so may have seen its effects', async () => {
    apply(event('begin', 0, 'sub/log'), event('begin', 0, 'other'), event('end', 0, ''));
    fs.appendFileSync(join(data, 'sub/log'), ' and half of a wri');
    await directory.endIncarnation();
    await expect(directory.verified()).rejects.toBeInstanceOf(IncompleteRecord);
  });

  test('an interrupted call does not explain a change of another file', async () => {
    apply(event('begin', 0, 'other'));
    fs.appendFileSync(join(data, 'sub/log'), '!');
    await directory.endIncarnation();
    await expect(directory.verified()).rejects.toBeInstanceOf(IncompleteRecord);
  });

  test.each(['../outside/new', 'sub/..', '/new', 'symlink/new', 'sub/log/new'])(
    'the record rejects the name %s',
    (path) => {
      const interpreter = new EventInterpreter(DirectoryState.empty, new Map(), 0);
      interpreter.apply(event('create', 1, 'symlink', S_IFLNK, outside));
      interpreter.apply(event('create', 2, 'sub', fs.constants.S_IFDIR));
      interpreter.apply(event('create', 3, 'sub/log', S_IFREG));
      expect(() => interpreter.apply(event('create', 4, path, S_IFREG))).toThrow();
    },
  );

  test('rewriting it does not follow a symlink that has replaced a directory', async () => {
    const state = (await directory.verified()).current();
    fs.rmSync(join(data, 'sub'), { recursive: true });
    fs.symlinkSync(outside, join(data, 'sub'));
    await directory.replace(state);
    expect(fs.lstatSync(join(data, 'sub')).isDirectory()).toBe(true);
    expect(fs.readFileSync(join(data, 'sub/log'), 'utf8')).toBe('mine');
  });

  test('rewriting it fails if the data directory itself has become a symlink', async () => {
    fs.rmSync(data, { recursive: true });
    fs.symlinkSync(outside, data);
    await expect(directory.replace(DirectoryState.empty)).rejects.toBeInstanceOf(IncompleteRecord);
  });

  test('a rewritten file is never setuid', async () => {
    const interpreter = new EventInterpreter(DirectoryState.empty, new Map(), 0);
    interpreter.apply(event('create', 1, 'program', S_IFREG | 0o6755));
    await expect(directory.replace(interpreter.log.current())).rejects.toBeInstanceOf(IncompleteRecord);
    expect(fs.existsSync(join(data, 'program'))).toBe(false);
  });

  test('a rewritten file never gets an owner that no real file had', async () => {
    const interpreter = new EventInterpreter(DirectoryState.empty, new Map(), 0);
    interpreter.apply({ ...event('create', 1, 'file'), after: { mode: S_IFREG, owner: '12:34' } });
    await directory.replace(interpreter.log.current());
    expect(fs.statSync(join(data, 'file')).uid).toBe(fs.statSync(data).uid);
  });

  test('a huge sparse file is not read', async () => {
    fs.truncateSync(join(data, 'sub/log'), 2 ** 40);
    await expect(directory.verified()).rejects.toBeInstanceOf(IncompleteRecord);
  });
});
