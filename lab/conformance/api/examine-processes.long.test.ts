/** Runs the stage `api` on real processes: the reference node, and several badly broken programs. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test as jestTest } from '@jest/globals';
import { createProcessCluster } from '../../hosts/process/process-cluster.ts';
import { catalogue } from './catalogue.ts';
import { examine, examinedEnvironment } from './examine.ts';
import type { FailedCheck, CheckFinding } from './finding.ts';
import type { DoctorLimits } from './limits.ts';
import { isNightly } from '../../support/testing/nightly.ts';

/** These tests mostly wait, so they run concurrently, each with its own cluster. */
const test = jestTest.concurrent;

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));
const referenceNode = ['--conditions=raft-lab:source', pathOf('../../../node/main.ts')];

let logs: string;
beforeAll(async () => {
  logs = await mkdtemp(join(tmpdir(), 'raft-lab-doctor-test-'));
});
afterAll(() => rm(logs, { recursive: true, force: true }));

let runs = 0;
async function findingsOf(
  argv: readonly string[],
  readyTimeoutMs: number,
  limits: Partial<DoctorLimits> = {},
): Promise<CheckFinding[]> {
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
  const findings: CheckFinding[] = [];
  for await (const finding of examine(cluster, { limits })) findings.push(finding);
  expect(findings.map(({ check }) => check)).toEqual(catalogue.map(({ name }) => name));
  return findings;
}

const failuresIn = (findings: readonly CheckFinding[]): FailedCheck[] =>
  findings.filter((finding): finding is FailedCheck => finding.outcome === 'failed');

describe('the doctor', () => {
  // The tests of grading run the same checks on the reference node for every change.
  if (isNightly)
    test('passes the reference node', async () => {
      const findings = await findingsOf(referenceNode, 30_000, { callMs: 20_000, leaderMs: 60_000 });
      expect(failuresIn(findings)).toEqual([]);
      const skipped = findings.filter((finding) => finding.outcome === 'skipped');
      // The reference node forwards writes, so it never responds with `not-leader`.
      expect(skipped.filter(({ cause }) => cause !== 'feature')).toMatchObject([
        { check: 'refusal-names-the-leader', cause: 'no-evidence' },
      ]);
    });

  /** Short timeouts, because the broken programs make many checks time out. */
  const limits = { callMs: 2_000, leaderMs: 500, effectMs: 500 };

  test('fails a program that exits immediately', async () => {
    const failures = failuresIn(await findingsOf([pathOf('testdata/ends-at-once.mjs')], 30_000, limits));
    expect(failures.map(({ check }) => check)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('3');
    expect(failures[0]?.output).toContain('quorum.conf: no such file');
  });

  if (isNightly)
    test('fails a program that never becomes ready', async () => {
      const failures = failuresIn(await findingsOf([pathOf('testdata/never-ready.mjs')], 2_000, limits));
      expect(failures.map(({ check }) => check)).toEqual(['starts']);
      expect(failures[0]?.seen).toContain('GET /status');
    });

  if (isNightly)
    test('fails a program that does not respond with HTTP', async () => {
      const failures = failuresIn(await findingsOf([pathOf('testdata/not-http.mjs')], 2_000, limits));
      expect(failures.map(({ check }) => check)).toEqual(['starts']);
      expect(failures[0]?.seen).toContain('GET /status');
    });

  test('fails a program that crashes on every write', async () => {
    const findings = await findingsOf([pathOf('testdata/crashes-on-write.mjs')], 30_000, limits);
    const [first] = failuresIn(findings);
    expect(first).toMatchObject({ check: 'reads-what-was-written', expected: '200 {}' });
    expect(first?.seen).toMatch(/^n1\b.*\bcode 1\b/);
    const thrownByFixture = 'writes are not implemented';
    expect(first?.output).toContain(thrownByFixture);
    expect(findings.find(({ outcome }) => outcome === 'skipped')).toBeDefined();
  });

  test('fails a program that returns 200 for every request', async () => {
    const findings = await findingsOf([pathOf('testdata/always-200.mjs')], 30_000, limits);
    const failed = failuresIn(findings).map(({ check }) => check);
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
