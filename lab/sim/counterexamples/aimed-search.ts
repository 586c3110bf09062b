/** Looks for the harm of a rule whose violation is proven, among variations of that rule's scenarios. */
import type { ClockedSimulator } from '../simulator/simulator.ts';
import type { Counterexample, Trial } from './counterexample.ts';
import { type CounterexampleTest, variationOf } from './tests.ts';
import { type HandwrittenScenario, openings } from './handwritten.ts';
import { type Harm, impactOfHarm } from '../clocked/harm.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { type Topic, isAfter } from '../../scenario/topics.ts';
import { trialOf } from './find-counterexamples.ts';
import { searchLoop } from '../../search/search-loop.ts';

/** A counterexample that an earlier stage has found. */
export interface EarlierHarm {
  readonly harm: string;
  readonly needs: Topic;
}

export interface Aim {
  readonly rules: readonly RaftRuleName[];
  /** What the node implements. */
  readonly topics: readonly Topic[];
  readonly earlier: readonly EarlierHarm[];
}

/** `known`: the test with this name shows harm of a kind that is already counted. */
export type AimedOutcome =
  | { readonly outcome: 'failed'; readonly name: string; readonly counterexample: Counterexample }
  | { readonly outcome: 'known'; readonly name: string }
  | { readonly outcome: 'passed'; readonly runs: number };

/** For each rule. An ordinary solution reaches both limits at about the same time. */
const [runsMax, workMax] = [40, 2.5e8];

export async function* aimedSearch(
  simulator: ClockedSimulator,
  { rules, topics, earlier }: Aim,
  signal: AbortSignal,
): AsyncGenerator<readonly [RaftRuleName, AimedOutcome]> {
  const found = [...earlier];
  for (const rule of rules) {
    const scenarios = openings.filter((each) => each.rules.includes(rule) && topics.includes(each.topic));
    const ended = await searchAmong(simulator, scenarios, found, signal);
    if (signal.aborted) return;
    if (ended.outcome === 'failed')
      found.push({ harm: ended.counterexample.harm.kind, needs: ended.counterexample.needs });
    yield [rule, ended];
  }
}

async function searchAmong(
  simulator: ClockedSimulator,
  scenarios: readonly HandwrittenScenario[],
  found: readonly EarlierHarm[],
  signal: AbortSignal,
): Promise<AimedOutcome> {
  const tests = Array.from({ length: runsMax }, (_, at) => scenarios.map((each) => variationOf(each, at + 1)))
    .flat()
    .slice(0, runsMax);
  const trials = searchLoop(
    tests,
    async (test) => ({ test, trial: await trialOf(simulator, test, signal) }),
    { signal, workMax, workOf: ({ trial }) => trial.work },
  );
  let worst: { readonly test: CounterexampleTest; readonly trial: Trial; readonly harm: Harm } | undefined;
  let runs = 0;
  for await (const { test, trial } of trials) {
    const { harm, limit, unsupported } = trial;
    if ((limit ?? unsupported) === undefined) runs += 1;
    if (harm === undefined) continue;
    const losesData = impactOfHarm[harm.kind].severity === 'data';
    if (losesData || worst === undefined) worst = { test, trial, harm };
    if (losesData) break;
  }
  if (worst === undefined) return { outcome: 'passed', runs };
  const {
    test: { name, topic },
    trial,
    harm,
  } = worst;
  return found.some((each) => each.harm === harm.kind && !isAfter(each.needs, topic))
    ? { outcome: 'known', name }
    : { outcome: 'failed', name, counterexample: await trial.shrink(harm, () => false) };
}
