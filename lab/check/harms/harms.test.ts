/** Tests which harm a history gets, and what a declaration of local reads allows. */
import { describe, expect, test } from '@jest/globals';
import type { LocalReads } from '../../formats/history/history.ts';
import { linearizable } from '../properties/linearizable.ts';
import { expectWording } from '../testdata/evidence.ts';
import { RunBuilder } from '../testdata/run-builder.ts';

const at = (from: number, node = 'n1', key = 'x') => ({ process: from, node, key, from, to: from + 5 });
const store = (localReads?: LocalReads): RunBuilder =>
  new RunBuilder().allUp(0).observe(1, { f: 'setup', value: { hasAdapter: true, declares: [], localReads } });
const overwritten = (localReads?: LocalReads): RunBuilder =>
  store(localReads).write('a', at(10)).write('b', at(20));
const appended = (localReads?: LocalReads): RunBuilder =>
  store(localReads).append('a;', at(10)).append('b;', at(20));
const finalRead = (run: RunBuilder, value: string | null): RunBuilder =>
  run.read(value, at(110)).readBack(100, 150, 'n1');

function harmsOf(run: RunBuilder): string {
  const { outcome, evidence } = linearizable(run.build());
  return outcome === 'failed' ? evidence.map(({ harm }) => harm).join() : outcome;
}

describe('a register', () => {
  const cases = {
    'stale-read': finalRead(overwritten().read('a', at(30, 'n2')).read('a', at(40, 'n2')), 'b'),
    'lost-write': finalRead(overwritten().read('a', at(30, 'n2')), 'a'),
    'invented-value': overwritten().read('c', at(30)),
    'rejected-write': overwritten()
      .write('c', { ...at(30), outcome: 'fail' })
      .read('c', at(40)),
    contradiction: finalRead(overwritten().cas('b', 'c', false, { ...at(30), value: 'b' }), 'b'),
  };

  test.each(Object.entries(cases))('%s', (harm, run) => {
    expect(harmsOf(run)).toBe(harm);
    expectWording(`register-${harm}`, linearizable(run.build()).evidence[0]?.summary);
  });

  test('misses before the final reads prove no loss, however many there are', () => {
    expect(harmsOf(overwritten().read('a', at(30)).read('a', at(40, 'n2')).read('a', at(50, 'n3')))).toBe(
      'stale-read',
    );
  });

  test('a swap from a replaced value is a loss, but a mismatch with one is a stale read', () => {
    expect(harmsOf(overwritten().cas('a', 'c', true, at(30)))).toBe('lost-write');
    expect(harmsOf(overwritten().cas('b', 'c', false, { ...at(30), value: 'a' }))).toBe('stale-read');
  });

  test('a rejected write is named if only a swap of unknown outcome has seen it', () => {
    const run = overwritten()
      .write('c', { ...at(30), outcome: 'fail' })
      .cas('c', 'd', true, { ...at(40), outcome: 'info' });
    expect(harmsOf(run.cas('d', 'e', true, at(50)))).toBe('rejected-write');
  });

  test('an invented value does not hide a loss on the same key', () => {
    expect(harmsOf(finalRead(overwritten().read('c', at(30)), 'a'))).toBe('lost-write,invented-value');
  });

  test('a loss comes first, even after more stale reads than a report shows', () => {
    const run = finalRead(overwritten(), 'a');
    for (let n = 0; n < 20; n += 1)
      run.write('a', at(30 + n, 'n1', `k${n}`)).read(null, at(60 + n, 'n2', `k${n}`));
    expect(harmsOf(run)).toMatch(/^lost-write,stale-read,/);
  });
});

describe('a key with appends', () => {
  test.each([
    ['stale-read', finalRead(appended().read('a;', at(30)), 'a;b;')],
    ['lost-write', appended().read('b;', at(30))],
    ['repeated-write', appended().read('a;b;a;', at(30))],
    ['invented-value', appended().read('a;b;c;', at(30))],
  ])('%s', (harm, run) => {
    expect(harmsOf(run)).toBe(harm);
    expectWording(`append-${harm}`, linearizable(run.build()).evidence[0]?.summary);
  });

  test('passes with concurrent appends in either order, and one that never took effect', () => {
    const run = store()
      .append('a;', at(10))
      .append('b;', at(11))
      .append('c;', { ...at(12), outcome: 'info' });
    expect(harmsOf(run.read('b;a;', at(30)))).toBe('passed');
  });

  test('a repetition does not hide a later loss', () => {
    const run = appended().read('a;b;a;', at(30)).append('c;', at(40));
    expect(harmsOf(finalRead(run, 'a;b;a;'))).toBe('lost-write,repeated-write');
  });
});

describe('with local reads', () => {
  test('a read may return any earlier state, even after a newer one', () => {
    const run = overwritten('all').read('b', at(30)).read(null, at(40)).read('a', at(50));
    expect(harmsOf(finalRead(run, 'b'))).toBe('passed');
  });

  test('everything else is still owed', () => {
    expect(harmsOf(finalRead(overwritten('all'), 'a'))).toBe('lost-write');
    expect(harmsOf(finalRead(overwritten('all').read('b', at(12)), 'b'))).toBe('invented-value');
    expect(harmsOf(finalRead(overwritten('all').cas('b', 'c', false, at(30)), 'b'))).toBe('stale-read');
    expect(harmsOf(finalRead(appended('all').read('b;', at(30)), 'a;b;'))).toBe('lost-write');
  });

  test('there is no pass without a final read through a node that has caught up', () => {
    expect(harmsOf(overwritten('all').read('b', at(30)))).toBe('inconclusive');
    expect(harmsOf(overwritten('all').read('b', at(110)).readBack(100, 150, 'n1', { isBehind: true }))).toBe(
      'inconclusive',
    );
  });

  test('followers: only a node that led before and after its read must be current', () => {
    const staleAt = (later: 'leader' | 'follower'): RunBuilder =>
      finalRead(overwritten('followers'), 'b')
        .status(28, 'n2', { role: 'leader' })
        .read('a', at(30, 'n2'))
        .status(40, 'n2', { role: later });
    expect(harmsOf(staleAt('leader'))).toBe('stale-read');
    expect(linearizable(staleAt('follower').build())).toMatchObject({
      outcome: 'passed',
      skipped: [{ name: 'linearizable/leader-reads' }],
    });
  });
});
