/** A lasting latency, and the episodes that race with it. */
import { expect, test } from '@jest/globals';
import { episodePlan, planOfEpisode } from '../../formats/plan/generate/episode-plan.ts';
import type { EpisodeAim } from '../../scenario/generate/limits.ts';
import { RareStates } from '../../stages/search/rare-states.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { realLimits, simulateRealEpisode } from '../testdata/real-episodes.ts';

function play(lines: readonly string[], mutant?: string) {
  const plan = planOfEpisode(['rate 1', ...lines].join('\n'), realLimits, 1);
  return simulateRealEpisode(mutant === undefined ? undefined : mutantNamed(mutant), plan);
}

test('a latency outlasts a heal, and ends with "none" or with its scenario', async () => {
  const { verdict, judgement, history } = await play([
    ...['latency 20ms', 'isolate n1', 'heal', 'converge', 'write slow'],
    ...['latency none', 'write quick', 'latency 5ms to 25ms'],
  ]);
  const tookMs = (key: string) => {
    const write = judgement.facts.operations.find((each) => each.key === key && each.outcome === 'ok');
    return ((write?.endNs ?? NaN) - (write?.startNs ?? NaN)) / 1e6;
  };
  const recorded = history.flatMap((event) => (event.f === 'network' ? [event.value.links] : []));
  expect(verdict).toBe('pass');
  expect(tookMs('slow')).toBeGreaterThan(40);
  expect(tookMs('quick')).toBeLessThan(10);
  expect(recorded.map((links) => new Set(links.map(({ ms }) => ms)).size)).toEqual([1, 0, 3, 0]);
});

test('nodes owe progress under a latency, unlike under a delay', async () => {
  const checksUnder = async (line: string) =>
    (await play([line, 'try wait progress'])).history.some(({ f }) => f === 'progress-check');
  expect([await checksUnder('latency 20ms'), await checksUnder('delay all by 20ms')]).toEqual([true, false]);
});

test('a latency under which a correct Raft might stall is not applied', async () => {
  const { history } = await play(['latency 31ms', 'write x']);
  expect(history.filter(({ f }) => f === 'network')).toEqual([]);
  expect(history.findLast((event) => event.f === 'scenario')?.value).toMatchObject({
    stage: 'missed',
    line: 2,
  });
});

async function firstFailure(aim: EpisodeAim, episodes: number, mutant?: string): Promise<string | undefined> {
  const limits = { ...realLimits, aim, sizes: [3, 3, 5], rounds: 2, rate: 2, openings: false };
  for (let seed = 1; seed <= episodes; seed += 1) {
    const node = mutant === undefined ? undefined : mutantNamed(mutant);
    const { finding } = await simulateRealEpisode(node, episodePlan(limits, seed));
    if (finding !== undefined) return finding.property;
  }
  return undefined;
}

test.each(['reads-too-early', 'outlives-its-lease', 'tells-read-index-as-follower', 'proposes-again'])(
  'changes of leader show %s',
  async (mutant) => expect(await firstFailure('handovers', 30, mutant)).toBe('linearizable'),
);

test.each(['votes-as-candidate', 'forgets-term'])('elections that are cut short show %s', async (mutant) =>
  expect(await firstFailure('elections', 30, mutant)).toBeDefined(),
);

test.each(['partitions', 'pauses', 'crashes', 'learner', 'elections', 'failed-requests'] as const)(
  'the reference node passes the race %s',
  async (aim) => expect(await firstFailure(aim, 3)).toBeUndefined(),
);

test('an episode that reaches a new state is kept up to that line, until the state is common', async () => {
  const states = new RareStates();
  const add = async (lines: readonly string[], times: number) => {
    const { judgement } = await play(lines);
    for (let left = times; left > 0; left -= 1) states.add(judgement.facts);
  };
  const rest = Array.from({ length: 10 }, () => 'write later');
  await add(['write x', 'sleep 1s'], 4);
  expect(states.take(() => true)).toBeUndefined();
  const rare = ['let a = follower', 'kill a', 'restart', 'sleep 1s', ...rest];
  await add(rare, 1);
  expect(states.take(() => false)).toBeUndefined();
  const kept = states.take(() => true)?.text.split('\n') ?? [];
  expect(kept).toEqual(rare.slice(0, kept.length));
  expect([kept.includes('restart'), kept.length < rare.length]).toEqual([true, true]);
  await add(rare, 3);
  expect(states.take(() => true)).toBeUndefined();
});
