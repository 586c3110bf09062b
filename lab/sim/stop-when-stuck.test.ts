/** A run does not go on for minutes with a cluster that has stopped serving. In virtual time, so that no load matters. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { drawPlan } from '../formats/plan/draw-plan.ts';
import { runInto } from '../results/run-store/stored-run.ts';
import { judge } from '../check/verdict.ts';
import { realConditions } from './world/conditions.ts';
import { SimCluster } from './world/sim-cluster.ts';

const plan = drawPlan({ seed: 1, nodes: 3, durationMs: 30_000, kinds: [], rate: 20, concurrency: 9 });

/** A run of half a minute in which no client is answered between two times in seconds. */
async function silentFrom(from: number, to: number) {
  const directory = await mkdtemp(join(tmpdir(), 'raft-lab-stuck-'));
  await using cluster = new SimCluster({ ...plan, conditions: realConditions });
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, entrance) => ({
    async send(request) {
      const answer = await endpoint(node, entrance).send(request);
      const second = cluster.clock.nowNs() / 1e9;
      const isLost = entrance === 'clients' && second >= from && second < to;
      return isLost ? { ...answer, status: 500, body: '' } : answer;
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

test('it ends when it is certain that a majority which has to serve serves nothing', async () => {
  const { exitCode, endedSince, seconds } = await silentFrom(5, Infinity);
  expect({ exitCode, endedSince }).toEqual({
    exitCode: 2,
    endedSince: expect.stringContaining('stopped serving'),
  });
  expect(seconds).toBeGreaterThan(10);
  expect(seconds).toBeLessThan(30);
});

test('a cluster that is silent for a while may go on', async () => {
  const { exitCode, endedSince, seconds } = await silentFrom(5, 9);
  expect({ exitCode, endedSince }).toEqual({ exitCode: 0, endedSince: undefined });
  expect(seconds).toBeGreaterThan(30);
});
