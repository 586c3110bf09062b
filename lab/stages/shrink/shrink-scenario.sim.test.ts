/** Shrinks failed default runs of mutants in virtual time, and then with scripted hosts. */
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { copiesOf } from '../../formats/plan/scenario/copies.ts';
import { lengthOf } from '../../results/report/failed-scenario.ts';
import { changedNode } from '../../sim/reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../../sim/sim-plan.ts';
import { simulateReference } from '../../sim/sim-run.ts';
import { planOfFailedScenario } from './failed-scenario-plan.ts';
import { failureKind, otherFailureNote } from './failure-kind.ts';
import { shrinkScenario, unshrunkScenario } from './shrink-scenario.ts';

const setup = generateSimRun({ ...simDefaults, seed: 1, rate: 30, isDefaultRun: true });
const limits = { signal: new AbortController().signal };
const simulated =
  (mutant?: string) =>
  async (plan: Plan): Promise<Judgement> =>
    (await simulateReference(changedNode({ mutant }), { ...setup, plan })).judgement;

const timed: Plan = {
  ...planOfFailedScenario('sleep 1s', setup.plan, 1),
  scenarios: [],
  coverage: [],
  durationMs: 4_000,
  schedule: [
    { id: 'pause', afterMs: 200, forMs: 2_000, fault: { kind: 'pause', target: 'followers:1' } },
    {
      id: 'slow',
      afterMs: 500,
      forMs: 500,
      fault: { kind: 'latency', target: 'leader', latencyMs: 5, jitterMs: 0 },
    },
    { id: 'kill', afterMs: 2_500, forMs: 100, fault: { kind: 'kill', target: 'all' } },
  ],
};

test.each([
  ['a default run', 'stale-reads', setup.plan],
  ['a timed plan', 'forgets-log', timed],
])('%s of %s shrinks to a few lines on three nodes, which only the mutant fails', async (_, mutant, plan) => {
  const run = simulated(mutant);
  const failed = await run(plan);
  const shrunk = await shrinkScenario(failed, { isExact: true, lanes: 1, run }, limits);
  if ('reason' in shrunk) throw new Error(shrunk.reason);
  expect(lengthOf(shrunk.text)).toBeLessThanOrEqual(8);
  const replayed = planOfFailedScenario(shrunk.text, plan);
  expect([replayed.voters.length, replayed.workload.rate]).toEqual([3, 20]);
  expect(failureKind(await run(replayed))).toBe(failureKind(failed));
  expect((await simulated()(replayed)).verdict).toBe('pass');
});

describe('in real time', () => {
  const texts = [
    'snapshot all',
    'let a = follower\npause a',
    'let b = follower\nisolate b\nsend 8 writes to leader',
  ];
  let [failed, passed] = [] as unknown as [Judgement, Judgement];
  const failing = (name: string): Judgement => ({
    ...passed,
    verdict: 'fail',
    properties: passed.properties.slice(0, 1).map((each) => ({
      ...each,
      name,
      concern: name === 'linearizable' ? 'safety' : 'liveness',
      outcome: 'failed',
      seen: '',
      evidence: [],
    })),
  });
  beforeAll(async () => {
    const scenarios = texts.map((text, at) => ({ name: `s${at}`, text, idPrefix: `s${at}-` }));
    passed = await simulated()({ ...timed, schedule: [], durationMs: 1, scenarios });
    failed = failing('linearizable');
  });
  const shrink = (node: (text: string) => Judgement, signal = limits.signal, first = failed) =>
    shrinkScenario(
      first,
      { isExact: false, lanes: 2, run: (plan) => Promise.resolve(node(plan.scenarios?.[0]?.text ?? '')) },
      { signal },
    );

  test('earlier scenarios are included if the failure needs them, and counts are reduced', async () => {
    expect(await shrink((text) => (/snapshot[^]*send [2-8]/.test(text) ? failed : passed))).toMatchObject({
      text: expect.stringMatching(
        /^shrunk #.*\nnodes 3\ncopies \d+\nsnapshot all\nsend 2 writes to leader\n$/,
      ),
      isMinimal: true,
    });
  });

  describe('an episode', () => {
    const text = 'nodes 3\nseed 7\ntry snapshot all\ntry pause n1\ntry resume';
    let episode: Judgement;
    beforeAll(async () => {
      episode = { ...failed, facts: (await simulated()(planOfFailedScenario(text, setup.plan))).facts };
    });

    test('is saved whole if it never fails again', async () => {
      expect(await shrink(() => passed, undefined, episode)).toMatchObject({
        text: expect.stringContaining('seed 7\ncopies 200\ntry snapshot all\ntry pause n1\ntry resume\n'),
        failures: 1,
      });
    });

    test('is saved whole if a shorter scenario fails only once', async () => {
      let runs = 0;
      const isLucky = (lines: string): boolean => !lines.includes('snapshot') && (runs += 1) === 1;
      expect(await shrink((lines) => (isLucky(lines) ? failed : passed), undefined, episode)).toMatchObject({
        text: expect.stringContaining('try snapshot all\ntry pause n1\ntry resume\n'),
        hasEnoughCopies: false,
      });
    });

    test.each([1, 3, 6])('that fails in one of %i runs gets enough copies', async (period) => {
      let runs = 0;
      const shrunk = await shrink(
        (lines) => (lines.includes('pause') && ++runs % period === 0 ? failed : passed),
        undefined,
        episode,
      );
      if ('reason' in shrunk) throw new Error(shrunk.reason);
      const copies = copiesOf(planOfFailedScenario(shrunk.text, setup.plan));
      expect((1 - 1 / period) ** copies).toBeLessThan(0.01);
      expect(shrunk.hasEnoughCopies).toBe(true);
      expect(copies).toBeLessThan(20 * period);
    });
  });

  test('a smaller scenario that fails only by luck gives way to a reliable one', async () => {
    let runs = 0;
    const shrunk = await shrink((text) => (text.includes('isolate') || (runs += 1) <= 2 ? failed : passed));
    expect(shrunk).toMatchObject({
      text: expect.stringMatching(/\nnodes 3\ncopies \d+\nlet .*\nisolate \w\n$/),
    });
  });

  test('another failure is no reproducer, but all stalls are one kind', async () => {
    expect(await shrink(() => failing('recovers'))).toMatchObject({
      text: expect.stringMatching(/^# Saved.*linearizable\n[^]*snapshot[^]*pause[^]*isolate/),
      failures: 1,
    });
    expect(await shrink(() => failing('recovers'), undefined, failing('available'))).toMatchObject({
      text: expect.stringMatching(/^shrunk #.*no progress\n/),
    });
  });

  test('a replay says if its failure is not the one that the scenario was saved for', () => {
    const saved = unshrunkScenario(failed);
    const plan = planOfFailedScenario(saved !== undefined && 'text' in saved ? saved.text : '', setup.plan);
    const replayed = (run: Judgement): Judgement => ({ ...run, facts: { ...run.facts, plan } });
    expect(otherFailureNote(replayed(failing('recovers')))).toMatch(/no progress.*linearizable/);
    for (const run of [replayed(failed), replayed(passed), failing('recovers')])
      expect(otherFailureNote(run)).toBeUndefined();
  });

  test('an interrupt keeps the best so far, and nothing that has not failed', async () => {
    const stop = new AbortController();
    const node = (text: string): Judgement => {
      if (text.includes('isolate') && !text.includes('send')) stop.abort();
      return text.includes('isolate') ? failed : passed;
    };
    expect(await shrink(node, stop.signal)).toMatchObject({
      text: expect.stringContaining('send'),
    });
    expect(await shrink(node, stop.signal)).toHaveProperty('reason');
  });

  test('an error of the host is reported, and not thrown', async () => {
    const broken = (): never => {
      throw new Error('EMFILE');
    };
    expect(await shrink(broken)).toEqual({ reason: expect.stringContaining('EMFILE') });
  });
});
