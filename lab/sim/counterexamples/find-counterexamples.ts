/** Runs tests on a program, and shrinks the first run with each kind of harm in each topic. Nothing here is timed. */
import { concludeCheck, failedCheck, skippedCheck, type CheckResult } from '../../check/check-result.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { hasSnapshots, isAfter, isServiceTopic, upToTopic } from '../../scenario/topics.ts';
import { searchLoop } from '../../search/search-loop.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { isSameHarm } from '../clocked/harm.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { nextTurn } from '../world/virtual-time.ts';
import type { Counterexample, HarmOfTopic, Trial } from './counterexample.ts';
import { scenarioTrial } from './scenario-trial.ts';
import { searchTrial } from './search-trial.ts';
import { hasFinalCheck, scenarioOf, type CounterexampleTest, type NamedTest } from './tests.ts';
import { chooseNeighbours } from './choose-neighbours.ts';
import { allScenarios } from './handwritten.ts';
import { layerOf } from './layer.ts';
import { withBlame } from './service-blame.ts';

export type CounterexampleResult =
  | CheckResult<'passed' | 'skipped'>
  | (CheckResult<'failed'> & { readonly counterexample: Counterexample });

/**
 * The tests of one kind in one topic share a budget, to which each adds this much work. An ordinary solution needs
 * 5 million for a handwritten scenario.
 */
const workPerTest = { handwritten: 1.5e8, episode: 1.5e7, neighbour: 1.5e7, random: 5e7, search: 1.5e8 };
/** The final check of a service about doubles a run, and must not displace other runs. */
const workPerCheck = 1e7;

const lessWork = 'Look for a loop that polls or retries without a pause.';
const overBudget: Skip = { reason: 'earlier tests have used up the budget of work', remedy: lessWork };

/**
 * A generated test has no result if it has only shown harm that an earlier test has shown.
 * @param tests in the order of their topics
 * @throws SimulationError if a guest exceeds a limit
 */
export async function* findCounterexamples(
  simulator: ClockedSimulator,
  tests: readonly NamedTest[],
  signal: AbortSignal,
): AsyncGenerator<readonly [CounterexampleTest, CounterexampleResult | undefined]> {
  const found: HarmOfTopic[] = [];
  const harmful = new Set<string>();
  for (const named of Map.groupBy(tests, ({ topic, kind }) => `${topic} ${kind}`).values()) {
    const group = await runsOf(simulator, named, harmful, signal);
    const trials = searchLoop(
      group,
      async (test) => ({ test, trial: await trialOf(simulator, test, signal) }),
      {
        workMax: group.reduce(
          (sum, test) => sum + workPerTest[test.kind] + (hasFinalCheck(test) ? workPerCheck : 0),
          0,
        ),
        workOf: ({ trial }) => trial.work,
      },
    );
    let tried = 0;
    for await (const { test, trial } of trials) {
      if (signal.aborted) return;
      simulator.requireWithinLimits?.(trial.limit, test.name);
      tried += 1;
      if (trial.harm !== undefined) harmful.add(test.name);
      yield [test, await resultOf(simulator, test, trial, found)];
    }
    // The budget is what ends a search, so the variations after it are no gap.
    for (const test of group.slice(tried))
      if (!isVariation(test)) yield [test, skippedCheck(test.name, 'no-evidence', overBudget)];
  }
}

const isVariation = ({ kind }: CounterexampleTest): boolean => kind === 'episode' || kind === 'neighbour';

/** @param harmful the names of the tests that have shown harm. Most of their neighbours would only repeat it. */
async function runsOf(
  simulator: ClockedSimulator,
  tests: readonly NamedTest[],
  harmful: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<CounterexampleTest[]> {
  const runs: CounterexampleTest[] = [];
  for (const test of tests) {
    const openings = allScenarios.filter(({ name, topic }) => topic === test.topic && !harmful.has(name));
    runs.push(
      ...(test.kind === 'neighbours' ? await chooseNeighbours(simulator, openings, test, signal) : [test]),
    );
  }
  return runs;
}

/** @param isKnown says whether another test has shown the same bug. Such harm is not shrunk. */
export async function resultOfTrial(
  test: CounterexampleTest,
  trial: Trial,
  {
    shrinks = true,
    isKnown,
  }: { readonly shrinks?: boolean; readonly isKnown?: (found: HarmOfTopic) => boolean } = {},
): Promise<CounterexampleResult> {
  const { harm } = trial;
  // A variation has no state that it must reach.
  if (harm === undefined)
    return resultWithoutHarm(test.name, isVariation(test) ? { ...trial, miss: undefined } : trial);
  const shrunk = await trial.shrink(harm, (found) => !shrinks || isKnown?.(found) === true);
  return resultOfHarm(test.name, { ...(await shrunk.explain()), isRepeat: isKnown?.(shrunk) === true });
}

/** @param found the harm that earlier tests have shown. A new counterexample is added. */
async function resultOf(
  simulator: ClockedSimulator,
  test: CounterexampleTest,
  trial: Trial,
  found: HarmOfTopic[],
): Promise<CounterexampleResult | undefined> {
  const { harm } = trial;
  if (harm === undefined) return resultOfTrial(test, trial);
  // A generated run can need a restart or a snapshot by chance, so a known bug could otherwise cap every later part.
  const same =
    test.kind === 'handwritten'
      ? []
      : found.filter((each) => !isAfter(each.needs, test.topic) && isSameHarm(each.harm, harm));
  const scenario = isServiceTopic(test.topic) ? trial.scenario : undefined;
  const own = same.filter((each) => each.layer === undefined || each.layer === 'service');
  if (own.length > 0 && !(await mayBeSecondBug(simulator, scenario, own))) return undefined;
  const blame = scenario && (await layerOf(simulator, scenario, harm));
  const layer = blame?.layer;
  if (same.length > 0 && layer !== 'service') return undefined;
  const isKnown = (other: HarmOfTopic): boolean =>
    found.some(
      (each) => each.layer === layer && each.needs === other.needs && isSameHarm(each.harm, other.harm),
    );
  const shrunk = { ...(await trial.shrink(harm, isKnown, layer)), ...blame };
  const counterexample =
    scenario === undefined
      ? await shrunk.explain()
      : await withBlame(simulator, shrunk, { topic: test.topic, scenario }, found);
  found.push(counterexample);
  return resultOfHarm(test.name, counterexample);
}

/**
 * A service's run that passes without snapshots may show another bug than the runs that needed none. It is then
 * reported, although it costs no further points. Shrinking would find that out too, but with three runs instead of
 * this one, for every test that only repeats a known bug.
 * @param alike the service's known harm of the same kind
 */
async function mayBeSecondBug(
  simulator: ClockedSimulator,
  scenario: Scenario | undefined,
  alike: readonly HarmOfTopic[],
): Promise<boolean> {
  if (scenario?.compactEvery === undefined || alike.some(({ needs }) => hasSnapshots(needs))) return false;
  return (await simulator.runClocked(upToTopic(scenario, 'kv'))).harm === undefined;
}

export async function trialOf(
  simulator: ClockedSimulator,
  test: CounterexampleTest,
  signal: AbortSignal,
): Promise<Trial> {
  await nextTurn();
  if (test.kind !== 'search') return scenarioTrial(simulator, scenarioOf(test), signal);
  if (simulator.stallable === undefined) throw new TypeError('this node has no goroutines to stall');
  return searchTrial(simulator.stallable, test.topic, test.seed, signal);
}

export function resultOfHarm(name: string, counterexample: Counterexample): CounterexampleResult {
  const { kind, seen } = counterexample.harm;
  return { ...failedCheck(name, kind === 'no-progress' ? 'liveness' : 'safety', seen), counterexample };
}

export function resultWithoutHarm(
  name: string,
  { limit, unsupported, miss }: Omit<Trial, 'shrink'>,
): CounterexampleResult {
  if (unsupported !== undefined) return skippedCheck(name, 'unmapped', unsupported);
  if (limit !== undefined)
    return skippedCheck(name, 'no-evidence', { reason: limit.message.replace(/\.$/, ''), remedy: lessWork });
  if (miss === undefined) return concludeCheck(name, { runs: 1 });
  return skippedCheck(name, 'no-evidence', {
    reason: `its state was not reached: ${miss}`,
    remedy: 'Some correct designs cannot get into every state.',
  });
}
