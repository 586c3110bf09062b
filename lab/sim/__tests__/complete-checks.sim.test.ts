/** Tests the end of a long run (`lab/run/complete-checks.ts`) in virtual time. */
import { expect, test } from '@jest/globals';
import { checkNeeds } from '../../results/run-store/check-needs.ts';
import { planWithoutFaults } from '../../formats/plan/generate/generate-plan.ts';
import type { Step } from '../../formats/plan/plan.ts';
import { run } from '../../run/run.ts';
import { realConditions } from '../world/conditions.ts';
import { referenceCluster } from '../reference/reference-program.ts';

const isolate = { kind: 'partition', shape: 'isolate', target: 'followers:2', cut: 'close' } as const;
const remove = { kind: 'membership', change: 'remove', target: 'unlike:cut' } as const;
const steps: Step[] = [
  { id: 'cut', afterMs: 3_000, forMs: 1_200, fault: isolate },
  { id: 'change', afterMs: 3_600, forMs: 1_200, fault: remove },
];
/** Changes are made one at a time, and this one cannot finish before the partition above has healed. */
const obstacle: Step[] = [
  { id: 'away', afterMs: 500, forMs: 6_000, fault: { ...isolate, target: 'spare' } },
  { id: 'add', afterMs: 1_200, forMs: 100, fault: { ...remove, change: 'add', target: 'spare' } },
];

const replace = (target: string): Step => ({
  id: 'replace',
  afterMs: 20_000,
  forMs: 100,
  fault: { ...remove, change: 'replace', target, stays: true },
});
const both = ['cut, again', 'change, again'];

/** @param unmet the coverage requirements that stay unmet */
async function simulated(schedule: Step[], unmet: string[] = []) {
  const generated = planWithoutFaults({
    seed: 1,
    nodes: 5,
    durationMs: 40_000,
    kinds: ['membership'],
    rate: 20,
  });
  const plan = { ...generated, snapshotEntries: 2, schedule };
  const cluster = referenceCluster({ ...plan, conditions: realConditions, checksInvariants: false });
  const source = { kind: 'command', argv: ['core'] } as const;
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: { runId: 'run', source, logDirectory: '', env: {}, readyTimeoutMs: 10_000 },
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
    lacking: () => unmet,
    checkNeeds: (events) => checkNeeds({ plan, history: events }),
  });
  return { plan, history };
}

test.each([
  ['repeats a change that missed its partition', [...obstacle, ...steps], both],
  ['repeats it after a spare has replaced n1', [...obstacle, ...steps, replace('n1')], both],
  ['repeats it after a spare has replaced n3', [...obstacle, ...steps, replace('n3')], both],
  ['repeats nothing if the change met its partition', steps, []],
])('a long run %s', async (_, schedule, repeated) => {
  const { plan, history } = await simulated(schedule);
  const begun = history.flatMap((event) =>
    event.process === 'nemesis' && event.value.stage === 'begins' ? [event.value.step] : [],
  );
  expect(begun.slice(schedule.length)).toEqual(repeated);
  expect(checkNeeds({ plan, history })).toEqual({ quietMs: 0, changeWithoutQuorum: false });
});

test('a retried fault gets another target if its node has left the cluster', async () => {
  const schedule: Step[] = [
    { id: 'old', afterMs: 500, forMs: 1, fault: { kind: 'burst', target: 'n1', of: 'read', count: 1 } },
    { id: 'back', afterMs: 1_000, forMs: 1, fault: { kind: 'transfer', target: 'like:old' } },
    replace('n1'),
  ];
  const { history } = await simulated(schedule, ['fault:transfer']);
  const retries = history.filter(
    (event) => event.f === 'transfer-leadership' && event.value.step === 'back, again',
  );
  expect(retries.at(-1)?.type).toBe('ok');
});
