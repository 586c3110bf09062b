/** The doctor on real processes: the reference node, which is well, and programs that are hardly nodes. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test as inTurn } from '@jest/globals';
import { createProcessCluster } from '../../cluster/process/process-cluster.ts';
import { catalogue } from './catalogue.ts';
import { examine, examinedEnvironment } from './examine.ts';
import type { FailedCheck, CheckFinding } from './finding.ts';
import type { DoctorLimits } from './limits.ts';

/** Examinations mostly wait: they go side by side, each of a cluster of its own. */
const test = inTurn.concurrent;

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
  findings.filter((finding): finding is FailedCheck => finding.outcome === 'fail');

describe('a program', () => {
  test('that is the reference node keeps the contract', async () => {
    const findings = await findingsOf(referenceNode, 30_000, { callMs: 20_000, leaderMs: 60_000 });
    expect(failuresIn(findings)).toEqual([]);
    const untried = findings.filter((finding) => finding.outcome === 'not-tried');
    // It forwards writes, and so refuses none.
    expect(untried.filter(({ cause }) => cause !== 'feature')).toMatchObject([
      { check: 'refusal-names-the-leader', cause: 'no-evidence' },
    ]);
  });

  /** For programs that are hardly nodes. */
  const limits = { callMs: 2_000, leaderMs: 500, effectMs: 500 };

  test('that ends at once', async () => {
    const failures = failuresIn(await findingsOf([pathOf('testdata/ends-at-once.mjs')], 30_000, limits));
    expect(failures.map(({ check }) => check)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('3');
    expect(failures[0]?.output).toContain('quorum.conf: no such file');
  });

  test('that is never ready', async () => {
    const failures = failuresIn(await findingsOf([pathOf('testdata/never-ready.mjs')], 2_000, limits));
    expect(failures.map(({ check }) => check)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('GET /status');
  });

  test('that speaks no HTTP', async () => {
    const failures = failuresIn(await findingsOf([pathOf('testdata/speaks-no-http.mjs')], 2_000, limits));
    expect(failures.map(({ check }) => check)).toEqual(['starts']);
    expect(failures[0]?.seen).toContain('GET /status');
  });

  test('that ends on every write', async () => {
    const findings = await findingsOf([pathOf('testdata/ends-on-write.mjs')], 30_000, limits);
    const [first] = failuresIn(findings);
    expect(first).toMatchObject({ check: 'reads-what-was-written', expected: '200 {}' });
    expect(first?.seen).toMatch(/^n1\b.*\bcode 1\b/);
    const thrownByFixture = 'writes are not implemented';
    expect(first?.output).toContain(thrownByFixture);
    expect(findings.find(({ outcome }) => outcome === 'not-tried')).toBeDefined();
  });

  test('that agrees to everything', async () => {
    const findings = await findingsOf([pathOf('testdata/agrees-to-everything.mjs')], 30_000, limits);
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
