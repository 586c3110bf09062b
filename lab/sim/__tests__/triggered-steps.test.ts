/** Tests when and where triggered steps inject their faults, on the simulated reference node. */
import { expect, test } from '@jest/globals';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Step } from '../../formats/plan/plan.ts';
import { searchSetup } from '../sim-plan.ts';
import { simulateReference } from '../sim-run.ts';

const isolate = (target: string, cut: 'black-hole' | 'close') =>
  ({ kind: 'partition', shape: 'isolate', target, cut }) as const;

async function runWith(...steps: readonly Omit<Step, 'id' | 'afterMs'>[]) {
  const schedule = steps.map((step, i): Step => ({ id: `s${i + 1}`, afterMs: 0, ...step }));
  const plan = { ...generatePlan({ seed: 1, kinds: [], nodes: 3, rate: 2, durationMs: 3_000 }), schedule };
  const { history } = await simulateReference(undefined, searchSetup(plan));
  return (step: string, stage: string) =>
    history
      .filter((event) => event.process === 'nemesis')
      .find(({ value }) => value.step === step && value.stage === stage);
}

const depose = { on: { withinMs: 500 }, fault: isolate('leader', 'black-hole'), forMs: 2_500 };
const rest = { fault: { kind: 'rest', target: 'event:node' }, forMs: 1 } as const;

test('a step acts on the node of its event, and another ends at its own event', async () => {
  const at = await runWith(
    { ...depose, until: ['is-elected'] },
    { on: { events: ['votes'], withinMs: 2_000 }, fault: { kind: 'kill', target: 'event:node' }, forMs: 1 },
    { on: { events: ['is-elected'], withinMs: 2_000 }, ...rest },
  );
  const [vote, elected] = [at('s2', 'in-force'), at('s3', 'in-force')];
  expect(vote?.value.trigger).toEqual({
    name: 'votes',
    node: vote?.value.nodes[0],
    peer: elected?.value.nodes[0],
  });
  expect(vote?.time).toBe(at('s2', 'begins')?.time);
  expect(at('s1', 'over')?.time).toBe(elected?.time ?? NaN);
});

test('a held vote is still in flight at its event, and elects the candidate when it is released', async () => {
  const hold = {
    kind: 'message',
    of: 'RequestVote',
    answer: true,
    how: 'hold',
    upTo: 1,
    target: 'event:node',
  } as const;
  const at = await runWith(
    depose,
    { on: { events: ['votes'], withinMs: 2_000 }, fault: hold, forMs: 50 },
    { on: { events: ['is-elected'], withinMs: 80, heals: true }, ...rest },
  );
  const elected = at('s3', 'begins');
  expect(elected?.value.trigger?.node).toBe(at('s2', 'begins')?.value.trigger?.peer ?? '');
  expect(elected?.time).toBeGreaterThanOrEqual(at('s2', 'ends')?.time ?? NaN);
  expect(at('s1', 'over')?.time).toBe(elected?.time);
});

test('a step begins without its event, and only a final quiet step follows the duration', async () => {
  const at = await runWith({ on: { events: ['votes'], withinMs: 3_000 }, ...rest, forMs: 60_000 }, depose, {
    on: { withinMs: 0 },
    fault: { kind: 'quiet', target: 'all' },
    forMs: 1,
  });
  expect(at('s1', 'begins')?.value).not.toHaveProperty('trigger');
  expect(at('s2', 'begins')).toBeUndefined();
  expect(at('s1', 'over')?.time).toBe(at('s3', 'in-force')?.time ?? NaN);
});
