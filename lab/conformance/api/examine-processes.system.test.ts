/** Runs the stage `api` on real processes: the reference node, and several badly broken programs. */
import { describe, expect } from '@jest/globals';
import { test, pathOf, resultsOf, failuresIn } from './testdata/examine-processes-tests.ts';

describe('the doctor', () => {
  /** Short timeouts, because the broken programs make many checks time out. */
  const limits = { callMs: 2_000, leaderMs: 500, effectMs: 500 };

  test('fails a program that exits immediately', async () => {
    const failures = failuresIn(await resultsOf([pathOf('testdata/ends-at-once.mjs')], 30_000, limits));
    expect(failures.map(({ name }) => name)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('3');
    expect(failures[0]?.output).toContain('quorum.conf: no such file');
  });

  test('fails a program that never becomes ready', async () => {
    const failures = failuresIn(await resultsOf([pathOf('testdata/never-ready.mjs')], 2_000, limits));
    expect(failures.map(({ name }) => name)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('GET /status');
  });

  test('fails a program that does not respond with HTTP', async () => {
    const failures = failuresIn(await resultsOf([pathOf('testdata/not-http.mjs')], 2_000, limits));
    expect(failures.map(({ name }) => name)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('GET /status');
  });

  test('fails a program that crashes on every write', async () => {
    const results = await resultsOf([pathOf('testdata/crashes-on-write.mjs')], 30_000, limits);
    const [first] = failuresIn(results);
    expect(first).toMatchObject({ name: 'reads-what-was-written', expected: '200 {}' });
    expect(first?.seen).toMatch(/^n1\b.*\bcode 1\b/);
    const thrownByFixture = 'writes are not implemented';
    expect(first?.output).toContain(thrownByFixture);
    expect(results.find(({ outcome }) => outcome === 'skipped')).toBeDefined();
  });

  test('fails a program that returns 200 for every request', async () => {
    const results = await resultsOf([pathOf('testdata/always-200.mjs')], 30_000, limits);
    const failed = failuresIn(results).map(({ name }) => name);
    expect(failed.slice(0, 6)).toEqual([
      'status-id',
      'status-role',
      'status-term',
      'status-leader',
      'status-features',
      'one-leader',
    ]);
    expect(failed).toContain('never-written-is-null');
    expect(failed).toContain('keys-refused');
    expect(failed).toContain('no-such-route');
  });
});
