/** Looks for the harm of a rule whose violation is proven, among variations of that rule's scenarios. */
import { skippedCheck } from '../../check/check-result.ts';
import { countOf } from '../../support/count-of.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import type { Trial } from './counterexample.ts';
import { type CounterexampleTest, variationOf } from './tests.ts';
import { type HandwrittenScenario, allScenarios, openings } from './handwritten.ts';
import { type Harm, impactOfHarm } from '../clocked/harm.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { type Topic, isAfter } from '../../scenario/topics.ts';
import { resultOfHarm, trialOf, type CounterexampleResult } from './find-counterexamples.ts';
import { chooseNeighbours } from './choose-neighbours.ts';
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
  /** Whether the second steps and the other neighbours of the rule's scenarios follow its episodes. */
  readonly hasNeighbours?: boolean;
}

/** The rule is violated, so the result is never a pass. It is skipped unless a scenario shows a new kind of harm. */
export type AimedResult = CounterexampleResult & {
  readonly rule: RaftRuleName;
  readonly isHarmShown: boolean;
  /** What the search has found, as a sentence. */
  readonly text: string;
};

/** For each rule. An ordinary solution reaches both limits at about the same time. */
const limits = { episodes: { runs: 40, work: 2.5e8 }, neighbours: { runs: 160, work: 1e9 } };

export async function* aimedSearch(
  simulator: ClockedSimulator,
  { rules, topics, earlier, hasNeighbours = false }: Aim,
  signal: AbortSignal,
): AsyncGenerator<AimedResult> {
  const found = [...earlier];
  for (const rule of rules) {
    const scenarios = allScenarios.filter((each) => each.rules.includes(rule) && topics.includes(each.topic));
    const ended = await resultOf(rule, trialsOf(simulator, scenarios, hasNeighbours, signal), found);
    if (signal.aborted) return;
    if (ended.outcome === 'failed')
      found.push({ harm: ended.counterexample.harm.kind, needs: ended.counterexample.needs });
    yield ended;
  }
}

interface Tried {
  readonly test: CounterexampleTest;
  readonly trial: Trial;
}

async function* trialsOf(
  simulator: ClockedSimulator,
  scenarios: readonly HandwrittenScenario[],
  hasNeighbours: boolean,
  signal: AbortSignal,
): AsyncGenerator<Tried> {
  const run = (tests: readonly CounterexampleTest[], workMax: number): AsyncGenerator<Tried> =>
    searchLoop(tests, async (test) => ({ test, trial: await trialOf(simulator, test, signal) }), {
      signal,
      workMax,
      workOf: ({ trial }) => trial.work,
    });
  const { episodes, neighbours } = limits;
  const varied = scenarios.filter((each) => openings.includes(each));
  const seeds = Array.from({ length: episodes.runs }, (_, at) =>
    varied.map((each) => variationOf(each, at + 1)),
  );
  yield* run(seeds.flat().slice(0, episodes.runs), episodes.work);
  if (!hasNeighbours) return;
  const options = { count: neighbours.runs, hasStalls: true, isAimed: true };
  yield* run(await chooseNeighbours(simulator, scenarios, options, signal), neighbours.work);
}

async function resultOf(
  rule: RaftRuleName,
  trials: AsyncIterable<Tried>,
  found: readonly EarlierHarm[],
): Promise<AimedResult> {
  let worst: (Tried & { readonly harm: Harm }) | undefined;
  let runs = 0;
  for await (const { test, trial } of trials) {
    const { harm, limit, unsupported } = trial;
    if ((limit ?? unsupported) === undefined) runs += 1;
    if (harm === undefined) continue;
    const losesData = impactOfHarm[harm.kind].severity === 'data';
    if (losesData || worst === undefined) worst = { test, trial, harm };
    if (losesData) break;
  }
  if (worst === undefined) {
    const reason =
      runs === 0
        ? 'No scenario for this rule could run'
        : `None of ${countOf(runs, 'further run')} of this rule's scenarios showed harm`;
    return withoutNewHarm(rule, reason, false);
  }
  const {
    test: { name, topic },
    trial,
    harm,
  } = worst;
  const reason = `A scenario for this rule, ${name}, shows harm, and such harm counts once`;
  if (found.some((each) => each.harm === harm.kind && !isAfter(each.needs, topic)))
    return withoutNewHarm(rule, reason, true);
  const shrunk = await trial.shrink(harm, () => false);
  return {
    ...resultOfHarm(name, await shrunk.explain()),
    rule,
    isHarmShown: true,
    text: `${reason}.`,
  };
}

function withoutNewHarm(rule: RaftRuleName, reason: string, isHarmShown: boolean): AimedResult {
  const check = skippedCheck(rule, 'no-evidence', { reason, remedy: 'Fix the violation.' });
  return { ...check, rule, isHarmShown, text: `${reason}.` };
}
