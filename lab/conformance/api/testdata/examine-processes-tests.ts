import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test as jestTest } from '@jest/globals';
import { createProcessCluster } from '../../../hosts/process/process-cluster.ts';
import { catalogue } from '../catalogue.ts';
import { examinedEnvironment } from '../cluster-fixture.ts';
import { runOnCluster } from '../shared-cluster.ts';
import type { FailedCheck, ApiResult } from '../api-result.ts';
import type { ApiLimits } from '../limits.ts';

/** These tests mostly wait, so they run concurrently, each with its own cluster. */
export const test: typeof jestTest.concurrent = jestTest.concurrent;

export const pathOf = (relative: string): string => fileURLToPath(new URL(`../${relative}`, import.meta.url));

let logs: string;
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), 'raft-lab-doctor-test-'));
});
afterAll(() => rm(logs, { recursive: true, force: true }));

let runs = 0;
export async function resultsOf(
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

export const failuresIn = (results: readonly ApiResult[]): FailedCheck[] =>
  results.filter((result): result is FailedCheck => result.outcome === 'failed');
