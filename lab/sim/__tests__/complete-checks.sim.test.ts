/** Tests the end of a long run (`lab/run/phases/faults.ts`) in virtual time. */
import { expect, test } from '@jest/globals';
import { factsOf } from '../../check/facts/facts.ts';
import { quietMsNeeded } from '../../check/properties/available.ts';
import type { HistoryEvent } from '../../formats/history/history.ts';
import { planWithoutFaults } from '../../formats/plan/generate/generate-plan.ts';
import type { Step } from '../../formats/plan/plan.ts';
import { run } from '../../run/run.ts';
import { realConditions } from '../world/conditions.ts';
import { referenceCluster } from '../reference/reference-program.ts';

const durationMs = 40_000;

/** Returns how much time without faults the run lacks at its end. */
async function lackingQuietMs(isExtended: boolean): Promise<number> {
  const schedule: Step[] = [
    { id: 'down', afterMs: 0, forMs: durationMs, fault: { kind: 'kill', target: 'all' } },
  ];
  const plan = { ...planWithoutFaults({ seed: 1, nodes: 3, durationMs, kinds: [], rate: 20 }), schedule };
  const needed = (history: readonly HistoryEvent[]): number => quietMsNeeded(factsOf({ plan, history }));
  const cluster = referenceCluster({ ...plan, conditions: realConditions, checksInvariants: false });
  const source = { kind: 'command', argv: ['core'] } as const;
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: { runId: 'run', source, logDirectory: '', env: {}, readyTimeoutMs: 10_000 },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
    ...(isExtended && { quietMsNeeded: needed }),
  });
  return needed(history);
}

test('a long run that has faults throughout goes on without any, until availability can be checked', async () => {
  expect(await lackingQuietMs(false)).toBeGreaterThan(0);
  expect(await lackingQuietMs(true)).toBe(0);
});
