/** Shrinks failed runs of mutants to reproducers, all in virtual time. */
import { expect, test } from '@jest/globals';
import { simulatedSingleNode } from '../../sim/conformance.ts';
import { simulate } from '../../sim/sim-run.ts';
import { timedScheduleOf } from '../../sim/testdata/timed-schedule.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { CaseFixture } from '../fixture/case-fixture.ts';
import { candidatesOf, stepCandidatesOf, type ReproducerCandidate } from './candidates.ts';
import { failedRun, type FailedRun } from './failed-run.ts';
import { findReproducer } from './find-reproducer.ts';
import { commonSupply, replayWith } from './replay-with.ts';

const settings = { seed: 1, nodes: 5, durationMs: 20_000, rate: 100, blackBox: true, captured: true };

async function failedRunOf(mutant: string, load = {}): Promise<FailedRun> {
  const options = { ...settings, ...load };
  const schedule = timedScheduleOf(options.durationMs);
  const run = failedRun((await simulate({ ...options, schedule }, mutantNamed(mutant))).judgement);
  if (typeof run === 'string') throw new Error(run);
  return run;
}

async function search(
  groups: readonly (readonly ReproducerCandidate[])[],
  { violations }: FailedRun,
  mutant: string,
) {
  await using fixture = new CaseFixture({
    open: simulatedSingleNode({ seed: 2, mutant: mutantNamed(mutant) }),
  });
  return await findReproducer(groups, {
    ...replayWith(fixture, violations, commonSupply(groups.flat()), 1),
    stop: new AbortController().signal,
  });
}

test.each([
  ['votes-for-any-log', 'votes-for-newer-logs', 3],
  ['stale-reads', 'answers', 5],
])('the steps of a run of %s shrink to a few', async (mutant, rule, stepsMax) => {
  const run = await failedRunOf(mutant);
  const found = await search([stepCandidatesOf(run)], run, mutant);
  if (!('scenario' in found)) throw new Error(JSON.stringify(found));
  expect(found.result.rule).toBe(rule);
  expect(found.candidate.runSteps).toBeGreaterThan(20);
  expect(found.scenario.steps.length).toBeLessThanOrEqual(stepsMax);
});

test.each([
  ['the rule that it names', 'forgets-log', 'log-remembered'],
  ['the cause of its linearizability violation', 'applies-twice', 'retries-once'],
])('a run is reproduced by a test case about %s', async (_, mutant, rule) => {
  const run = await failedRunOf(mutant, { durationMs: 25_000, rate: 60 });
  expect(await search(candidatesOf(run), run, mutant)).toMatchObject({
    scenario: { steps: [{ do: 'question' }] },
    result: { rule },
  });
});

test('a node with an unrelated bug does not reproduce the run', async () => {
  const run = await failedRunOf('commits-what-anyone-holds');
  const groups = candidatesOf({ ...run, violations: ['one-vote-a-term'] }).slice(0, 1);
  expect(await search(groups, run, 'votes-twice')).toMatchObject({ otherViolations: ['one-vote-a-term'] });
});

test('a run that passed has nothing to shrink', async () => {
  const { judgement } = await simulate({ ...settings, durationMs: 5_000 });
  expect(failedRun(judgement)).toBe('not-failed');
});
