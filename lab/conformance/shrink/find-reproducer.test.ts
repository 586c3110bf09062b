/** Tests the search for a reproducer. Each fake node is a function that maps steps to a replay result. */
import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import type { CheckName } from '../harness/outcome.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import {
  asAdvice,
  failedCase,
  inconclusiveCase,
  passedCase,
  type CaseResult,
} from '../fixture/case-result.ts';
import type { ReproducerStep } from '../steps/steps.ts';
import { examinedOf } from '../testdata/examined.ts';
import type { ReproducerCandidate } from './candidates.ts';
import { findReproducer } from './find-reproducer.ts';
import { confirmingReplays } from './shrink.ts';

type Result = CaseResult<CheckName>;
type FakeNode = (steps: readonly string[], cancelled: AbortSignal) => Result | Promise<Result>;

const oneVote = caseNamed('one-vote');
const passed: Result = passedCase(oneVote, examinedOf({ peerMessages: 1 }));
const failed = (stepsRun: number, rule: CheckName = 'log-remembered'): Result =>
  failedCase<CheckName>(oneVote, {
    concern: 'safety',
    rule,
    stepsRun,
    expected: '',
    seen: '',
    isTimingIndependent: true,
  });
const inconclusive = (wasOverloaded: boolean): Result => inconclusiveCase(oneVote, '', '', wasOverloaded);

const candidateOf = (steps: readonly ReproducerStep[]): ReproducerCandidate => ({
  voters: 3,
  snapshotEntries: 8,
  steps,
});
const scenario = (...names: ReproducerStep['do'][]) =>
  candidateOf(names.map((name) => ({ do: name }) as ReproducerStep));
const testCase = (name: string) => candidateOf([{ do: 'question', name }]);
const namesOf = (steps: readonly ReproducerStep[]) =>
  steps.map((step) => (step.do === 'question' ? step.name : step.do));

/**
 * Runs the search. Returns the names of the reproducer's steps, or the search statistics if there is no
 * reproducer.
 */
async function search(
  groups: ReproducerCandidate[][],
  node: FakeNode,
  stop = new AbortController().signal,
  graceMs = 60_000,
) {
  const outcome = await findReproducer(groups, {
    violations: ['log-remembered'],
    concurrency: 4,
    stop,
    graceMs,
    async replay({ steps }, cancelled) {
      await setImmediate();
      return cancelled.aborted ? inconclusive(false) : node(namesOf(steps), cancelled);
    },
  });
  return 'scenario' in outcome ? namesOf(outcome.scenario.steps) : outcome;
}

/** A fake node that fails at the first `restart` step after a `stall` step. */
function losesLog(steps: readonly string[]): Result {
  const restart = steps.includes('stall') ? steps.indexOf('restart', steps.indexOf('stall')) : -1;
  return restart < 0 ? passed : failed(restart + 1);
}

/** Returns a fake node that fails its replays, except that every `period`-th replay returns `exception`. */
function failsExceptEvery(period: number, exception: Result): FakeNode {
  let replays = 0;
  return (steps) => ((replays += 1) % period === 0 ? exception : failed(steps.length));
}

const long = scenario('wait', 'late', 'stall', 'snapshot', 'wait', 'echo', 'restart', 'late', 'wait');

test('keeps only the steps that the violation needs', async () => {
  expect(await search([[scenario('wait'), long]], losesLog)).toEqual(['stall', 'restart']);
});

test('shrinks to no steps if the violation needs none', async () => {
  expect(await search([[long]], (steps) => failed(steps.length))).toEqual([]);
});

test('removes every optional field that the violation does not need', async () => {
  const steps: ReproducerStep[] = [{ do: 'connect', to: [], beats: ['n2'], late: ['n3'], open: true }];
  const outcome = await findReproducer([[candidateOf(steps)]], {
    violations: ['log-remembered'],
    concurrency: 4,
    stop: new AbortController().signal,
    replay: ({ steps: [step] }) => Promise.resolve(step?.do === 'connect' && step.open ? failed(1) : passed),
  });
  expect('scenario' in outcome && outcome.scenario.steps).toEqual([{ do: 'connect', to: [], open: true }]);
});

test('a failing test case is confirmed, and later groups are never replayed', async () => {
  const replayed: string[] = [];
  const found = await search([[testCase('a')], [long]], (steps) => {
    replayed.push(steps.join());
    return failed(1);
  });
  expect(found).toEqual(['a']);
  expect(replayed).toEqual(Array.from({ length: 1 + confirmingReplays }, () => 'a'));
});

test('a different violation is reported, but is not a reproducer', async () => {
  expect(await search([[testCase('a')], [long]], () => failed(1, 'one-vote-a-term'))).toMatchObject({
    wasStopped: false,
    tried: 2,
    otherViolations: ['one-vote-a-term'],
  });
});

test('does not shrink into a different violation', async () => {
  const node: FakeNode = (steps) =>
    steps.includes('stall') ? losesLog(steps) : failed(steps.length, 'runs-on');
  expect(await search([[long]], node)).toEqual(['stall', 'restart']);
});

test('a failed advisory test case is not a reproducer', async () => {
  const advice: Result = asAdvice(failed(1));
  expect(await search([[testCase('a')]], () => advice)).toMatchObject({ tried: 1, otherViolations: [] });
});

test.each([
  ['passes', passed],
  ['is inconclusive', inconclusive(false)],
])('rejects a candidate that %s in one replay of ten', async (_, exception) => {
  expect(await search([[testCase('a')]], failsExceptEvery(10, exception))).toMatchObject({ unconfirmed: 1 });
});

test('reports overload if it prevented a confirmation', async () => {
  const outcome = await search([[testCase('a')]], failsExceptEvery(15, inconclusive(true)));
  expect(outcome).toMatchObject({ unconfirmed: 1, overloadedReplays: 1 });
});

test('after a flaky candidate, continues with those that it had cancelled', async () => {
  const flaky = failsExceptEvery(3, passed);
  const node: FakeNode = (steps, cancelled) => (steps[0] === 'flaky' ? flaky(steps, cancelled) : failed(1));
  expect(await search([[testCase('flaky'), testCase('reliable')]], node)).toEqual(['reliable']);
});

test('falls back to a longer scenario if the shortest one is flaky', async () => {
  const flaky = failsExceptEvery(7, passed);
  const node: FakeNode = (steps, cancelled) => {
    if (!steps.includes('restart')) return passed;
    return steps.includes('wait') ? failed(steps.length) : flaky(steps, cancelled);
  };
  expect(await search([[scenario('wait', 'restart')]], node)).toEqual(['wait', 'restart']);
});

test('when stopped, confirms and returns the best scenario so far', async () => {
  const stop = new AbortController();
  const failuresBySteps = new Map<string, number>();
  const node: FakeNode = (steps) => {
    const result = losesLog(steps);
    const failures = (failuresBySteps.get(steps.join()) ?? 0) + (result.outcome === 'failed' ? 1 : 0);
    failuresBySteps.set(steps.join(), failures);
    if (failures === 2) stop.abort();
    return result;
  };
  const found = await search([[long]], node, stop.signal);
  if (!Array.isArray(found)) throw new Error('no reproducer');
  expect(found.length).toBeGreaterThan(2);
  expect(found.length).toBeLessThan(namesOf(long.steps).indexOf('restart') + 1);
  expect(failuresBySteps.get(found.join())).toBeGreaterThanOrEqual(confirmingReplays);
});

const hangs = (cancelled: AbortSignal): Promise<Result> =>
  new Promise((resolve) => cancelled.addEventListener('abort', () => resolve(inconclusive(false))));

test('does not wait for slow candidates once another one has failed', async () => {
  const node: FakeNode = ([name], cancelled) => (name === 'slow' ? hangs(cancelled) : failed(1));
  expect(await search([[testCase('slow'), testCase('quick')]], node)).toEqual(['quick']);
});

test('the time limit cancels running replays', async () => {
  const outcome = await search([[long]], (_, cancelled) => hangs(cancelled), AbortSignal.timeout(20));
  expect(outcome).toMatchObject({ wasStopped: true, tried: 0 });
});

test('a confirmation that outlasts the grace period after the stop yields no reproducer', async () => {
  const stop = new AbortController();
  let replays = 0;
  const node: FakeNode = (_, cancelled) => {
    if ((replays += 1) < confirmingReplays) return failed(1);
    stop.abort();
    return hangs(cancelled);
  };
  expect(await search([[testCase('a')]], node, stop.signal, 20)).toMatchObject({
    wasStopped: true,
    unconfirmed: 1,
  });
});

test('an error in one replay cancels the others and is rethrown', async () => {
  const error = new Error('EMFILE');
  const node: FakeNode = ([name], cancelled) => (name === 'slow' ? hangs(cancelled) : Promise.reject(error));
  await expect(search([[testCase('slow'), testCase('a')]], node)).rejects.toBe(error);
});
