/** Runs etcd through the gRPC client program of examples/grpc-client. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { installed } from '../released/install.ts';

const example = join(import.meta.dirname, '../grpc-client');
const out = mkdtempSync(join(tmpdir(), 'raft-lab-grpc-'));
afterAll(() => rmSync(out, { recursive: true, force: true }));

function runLab(command: readonly string[], PYTHONPATH: string) {
  const args = [...command, '--adapter', join(example, 'etcd.yaml'), '--out', out];
  return spawnSync(join(import.meta.dirname, '../../raft-lab'), args, {
    encoding: 'utf8',
    env: { ...process.env, PYTHONPATH },
  });
}

testWith('etcd')('etcd passes a partition through the gRPC client', async () => {
  const libraries = resolve(installed(join(example, 'requirements.txt')));
  const plan = join(out, 'plan.json');
  const fault = { kind: 'partition', shape: 'isolate', target: 'n1', cut: 'black-hole' };
  writeFileSync(
    plan,
    JSON.stringify({
      nodes: ['n1', 'n2', 'n3'],
      durationMs: 2_000,
      workload: { name: 'registers', rate: 100, concurrency: 9, keys: 2 },
      schedule: [{ id: 'cut', afterMs: 500, fault, forMs: 1_000 }],
    }),
  );
  await retryTest(3, () => {
    const { status, stdout, stderr } = runLab(['test', '--plan', plan], libraries);
    retryIf(status === 3, `inconclusive\n${stdout}`);
    expect(status === 0 ? 'passed' : stdout + stderr).toBe('passed');
  });
});

testWith('etcd')('a client that cannot start is a set-up error with its standard error', () => {
  writeFileSync(join(out, 'grpc.py'), 'raise ImportError("a broken installation")\n');
  expect(runLab(['verify', '--stage', 'api'], out)).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('a broken installation'),
  });
});
