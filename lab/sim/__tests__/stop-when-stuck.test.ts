/**
 * Tests that a run ends early if the cluster stops serving client requests. The tests use virtual time, so
 * machine load cannot affect them.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { runInto } from '../../results/run-store/run-into.ts';
import { judge } from '../../check/verdict.ts';
import { realConditions } from '../world/conditions.ts';
import { referenceCluster } from '../reference/reference-program.ts';

const plan = generatePlan({ seed: 1, nodes: 3, durationMs: 30_000, kinds: [], rate: 20, concurrency: 9 });

/**
 * Runs a 30-second plan. Every client request between `from` and `to`, both in seconds, fails with status
 * 500.
 */
async function silentFrom(from: number, to: number) {
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-stuck-'));
  await using cluster = referenceCluster({ ...plan, conditions: realConditions });
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, via) => ({
    async send(request) {
      const response = await endpoint(node, via).send(request);
      const second = cluster.clock.nowNs() / 1e9;
      const isLost = via === 'clients' && second >= from && second < to;
      return isLost ? { ...response, status: 500, body: '' } : response;
    },
  });
  const chosen = {
    kind: 'process',
    name: 'simulated',
    source: { kind: 'command', argv: ['simulated'] },
    create: () => Promise.resolve(cluster),
    reason: undefined,
  } as const;
  const { signal } = new AbortController();
  const { history, endedSince } = await runInto(directory, chosen, {
    plan,
    signal,
    virtualClock: cluster.clock,
  });
  await rm(directory, { recursive: true });
  const { exitCode } = judge({ plan, history });
  return { exitCode, endedSince, seconds: (history.at(-1)?.time ?? 0) / 1e9 };
}

test('a run ends early when a majority that should be available serves no requests', async () => {
  const { exitCode, endedSince, seconds } = await silentFrom(5, Infinity);
  expect({ exitCode, endedSince }).toEqual({
    exitCode: 2,
    endedSince: expect.any(String),
  });
  expect(seconds).toBeGreaterThan(10);
  expect(seconds).toBeLessThan(30);
});

test('a run continues through a short outage', async () => {
  const { exitCode, endedSince, seconds } = await silentFrom(5, 9);
  expect({ exitCode, endedSince }).toEqual({ exitCode: 0, endedSince: undefined });
  expect(seconds).toBeGreaterThan(30);
});
