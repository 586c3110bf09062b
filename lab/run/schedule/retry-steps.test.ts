import { expect, test } from '@jest/globals';
import type { Cluster } from '../../cluster/cluster.ts';
import type { NemesisEvent } from '../../formats/history/history.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { NemesisRunner } from '../nemesis-runner.ts';
import { Recorder } from '../recorder.ts';
import { RunContext } from '../run-context.ts';
import { createSchedule } from './create-schedule.ts';

/**
 * Runs a plan on a cluster that has no leader for the first 15 seconds, and returns how each plan step ended.
 */
async function ranWithLateLeader(demanded: readonly string[]): Promise<string[]> {
  let nowMs = 0;
  const clock = { nowNs: () => nowMs * 1e6, sleep: (ms: number) => Promise.resolve(void (nowMs += ms)) };
  const links = { impose: () => Promise.resolve(), lift: () => Promise.resolve() };
  const recorder = new Recorder(clock.nowNs, { append: () => undefined, close: () => Promise.resolve() });
  const cut = { kind: 'partition', target: 'leader', cut: 'close' } as const;
  const plan = {
    ...generatePlan({ seed: 1, nodes: 3, durationMs: 40_000, kinds: [], rate: 1 }),
    schedule: [
      { id: 'halves', afterMs: 0, forMs: 100, fault: { ...cut, shape: 'halves' as const } },
      { id: 'leader', afterMs: 1_000, forMs: 100, fault: { ...cut, shape: 'isolate' as const } },
    ],
  };
  const context = new RunContext({
    plan,
    cluster: { nodes: plan.nodes, clock, links, onExit: () => undefined } as unknown as Cluster,
    recorder,
    signal: new AbortController().signal,
    stopWith: () => undefined,
  });
  Object.defineProperty(context.observer, 'leader', { get: () => (nowMs < 15_000 ? null : 'n1') });
  for (const nodes of ['started', 'running'])
    Object.defineProperty(context.controller, nodes, { value: plan.voters });
  const over = (): string[] =>
    recorder.events
      .filter((event): event is NemesisEvent => event.process === 'nemesis')
      .filter(({ value }) => value.stage === 'skipped' || value.stage === 'over')
      .map(({ value }) => `${value.step}: ${value.stage}`);
  const runner = new NemesisRunner(context, {} as never, undefined, createSchedule);
  await runner.run(context.signal);
  await runner.schedule?.retry(demanded, () => []);
  return over();
}

test('a step that found no leader is retried if its coverage requirement is still unmet', async () => {
  expect(await ranWithLateLeader(['fault:partition:isolate'])).toEqual([
    'halves: over',
    'leader: skipped',
    'leader, again: over',
  ]);
});

test('no step is retried if all coverage requirements are met', async () => {
  expect(await ranWithLateLeader([])).toEqual(['halves: over', 'leader: skipped']);
});
