/**
 * Tests that a replay injects each fault into the same nodes as the original run. The two runs elect
 * different leaders, so a target such as "the leader" would otherwise resolve to different nodes.
 */
import { expect, test } from '@jest/globals';
import { referenceCluster } from '../reference/reference-program.ts';
import { generateSimRun } from '../sim-plan.ts';
import { timedScheduleOf } from '../testdata/timed-schedule.ts';
import { pinsOf, type Pins } from '../../run/nemesis/pins.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { run } from '../../run/run.ts';

const options = { seed: 11, nodes: 5, durationMs: 12_000, rate: 40 };
const { conditions } = generateSimRun(options);
// Use only faults that the lab can always inject. A membership change, for example, is a request that the
// cluster may reject.
const kinds = ['partition', 'latency', 'kill', 'pause'];
const schedule = timedScheduleOf(options.durationMs).filter(({ fault }) => kinds.includes(fault.kind));
const plan = { ...generatePlan({ ...options, kinds: [] }), schedule };

/** Runs the plan on a cluster with the given seed, and returns the nodes that each step targeted. */
async function targetsIn(seed: number, pins?: Pins): Promise<Pins> {
  await using cluster = referenceCluster({ ...plan, seed, conditions });
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: {
      runId: `replay-${seed}`,
      source: { kind: 'command', argv: ['reference-core'] },
      logDirectory: '',
      env: {},
      readyTimeoutMs: 10_000,
    },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    onEvent: () => undefined,
    virtualClock: cluster.clock,
    ...(pins === undefined ? {} : { pins }),
  });
  return pinsOf(history);
}

test('a replay injects its faults into the recorded targets', async () => {
  const recorded = await targetsIn(1);
  expect(recorded.size).toBeGreaterThan(3);
  expect(await targetsIn(2)).not.toEqual(recorded);
  expect(await targetsIn(2, recorded)).toEqual(recorded);
});
