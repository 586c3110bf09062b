import { expect, jest, test } from '@jest/globals';
import { mentioning } from '../../check/testdata/evidence.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { screenOf } from '../findings.ts';
import { Agenda, type DecidedRun, type AgendaItem } from './agenda.ts';
import { clusterPlans } from './cluster-plans.ts';
import { concludeWork } from './conclude-work.ts';
import { neededCoverage, type Coverage } from './search-coverage.ts';
import { concludeSearch, emptyTally } from './tally.ts';
import { exitCodeOf } from '../result.ts';

const loadPlans = () => clusterPlans(nodeSpec({}));

/** Plays one required episode on each new cluster, until none is left. */
function play(agenda: Agenda, decide: (episode: AgendaItem) => Partial<DecidedRun> | string, max = 500) {
  const begun: AgendaItem[] = [];
  for (let episode; begun.length < max && (episode = agenda.next(false)) !== undefined;) {
    begun.push(episode);
    const booking = agenda.book(episode.plan.voters.length);
    booking.episodes.push(episode);
    const run = decide(episode);
    if (typeof run === 'string') agenda.reject(booking, run);
    else
      agenda.accept(booking, {
        outcomes: [{ outcome: 'reached' }],
        counts: {},
        whyUnmeetable: () => undefined,
        ...run,
      });
  }
  return begun;
}

async function setUp(hasCore = true) {
  const plans = await loadPlans();
  return { agenda: new Agenda(plans, { firstSeed: 7, hasCore }), all: neededCoverage(plans) };
}

const without = (counts: Coverage, need: string) => ({ ...counts, [need]: 0 });

function conclude(agenda: Agenda, wasCut = false) {
  const passed = concludeSearch({ ...emptyTally, passed: 1 });
  return concludeWork(passed, agenda, { pool: '', wasCut, whyFew: 'TMPDIR' });
}

test('a search plays each scenario once, and then random episodes with consecutive seeds', async () => {
  const { agenda, all } = await setUp();
  const begun = play(agenda, () => ({ counts: all }));
  const core = agenda.core.map(({ name }) => name);
  expect(begun.slice(0, core.length).map((episode) => episode.core?.name)).toEqual(core);
  expect(begun.slice(core.length).map(({ plan }) => plan.seed)).toEqual([
    7, 8, 9, 10, 11, 12, 13, 14, 15, 16,
  ]);
  expect(exitCodeOf(conclude(agenda))).toBe(0);
});

test('a search that ends within the core is inconclusive, and says how far it got and why', async () => {
  const { agenda, all } = await setUp();
  play(agenda, () => ({ counts: all }), 5);
  const result = conclude(agenda, true);
  expect([exitCodeOf(result), result.blocks]).toEqual([3, true]);
  expect(screenOf(result)?.headline).toMatch(mentioning('5', '--for', 'TMPDIR'));
});

test.each(['elections', 'operations-ok', 'change:add', 'snapshot-installs', 'fault:pause'])(
  'without %s, three episodes aim at it, and the search is inconclusive',
  async (need) => {
    const { agenda, all } = await setUp();
    const begun = play(agenda, () => ({ counts: without(all, need) }));
    expect(begun.filter(({ core, aims }) => core === undefined && aims[0] === need)).toHaveLength(3);
    expect([agenda.isSettled, agenda.lacking, exitCodeOf(conclude(agenda))]).toEqual([true, [need], 3]);
  },
);

test.each([
  ['missed', 0, 0],
  ['missed', 1, 3],
  ['unfinished', 1, 3],
  ['unconfirmed', 1, 0],
] as const)(
  'if half of the scenarios are %s, and %i more, the exit code is %i',
  async (outcome, more, exitCode) => {
    const { agenda, all } = await setUp();
    const open = agenda.core.slice(0, Math.floor(agenda.core.length / 2) + more);
    play(agenda, ({ core }) => ({
      counts: all,
      ...(core && open.includes(core) && { outcomes: [{ outcome }] }),
    }));
    const result = conclude(agenda);
    const shown = exitCode === 0 ? agenda.core.length - open.length : open.length;
    expect([agenda.isSettled, exitCodeOf(result)]).toEqual([true, exitCode]);
    expect(result.summary).toContain(`${shown} of ${agenda.core.length} scenarios`);
  },
);

test.each([
  [false, 'missed', 1],
  [true, undefined, 2],
])('after a wait was given up (suspect: %s), the outcome is %s', async (isSuspect, outcome, repeats) => {
  const { agenda } = await setUp();
  const booking = agenda.book(3);
  booking.episodes.push(...[1, 2].flatMap(() => agenda.next(false) ?? []));
  agenda.abandon(booking, 'it waited', isSuspect);
  expect(agenda.outcomes.get(agenda.core[1]?.name ?? '')?.outcome).toBe(outcome);
  expect(agenda.begun.scenarios).toBe(2 - repeats);
  expect(agenda.next(false)?.core).toBe(agenda.core[0]);
});

test('coverage that the node cannot have is skipped', async () => {
  const { agenda, all } = await setUp();
  const skip = { reason: 'no counter', remedy: '' };
  play(agenda, () => ({ counts: without(all, 'snapshot-installs'), whyUnmeetable: () => skip }));
  const result = conclude(agenda);
  expect(exitCodeOf(result)).toBe(0);
  expect(result.checks).toContainEqual(expect.objectContaining({ name: 'snapshot-installs', ...skip }));
});

test.each([
  [2, 0],
  [3, 3],
])('a scenario whose first %i runs prove nothing gives exit code %i', async (doubts, exitCode) => {
  const { agenda, all } = await setUp();
  let left = doubts;
  play(agenda, ({ core }) => (core === agenda.core[1] && left-- > 0 ? 'overload' : { counts: all }));
  expect([agenda.isSettled, exitCodeOf(conclude(agenda))]).toEqual([true, exitCode]);
});

test('the scenarios of a cancelled cluster come first again, however often that happens', async () => {
  const { agenda } = await setUp();
  for (let round = 0; round < 5; round += 1) {
    const booking = agenda.book(3);
    booking.episodes.push(...[1, 2].flatMap(() => agenda.next(false) ?? []));
    expect(booking.episodes.map(({ core }) => core)).toEqual(agenda.core.slice(0, 2));
    agenda.reject(booking);
  }
});

test('a cluster that has formed gets only episodes that fit its size and its spares', async () => {
  const { agenda } = await setUp();
  const sizes = new Set<number>();
  for (let episode; (episode = agenda.next(false, { voters: 3, spares: 0 })) !== undefined;)
    sizes.add(episode.plan.nodes.length);
  expect([[...sizes], agenda.needsOtherSize]).toEqual([[3], true]);
});

test('a search whose runs all prove nothing comes to an end', async () => {
  const { agenda } = await setUp();
  expect(play(agenda, () => 'overload').length).toBeLessThan(500);
  expect([agenda.isSettled, agenda.isComplete]).toEqual([true, false]);
});

test('a commit on half of the voters adds a few episodes, once, that come next and fit the usual clusters', async () => {
  const { agenda, all } = await setUp();
  play(agenda, () => ({ counts: all }));
  agenda.aimAtHalves();
  expect([agenda.isSettled, agenda.isComplete]).toEqual([false, false]);
  const added = play(agenda, () => {
    agenda.aimAtHalves();
    return {};
  });
  expect(added.map(({ core, plan }) => [core?.name.split('/')[0], plan.voters.length])).toEqual(
    Array.from({ length: 7 }, () => ['split', 3]),
  );
  expect(exitCodeOf(conclude(agenda))).toBe(0);
});

test.each([
  [undefined, [4]],
  [[3], []],
])('without membership changes, and with the sizes %j, it splits clusters of %j', async (sizes, split) => {
  const plans = await loadPlans();
  const limits = {
    ...plans.limits,
    sizes,
    kinds: plans.limits.kinds.filter((kind) => kind !== 'membership'),
  };
  const agenda = new Agenda({ ...plans, limits }, { firstSeed: 7, hasCore: true });
  const { length } = agenda.core;
  agenda.aimAtHalves();
  expect(agenda.core.slice(length).map(({ planOf }) => planOf(1).voters.length)).toEqual(split);
});

test('in spare time, some episodes vary one that has reached a rare state', async () => {
  const { agenda, all } = await setUp();
  const [{ plan } = {} as AgendaItem] = play(agenda, () => ({ counts: all }));
  jest.spyOn(agenda.rareStates, 'take').mockReturnValue({ name: 'rare-one', text: 'write x', plan });
  const texts = Array.from({ length: 30 }, () => agenda.next(true)?.plan.scenarios?.[0]?.text ?? '');
  expect(texts.filter((text) => text.includes('rare-one'))).toHaveLength(6);
});

test('without a core, one episode is enough', async () => {
  const { agenda } = await setUp(false);
  expect(play(agenda, () => ({}))).toHaveLength(1);
  expect(agenda.isComplete).toBe(true);
});
