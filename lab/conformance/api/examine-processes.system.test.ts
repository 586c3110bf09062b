/** Runs the stage `api` on real processes: the reference node, and several badly broken programs. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test as jestTest, describe } from '@jest/globals';
import { createProcessCluster } from '../../hosts/process/process-cluster.ts';
import { catalogue } from './catalogue.ts';
import { examinedEnvironment } from './cluster-fixture.ts';
import { runOnCluster } from './shared-cluster.ts';
import type { ApiFailure, ApiResult } from './api-result.ts';
import type { ApiLimits } from './limits.ts';

/** These tests mostly wait, so they run concurrently, each with its own cluster. */
const test: typeof jestTest.concurrent = jestTest.concurrent;

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

let logs: string;
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), 'raft-lab-doctor-test-'));
});
afterAll(() => rm(logs, { recursive: true, force: true }));

let runs = 0;
async function resultsOf(
  argv: readonly string[],
  readyTimeoutMs: number,
  limits: Partial<ApiLimits> = {},
): Promise<readonly ApiResult[]> {
  runs += 1;
  await using cluster = await createProcessCluster({
    runId: `doctor-test-${process.pid}-${runs}`,
    source: { kind: 'command', argv: [process.execPath, ...argv] },
    nodes: ['n1', 'n2', 'n3'],
    voters: ['n1', 'n2', 'n3'],
    logDirectory: await mkdtemp(join(logs, 'run-')),
    env: examinedEnvironment,
    heartbeatMs: 50,
    electionMs: [150, 300],
    snapshotEntries: 100,
    readyTimeoutMs,
  });
  const { results } = await runOnCluster(cluster, { limits });
  expect(results.map(({ name }) => name)).toEqual(catalogue.map(({ name }) => name));
  return results;
}

const failuresIn = (results: readonly ApiResult[]): ApiFailure[] =>
  results.filter((result): result is ApiFailure => result.outcome === 'failed');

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
