/** Tests in virtual time which scenarios of a plan get to run (`lab/run/rounds/time-budget.ts`). */
import { expect, test } from '@jest/globals';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { simulateReference } from '../sim-run.ts';
import { realConditions } from '../world/conditions.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1_500, kinds: [], rate: 20 });
const idle = 'sleep 1s';
const pause = 'pause n1\nwrite x';
const missedPause = 'try let a = 5 followers\ntry pause a';

test.each([
  ['ends when the time is filled', 'operations-ok', [idle, idle, idle, pause], '01', 'pass'],
  [
    'goes on for a required fault',
    'fault:pause',
    [idle, idle, idle, missedPause, pause, pause],
    '0134',
    'pass',
  ],
  [
    'gives up on it',
    'fault:pause',
    [idle, idle, missedPause, missedPause, missedPause, pause],
    '01234',
    'undecided',
  ],
])('a sequence %s', async (_, need, texts, played, verdict) => {
  const scenarios = texts.map((text, at) => ({ name: `${at}`, text, fillsTime: true as const }));
  const plan = { ...base, scenarios, coverage: [{ name: need, atLeast: 1 }] };
  const run = await simulateReference(undefined, { plan, conditions: realConditions });
  const names = scenarioOutcomes(run).map(({ name }) => name);
  expect([names.join(''), run.verdict]).toEqual([played, verdict]);
});
