/** Looks for the harm of a rule whose violation is proven, among variations of that rule's scenarios. */
import { skippedCheck } from '../../check/check-result.ts';
import { countOf } from '../../support/count-of.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import type { Trial } from './counterexample.ts';
import { type CounterexampleTest, variationOf } from './tests.ts';
import { type HandwrittenScenario, openings } from './handwritten.ts';
import { type Harm, impactOfHarm } from '../clocked/harm.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { type Topic, isAfter } from '../../scenario/topics.ts';
import { resultOfHarm, trialOf, type CounterexampleResult } from './find-counterexamples.ts';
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

/** The rule is violated, so the result is never a pass. It is skipped unless a scenario shows a new kind of harm. */
export type AimedResult = CounterexampleResult & {
  readonly rule: RaftRuleName;
  readonly isHarmShown: boolean;
  /** What the search has found, as a sentence. */
  readonly text: string;
};

/** For each rule. An ordinary solution reaches both limits at about the same time. */
const [runsMax, workMax] = [40, 2.5e8];

export async function* aimedSearch(
  simulator: ClockedSimulator,
  { rules, topics, earlier }: Aim,
  signal: AbortSignal,
): AsyncGenerator<AimedResult> {
  const found = [...earlier];
  for (const rule of rules) {
    const scenarios = openings.filter((each) => each.rules.includes(rule) && topics.includes(each.topic));
    const ended = await searchAmong(simulator, rule, scenarios, found, signal);
    if (signal.aborted) return;
    if (ended.outcome === 'failed')
      found.push({ harm: ended.counterexample.harm.kind, needs: ended.counterexample.needs });
    yield ended;
  }
}

async function searchAmong(
  simulator: ClockedSimulator,
  rule: RaftRuleName,
  scenarios: readonly HandwrittenScenario[],
  found: readonly EarlierHarm[],
  signal: AbortSignal,
): Promise<AimedResult> {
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
  return {
    ...resultOfHarm(name, await trial.shrink(harm, () => false)),
    rule,
    isHarmShown: true,
    text: `${reason}.`,
  };
}

function withoutNewHarm(rule: RaftRuleName, reason: string, isHarmShown: boolean): AimedResult {
  const check = skippedCheck(rule, 'no-evidence', { reason, remedy: 'Fix the violation.' });
  return { ...check, rule, isHarmShown, text: `${reason}.` };
}
