/** Tests the scenarios with separate clocks on the reference node. `bench/soundness/separate-clocks.ts` has all mutants, and more seeds. */
import { expect, test } from '@jest/globals';
import { builtInText } from '../../scenario/catalogue.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import { referenceSimulator } from '../simulator/reference-simulator.ts';
import { allScenarios, realScenarios } from './handwritten.ts';
import { seedsPerCycle, variantRuns } from './testdata/reference-runs.ts';
import { isServiceTopic } from '../../scenario/topics.ts';

const run = (name: string, node: { mutant?: string } = {}) =>
  referenceSimulator({ kind: 'reference', ...node }).runClocked(parseScenario(builtInText(name)));

test.each(allScenarios.filter(({ topic }) => !isServiceTopic(topic)))(
  'the reference node reaches the state of $name without harm',
  async ({ name }) => {
    const { harm, limit, miss } = await run(name);
    expect(harm ?? limit ?? miss).toBeUndefined();
  },
);

test.each(realScenarios.filter((each) => !allScenarios.includes(each)))(
  'the reference node shows no harm in $name',
  async ({ name }) => {
    expect((await run(name)).harm).toBeUndefined();
  },
);

test.each([
  ['counts-old-votes', 'election/late-vote', 'two-leaders'],
  ['obeys-old-leaders', 'election/deposed-leaders', 'crash'],
  ['refuses-shorter-logs', 'replication/older-log', 'no-progress'],
  ['never-rejects', 'replication/lagging-follower', 'no-progress'],
  ['early-ack', 'replication/lagging-follower', 'lost-write'],
  ['denies-appended', 'replication/figure-8', 'different-commands'],
  ['keeps-votes-of-lost-elections', 'election/votes-of-two-terms', 'two-leaders'],
  ['reads-too-early', 'replication/read-at-new-leader', 'stale-read'],
  ['reads-at-followers', 'replication/read-at-follower', 'stale-read'],
  ['elected-by-half', 'election/two-halves', 'two-leaders'],
  ['counts-pre-votes', 'election/late-pre-vote', 'two-leaders'],
  ['forgets-vote', 'persistence/granted-vote', 'two-leaders'],
  ['never-flushes', 'persistence/power-cut', 'different-commands'],
  ['forgets-snapshot', 'snapshots/restart-all', 'lost-write'],
  ['snapshot-with-wrong-term', 'snapshots/leader-after-install', 'no-progress'],
])('the mutant %s shows harm in %s: %s', async (mutant, name, kind) => {
  expect((await run(name, { mutant })).harm?.kind).toBe(kind);
});

test('combinations of variants show no harm, and reach most states', async () => {
  const runs = [];
  for (let seed = 1; seed <= seedsPerCycle; seed += 1)
    for await (const { name, harm, miss } of variantRuns(seed)) runs.push({ seed, name, harm, miss });
  expect(runs.filter(({ harm }) => harm !== undefined)).toEqual([]);
  expect(runs.filter(({ miss }) => miss === undefined).length).toBeGreaterThan(0.9 * runs.length);
});
