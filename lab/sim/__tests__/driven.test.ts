/**
 * Tests two simulator features that the browser playground relies on: advancing virtual time in steps, and
 * replacing the nodes' Raft rules during a run.
 */
import { expect, test } from '@jest/globals';
import type { InvariantName } from '../../check/invariants/violation.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { generateSimRun } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';

const options = { seed: 7, nodes: 5, durationMs: 12_000, rate: 40 };

test('a run that is paused many times is identical to an uninterrupted one', async () => {
  const intervalNs = 333 * nsPerMs;
  let pauses = 0;
  let isOver = false;
  const drive = async ({ clock }: SimCluster): Promise<void> => {
    for (; !isOver; pauses += 1) {
      await clock.runTo(pauses * intervalNs);
      expect(clock.nowNs()).toBeLessThanOrEqual(pauses * intervalNs);
    }
  };
  let driving: Promise<void> | undefined;
  const paused = await simulate(options, undefined, (cluster) => {
    driving = drive(cluster);
  });
  isOver = true;
  await driving;
  const uninterrupted = await simulate(options);
  expect(pauses).toBeGreaterThan(36);
  expect(paused.digest).toBe(uninterrupted.digest);
  expect(paused.history).toEqual(uninterrupted.history);
});

test('disabling a rule during a run reports violations, and the nodes keep running', async () => {
  const { plan, conditions } = generateSimRun(options);
  const violations: { readonly rule: InvariantName; readonly atNs: number }[] = [];
  await using cluster = referenceCluster({ ...plan, conditions, keepGoing: true });
  cluster.onEvent((event, atNs) => {
    if (event.kind === 'violation') violations.push({ rule: event.rule, atNs });
  });
  const [{ clock }, { rules }] = [cluster, cluster.program];
  for (const node of plan.voters) void cluster.start(node);
  /** Sends a read to every node, and advances the clock by one second. */
  const readForASecond = async (): Promise<void> => {
    for (const node of plan.voters) {
      const request = { method: 'GET', path: '/registers/x', timeoutMs: 500 } as const;
      cluster
        .endpoint(node, 'observer')
        .send(request)
        .catch(() => undefined);
    }
    await clock.runTo(clock.nowNs() + 1_000 * nsPerMs);
  };
  await clock.runTo(5_000 * nsPerMs);
  await readForASecond();
  expect(violations).toEqual([]);
  rules.readsNeedRound = () => false;
  await readForASecond();
  expect(violations[0]).toMatchObject({ rule: 'reads-need-round' });
  expect(violations[0]?.atNs).toBeGreaterThanOrEqual(6_000 * nsPerMs);
  expect(cluster.program.violation).toBeUndefined();
  rules.readsNeedRound = () => true;
  const seen = violations.length;
  await readForASecond();
  expect(violations.length).toBe(seen);
});
