import { describe, expect, test } from '@jest/globals';
import { CrashModel, type CrashState } from './crash-states.ts';
import { rankCrashStates } from './rank-crash-states.ts';
import { RecordBuilder } from './testdata/record-builder.ts';

/** Formats a directory as `db=old log=a*4096`, with `_` for a zero. */
function show({ directory }: CrashState): string {
  const contentOf = (path: string): string =>
    (directory.read(path)?.toString() ?? '')
      .replaceAll('\0', '_')
      .replaceAll(/(.)\1{9,}/g, (run, character: string) => `${character}*${run.length}`);
  return directory
    .list()
    .map(({ path }) => `${path}=${contentOf(path)}`)
    .join(' ');
}

/** Returns the directories after the last operation: those that ext4 can leave, and the others. */
function finalStates(record: RecordBuilder): { ext4: string[]; posix: string[] } {
  const states = new CrashModel(record).statesAt(record.end);
  const ext4 = new Set(states.filter(({ isPosixOnly }) => !isPosixOnly).map(show));
  return { ext4: [...ext4].toSorted(), posix: [...new Set(states.map(show)).difference(ext4)].toSorted() };
}

const withDb = (): RecordBuilder => new RecordBuilder().store('db', 'old');

describe('the states after', () => {
  test.each<[string, RecordBuilder, string[], string[]]>([
    ['a flush of everything', withDb(), ['db=old'], []],
    ['an append', withDb().write('db', 'more', 3), ['db=old', 'db=oldmore'], ['db=old____', 'db=oldmo']],
    [
      'a write that overwrites and appends',
      withDb().write('db', 'older'),
      ['db=old', 'db=older'],
      ['db=old__'],
    ],
    ['an overwrite within a page', withDb().write('db', 'new'), ['db=new', 'db=old'], []],
    [
      'an append across a page boundary',
      withDb().write('db', 'a'.repeat(5_000), 3),
      ['db=old', 'db=olda*4093', 'db=olda*5000'],
      ['db=old_*5000'],
    ],
    ['a rewrite in place', withDb().truncate('db', 0).write('db', 'n'), ['db=', 'db=n', 'db=old'], ['db=_']],
    [
      'a rename of a flushed file',
      withDb().create('tmp').write('tmp', 'new').flush('tmp').rename('tmp', 'db'),
      ['db=new', 'db=old tmp=new'],
      [],
    ],
    [
      'a flushed rename of an unflushed file',
      withDb().create('tmp').write('tmp', 'new').rename('tmp', 'db').flush('.'),
      ['db=', 'db=new'],
      [],
    ],
    [
      'a rename, and an fsync of another file',
      withDb().store('tmp', 'new').store('log', 'a').rename('tmp', 'db').flush('log'),
      ['db=new log=a'],
      ['db=old log=a tmp=new'],
    ],
    [
      'a rename, and an fdatasync of an overwrite',
      withDb()
        .store('tmp', 'new')
        .store('log', 'a')
        .rename('tmp', 'db')
        .write('log', 'b')
        .flush('log', 'fdatasync'),
      ['db=new log=b', 'db=old log=b tmp=new'],
      [],
    ],
    [
      'a rename and a removal',
      withDb().store('log', 'a').rename('db', 'snap').remove('log'),
      ['db=old log=a', 'log=a snap=old', 'snap=old'],
      ['db=old'],
    ],
    [
      'overwrites of two files',
      withDb().store('log', 'a').write('db', 'new').write('log', 'b'),
      ['db=new log=a', 'db=new log=b', 'db=old log=a', 'db=old log=b'],
      [],
    ],
    [
      'a write and a truncation',
      withDb().write('db', 'new').truncate('db', 2),
      ['db=ne', 'db=new', 'db=old'],
      [],
    ],
    [
      'a failed flush and its retry',
      withDb().write('db', 'new').inject('db', 'flush', 'fail').flush('db'),
      ['db=new', 'db=old'],
      [],
    ],
  ])('%s', (_, record, ext4, posix) => {
    expect(finalStates(record)).toEqual({ ext4, posix });
  });
});

test('a later flush does not change the states at an earlier point', () => {
  const record = withDb().write('db', 'new');
  const point = record.end;
  const states = new CrashModel(record.flush('db')).statesAt(point);
  expect(new Set(states.map(show))).toEqual(new Set(['db=old', 'db=new']));
});

test('the number of states at a point is bounded for a node that never flushes', () => {
  const record = new RecordBuilder();
  for (let file = 0; file < 100; file += 1)
    record.create(`${file}`).write(`${file}`, 'a').rename(`${file}`, 'db');
  expect(new CrashModel(record).statesAt(record.end).length).toBeLessThan(50);
});

describe('ranking', () => {
  function ranked(
    record: RecordBuilder,
    from: number,
    acknowledgements: readonly number[] = [],
  ): CrashState[] {
    const model = new CrashModel(record);
    const points = Array.from({ length: record.end - from + 1 }, (_, at) => from + at);
    const states = points.flatMap((point) => model.statesAt(point));
    return rankCrashStates(states, show, { operations: record.operations, acknowledgements });
  }

  test('keeps each directory once, at its latest point', () => {
    const record = withDb();
    const from = record.end;
    record.write('db', 'new').flush('db').flush('.');
    expect(ranked(record, from).map((state) => [show(state), state.point - from])).toEqual([
      ['db=new', 3],
      ['db=old', 1],
    ]);
  });

  test('keeps a POSIX state only if it can occur later than on ext4', () => {
    const record = withDb().store('tmp', 'new').store('log', 'a');
    const from = record.end;
    const posixStates = (): string[] =>
      ranked(record, from)
        .filter(({ isPosixOnly }) => isPosixOnly)
        .map(show);
    record.rename('tmp', 'db');
    expect(posixStates()).toEqual([]);
    record.flush('log');
    expect(posixStates()).toEqual(['db=old log=a tmp=new']);
  });

  test('starts with a loss of something that was acknowledged', () => {
    const record = withDb();
    const from = record.end;
    record.write('db', 'one').flush('db').write('db', 'two').flush('db').write('db', 'end').flush('db');
    expect(ranked(record, from).map(show)[0]).toBe('db=end');
    expect(ranked(record, from, [from + 3]).map(show)[0]).toBe('db=one');
  });

  test('starts with the largest loss after an acknowledgement', () => {
    const record = withDb().store('log', 'a');
    const from = record.end;
    record.write('log', 'b').truncate('log', 1).create('.touch').remove('.touch').write('db', 'new');
    const [first] = ranked(record, from, [record.end]).filter(({ isPosixOnly }) => !isPosixOnly);
    expect(first && show(first)).toBe('db=old log=a');
  });

  test('starts with a lost rename that a later change has overtaken', () => {
    const record = withDb().store('tmp', 'new').store('log', 'a');
    const from = record.end;
    record.rename('tmp', 'db').write('log', 'b').flush('log', 'fdatasync').flush('.');
    expect(ranked(record, from).map(show)[0]).toBe('db=old log=b tmp=new');
  });

  test('tries a file that is still empty before one that is complete', () => {
    const record = withDb();
    const from = record.end;
    record.store('snapshot', 'new').write('db', 'more', 3).flush('db');
    const states = ranked(record, from).filter(({ isPosixOnly }) => !isPosixOnly);
    expect(states.map(show).slice(0, 2)).toEqual(['db=oldmore snapshot=new', 'db=old snapshot=']);
  });

  test('tries one state of each shape before it repeats a shape', () => {
    const record = withDb();
    const from = record.end;
    record.truncate('db', 1).flush('db');
    for (const [at, letter] of ['a', 'b', 'c', 'd'].entries()) record.write('db', letter, 1 + at).flush('db');
    const states = ranked(record, from).filter(({ isPosixOnly }) => !isPosixOnly);
    expect(states.map(show)).toEqual(['db=oabcd', 'db=o', 'db=oabc', 'db=oab', 'db=oa', 'db=old']);
  });
});

test('a flush of a range keeps that part of a longer write, from then on', () => {
  const record = withDb().write('db', 'a'.repeat(9_000)).flush('db', 'msync', { from: 4_096, to: 8_192 });
  expect(finalStates(record).ext4).toEqual(['db=a*9000', 'db=old_*4093a*4096']);
  expect(new CrashModel(record).statesAt(record.end - 1).map(show)).toContain('db=old');
});

test.each([
  ['fsync', [0o400]],
  ['fdatasync', [0o400, 0o600]],
] as const)('the modes that a file can have after chmod and %s', (call, modes) => {
  const record = withDb().chmod('db', 0o400).flush('db', call);
  const states = new CrashModel(record).statesAt(record.end);
  expect(new Set(states.map(({ directory }) => directory.list()[0]?.file.mode))).toEqual(new Set(modes));
});
