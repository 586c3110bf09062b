/** Turns a failed run into a short scenario that fails in the same way, on any host. */
import type { Judgement } from '../../check/verdict.ts';
import { seedMax } from '../../formats/plan/generate/generate-plan.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { firstReliable } from '../../search/confirm.ts';
import { race } from '../../search/race.ts';
import { Shrinker, type Attempt } from '../../search/shrinker.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import { countOf } from '../result.ts';
import {
  keeping,
  removable,
  sparedLines,
  textOf,
  withFewerNodes,
  withLessLoad,
  type Draft,
} from './draft.ts';
import { failureKind } from './failure-kind.ts';
import { firstDrafts } from './first-drafts.ts';
import { Trials, type ScenarioRunner } from './trials.ts';

interface ShrinkLimits {
  /** Ends the shrinking at once, with the best scenario so far. */
  readonly signal: AbortSignal;
  readonly ms?: number | undefined;
}

/** The time limit, unless the user gives one. */
const shrinkMs = 120_000;
/** In real time, the rest of the time is kept for confirming the result. */
const searchShare = 0.8;
const confirmingRuns = 3;
/** A bug may need luck, so each of the first drafts gets this many seeds. */
const seedsPerDraft = 12;
/** Longer drafts take long to run and to shrink, so they wait for the second seed. */
const shortLinesMax = 50;

export function describeWait(ms = shrinkMs): string {
  return `Shrinking the run to a scenario for up to ${ms / 1_000} s. Ctrl-C keeps the best so far.`;
}

export function whyUnshrinkable({ facts }: Judgement): string | undefined {
  return facts.phases.has('faults') ? undefined : 'the run failed before its first fault could begin';
}

export async function shrinkScenario(
  failed: Judgement,
  runner: ScenarioRunner,
  { signal, ms = shrinkMs }: ShrinkLimits,
): Promise<ShrunkScenario> {
  const [kind, obstacle] = [failureKind(failed), whyUnshrinkable(failed)];
  if (kind === undefined || obstacle !== undefined) return { reason: obstacle ?? 'the run did not fail' };
  const { isExact, lanes, runsMax = Infinity } = runner;
  const trials = new Trials(failed.facts.plan, kind, runner);
  const search = withTimeLimit(signal, Math.round(searchShare * ms));
  const whole = withTimeLimit(signal, ms);
  const attempt: Attempt<Draft> = async (draft, cancelled) =>
    (await trials.fails(draft, cancelled)) ? draft : undefined;
  const options = { lanes, signal: search, isSpent: () => trials.runs >= runsMax, keyOf: textOf };
  const confirming = { lanes, signal: whole, replays: isExact ? 0 : confirmingRuns };
  const starts = startingDrafts(failed, isExact).slice(0, runsMax);
  const failing: Draft[] = [];
  let reliable: Draft | undefined;
  // One failure for each candidate is quick, but may lead to a scenario that needs luck. Only then are more required.
  for (const failuresInARow of [1, confirmingRuns]) {
    const untried = starts.filter((draft) => !failing.includes(draft));
    const first = reliable ?? (await race(untried, attempt, { lanes, signal: whole }));
    if (first === undefined) break;
    const shrinker = new Shrinker(first, attempt, { ...options, failuresInARow });
    await reduce(shrinker);
    const found = reliable === undefined ? [...shrinker.adopted, first] : shrinker.adopted;
    failing.unshift(...found);
    reliable = (await firstReliable(found, trials.fails, confirming)) ?? reliable;
    if (reliable === shrinker.smallest) break;
  }
  const best = reliable ?? trials.mostReliable(failing);
  if (best !== undefined) return trials.recordOf(best);
  if (signal.aborted) return { reason: 'shrinking was interrupted' };
  const limit = whole.aborted ? ` within the time limit of ${ms / 1_000} s` : '';
  const error = trials.error === undefined ? '' : `; others could not run: ${trials.error}`;
  return {
    reason: `the failure did not recur in ${countOf(trials.runs, 'run')} of scenarios${limit}${error}`,
  };
}

function startingDrafts(failed: Judgement, isExact: boolean): Draft[] {
  const drafts = [...new Map(firstDrafts(failed).map((draft) => [textOf(draft), draft])).values()];
  return Array.from({ length: seedsPerDraft }, (_, round) =>
    drafts
      .filter(({ lines }) => round > 0 || lines.length <= shortLinesMax)
      .map((draft) =>
        isExact ? { ...draft, seed: (failed.facts.plan.seed + round) % (seedMax + 1) } : draft,
      ),
  ).flat();
}

async function reduce(shrinker: Shrinker<Draft>): Promise<void> {
  // Fewer nodes make every later run cheaper. Less load comes last, because the random clients can stand in for lines.
  await shrinker.adoptFirst(withFewerNodes(shrinker.smallest));
  for (const spared of sparedLines)
    await shrinker.removeChunks(
      (draft) => removable(draft, spared),
      (kept, draft) => keeping(draft, spared, kept),
    );
  await shrinker.simplify((draft) => [...withFewerNodes(draft), ...withLessLoad(draft)]);
}
