/** The episodes that the search of real nodes draws. */
import { expect, test } from '@jest/globals';
import { parseScenario } from '../../../scenario/parse-scenario.ts';
import { withReadsAtReturn } from '../../../scenario/generate/returning-nodes.ts';
import { withSettings } from '../../../scenario/settings.ts';
import { faultKinds, type Plan } from '../plan.ts';
import { plannedFaults } from '../scenario/plan-scenarios.ts';
import { aimedEpisodes } from './aimed-plans.ts';
import { episodePlan, neighbourPlan, planOfEpisode, type EpisodePlanLimits } from './episode-plan.ts';
import { allAbilities } from './scenarios/source.ts';

const ofStore: EpisodePlanLimits = {
  kinds: faultKinds.filter((kind) => !['message', 'corrupt', 'maintenance-kill'].includes(kind)),
  abilities: { ...allAbilities, contract: false, capture: false, rejoin: false },
  changesJointly: false,
  latencyMsMax: 18,
};
const seeds = (length: number) => Array.from({ length }, (_, seed) => seed);
const textOf = ({ scenarios }: Plan) => scenarios?.[0]?.text ?? '';
const latencyOf = (plan: Plan) =>
  parseScenario(textOf(plan)).actions.find((action) => action.kind === 'latency')?.rangeMs;

test('most episodes have a latency, some on every link the same, and quiet ones remain among busy ones', () => {
  const plans = seeds(150).map((seed) => episodePlan({ ...ofStore, sizes: [3] }, seed));
  const ranges = plans.map(latencyOf).filter((range) => range !== undefined);
  const share = (count: number) => count / plans.length;
  expect(share(ranges.length)).toBeGreaterThan(0.6);
  expect(share(ranges.length)).toBeLessThan(0.9);
  expect(Math.max(...ranges.flat())).toBe(18);
  expect(new Set(ranges.map(([min, max]) => min === max))).toEqual(new Set([true, false]));
  expect(share(plans.filter(({ workload }) => workload.rate <= 2).length)).toBeGreaterThan(0.4);
  expect(share(plans.filter(({ workload }) => workload.rate >= 30).length)).toBeGreaterThan(0.2);
});

test('links that have a latency of their own get none', () => {
  const plans = seeds(30).map((seed) => episodePlan({ ...ofStore, latencyMsMax: undefined }, seed));
  expect(plans.map(latencyOf)).toEqual(plans.map(() => undefined));
});

test.each([
  ['all faults', ofStore.kinds],
  ['partitions', ['partition']],
  ['kills', ['kill']],
  ['pauses and latency', ['pause', 'latency']],
] as const)('with %s, episodes and their neighbours are valid, and have no other fault', (_, kinds) => {
  const limits = { ...ofStore, kinds };
  const used = seeds(60).flatMap((seed) => {
    const plan = episodePlan(limits, seed);
    const opening = { name: 'earlier', text: withSettings(textOf(plan), {}) };
    return [plan, neighbourPlan(limits, opening, plan, seed + 1)].flatMap(plannedFaults);
  });
  // An opening keeps its optional lines for single messages.
  expect([...kinds, 'message']).toEqual(expect.arrayContaining([...new Set(used.map(({ kind }) => kind))]));
});

test('the neighbours of a scenario have a learner, another fault, and a line less or later', () => {
  const text = 'let a = follower\nisolate a\nwrite x\nheal\nread x';
  const base = planOfEpisode(withSettings(text, { nodes: 4, rate: 7 }), ofStore, 1);
  const plans = seeds(100).map((seed) => neighbourPlan(ofStore, { name: 'base', text }, base, seed));
  const texts = plans.map(textOf);
  expect(new Set(plans.map(({ voters, workload }) => `${voters.length} ${workload.rate}`))).toEqual(
    new Set(['4 7']),
  );
  for (const part of [
    /add-learner a\n.*\ntry isolate a\n/,
    /pause a as other\ntry write x .*\ntry read x at a within .*\ntry end other/,
    /let a = follower\ntry write x/,
    /sleep .*\ntry (?:isolate a|write x|heal)/,
  ])
    expect(texts).toContainEqual(expect.stringMatching(part));
});

test('a node is asked for the latest write before it resumes, and all are once its faults have ended', () => {
  const lines = [
    'pause a as p',
    'isolate b as q',
    'write x within 1s',
    'write y',
    'end q',
    'converge',
    'end p',
    'heal',
  ];
  const read = [
    'end q',
    'read x at all',
    'converge',
    'read x at a within 0.1 timeouts',
    'end p',
    'heal',
    'read x at all',
  ];
  const tried = (texts: string[]) => texts.map((text) => `try ${text}`);
  expect(withReadsAtReturn(tried(lines)).slice(4)).toEqual(tried(read));
});

test('the core aims only at what the node can do, or has declared', () => {
  const names = (limits: Partial<EpisodePlanLimits>, declares = false) =>
    aimedEpisodes({ ...ofStore, ...limits }, 3, declares).map(({ name }) => name);
  const ofPartitions = ['race/partitions', 'failed-requests'];
  expect(names({})).toEqual(expect.arrayContaining([...ofPartitions, 'race/learner', 'race/elections']));
  expect(names({ kinds: ['kill', 'maintenance-kill'] })).toEqual(['race/crashes', 'race/maintenance']);
  expect(names({ kinds: ['partition'] })).toEqual(ofPartitions);
  expect(names({ kinds: ['partition'] }, true)).toHaveLength(ofPartitions.length + 7);
  expect(names({ kinds: ['partition'], sizes: [3] }, true)).toEqual(ofPartitions);
  expect(names({ latencyMsMax: undefined }, true)).toEqual([]);
});

test('the episodes of the core are valid with every seed', () => {
  const episodes = aimedEpisodes({ ...ofStore, kinds: [...ofStore.kinds, 'maintenance-kill'] }, 3, true);
  for (const { planOf } of episodes)
    for (const seed of seeds(10)) expect(plannedFaults(planOf(seed))).not.toEqual([]);
});
