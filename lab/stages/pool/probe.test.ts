import { once } from 'node:events';
import { expect, test } from '@jest/globals';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { ClusterPool, PooledRun } from './cluster-pool.ts';
import { ensureProbed } from './probe.ts';

const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });

test.each<[string, (running: number, started: number) => boolean, object]>([
  ['any number', () => true, { forms: true, isSerial: false }],
  ['all but the first', (_, started) => started > 0, { forms: true, isSerial: false }],
  ['only one at a time', (running) => running === 0, { forms: true, isSerial: true }],
  ['none', () => false, { forms: false }],
])('the probe notices if %s of the clusters can start', async (_, starts, expected) => {
  let [running, started] = [0, 0];
  const run: ClusterPool['run'] = async (_plan, cancelled, options) => {
    const hasFormed = starts(running++, started++);
    if (hasFormed) options?.onFormed?.();
    if (hasFormed && !cancelled.aborted) await once(cancelled, 'abort');
    running -= 1;
    return { hasFormed, outcome: { history: [] } } as unknown as PooledRun;
  };
  const pool = { run, isSerial: false, isInterrupted: false };
  const forms = await ensureProbed({ spec: {} } as BuiltNode, pool, plan, {});
  expect({ forms, isSerial: pool.isSerial }).toMatchObject(expected);
});
