/** Tests in virtual time that a run stops at its first certain violation. */
import { expect, test } from '@jest/globals';
import { LiveChecker } from '../../check/live-checker.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import { judge } from '../../check/verdict.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { CheckThread } from '../../results/run-store/check-thread/check-thread.ts';
import { changedNode } from '../reference/changed-node.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { realConditions } from '../world/conditions.ts';

const durationMs = 20_000;
const partition = { kind: 'partition', shape: 'isolate', target: 'followers:3', cut: 'black-hole' } as const;
const removal = { kind: 'membership', change: 'remove', target: 'leader' } as const;

function simulated(
  mutant: string | undefined,
  fault: Plan['schedule'][number]['fault'],
  judgedBy?: string[],
  afterMs = 500,
): Promise<SimOutcome> {
  const plan: Plan = {
    ...generatePlan({ seed: 1, nodes: 5, durationMs, kinds: [], rate: 20 }),
    schedule: [{ id: 'fault', afterMs, forMs: 4_000, fault }],
    coverage: [],
    ...(judgedBy && { judgedBy }),
  };
  const setup = { plan, conditions: realConditions, usesRpc: true };
  return simulateReference(changedNode({ mutant }), setup, { checksLive: true });
}

test.each([
  ['messages', 'commits-what-anyone-holds', partition],
  ['quorum', 'commits-what-anyone-holds', partition],
  ['status-promises', 'removed-leader-stays', removal],
])('%s stops a run of %s, whose records fail in the same way', async (property, mutant, fault) => {
  const { plan, history, messages, virtualSeconds } = await simulated(mutant, fault, [property]);
  const { facts, exitCode, properties } = judge({ plan, history, messages });
  expect(facts.stoppedAt?.property).toBe(property);
  expect(exitCode).toBe(1);
  expect(properties.filter(({ outcome }) => outcome === 'failed').map(({ name }) => name)).toEqual([
    property,
  ]);
  expect(virtualSeconds).toBeLessThan(4);
  // The open requests do not run into their timeouts.
  expect(facts.endNs - (facts.phases.get('heal')?.fromNs ?? 0)).toBeLessThan(300e6);
});

test.each([
  ['a correct node', undefined, undefined],
  ['a violation that judgedBy leaves out', 'commits-what-anyone-holds', ['answers']],
])('a run with %s reaches its end', async (_, mutant, judgedBy) => {
  const { judgement } = await simulated(mutant, partition, judgedBy);
  expect(judgement.facts.phases.has('final-reads')).toBe(true);
  expect(judgement.ignored.length > 0).toBe(mutant !== undefined);
});

test('the thread of a real run finds the violation once the messages have arrived', async () => {
  const { plan, history, messages } = await simulated('commits-what-anyone-holds', partition, ['messages']);
  using thread = new CheckThread(plan);
  expect(await thread.check({ events: history, messages: [] })).toBeUndefined();
  expect(await thread.check({ events: [], messages })).toMatchObject({ property: 'messages' });
});

test('a correct node with a membership change never makes the live check read the whole run', async () => {
  const { plan, history, messages } = await simulated(undefined, removal);
  const arrived: MessageLine[] = [];
  let wholeChecks = 0;
  const checker = new LiveChecker(plan, arrived, () => void (wholeChecks += 1));
  for (let second = 0; second < durationMs / 1_000; second += 1) {
    const isNew = ({ time }: { time: number }) => Math.floor(time / 1e9) === second;
    checker.add(history.filter(isNew));
    arrived.push(...messages.filter(isNew));
    checker.check();
  }
  expect(arrived.length).toBeGreaterThan(1_000);
  expect(wholeChecks).toBe(0);
});

test('a violation also stops a run after earlier checks have found nothing', async () => {
  const { judgement, virtualSeconds } = await simulated(
    'commits-what-anyone-holds',
    partition,
    ['quorum'],
    10_000,
  );
  expect(judgement.facts.stoppedAt?.property).toBe('quorum');
  expect(virtualSeconds).toBeLessThan(16);
});
