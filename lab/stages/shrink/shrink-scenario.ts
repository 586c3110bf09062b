/** Turns a failed run into a short scenario that fails in the same way, on any host. */
import { bypassedLinks } from '../../check/judged-by.ts';
import type { Judgement } from '../../check/verdict.ts';
import { episodeOf } from '../../formats/plan/scenario/plan-scenarios.ts';
import { seedMax } from '../../support/seed-max.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { race } from '../../search/race.ts';
import { Shrinker, type TryCandidate } from '../../search/shrinker.ts';
import { countOf } from '../../support/count-of.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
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
import { firstDrafts, ownDraft, sequenceDraft } from './first-drafts.ts';
import { randomCuts } from './random-cuts.ts';
import { copiesFor, copiesMax, mostReliable } from './reliability.ts';
import { savedText, Trials, type ScenarioRunner } from './trials.ts';
import { shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';

interface ShrinkLimits {
  /** Ends the shrinking at once, with the best scenario so far. */
  readonly signal: AbortSignal;
  readonly ms?: number | undefined;
}

/** The time limit, unless the user gives one. */
export const shrinkMs = 120_000;
/** In real time, this share of the time is kept for measuring the results, or more if the failed run took long. */
const measuringShare = 0.25;
const savedHeader = '# Saved from a failed run';

/** The pool needs this long to fill. */
const rampUpMs = 15_000;
/** A bug may need luck, so each of the first drafts gets this many seeds. */
const seedsPerDraft = 12;
/** Longer drafts take long to run and to shrink, so they wait for the second seed. */
const shortLinesMax = 50;

export function describeWait(ms = shrinkMs): string {
  return `Shrinking the run for up to ${ms / 1_000} s. Ctrl-C keeps the best so far.`;
}

export function whyUnshrinkable(failed: Judgement): string | undefined {
  if (failureKind(failed) === bypassedLinks) return 'the nodes bypass the links, whatever the faults are';
  return failed.facts.phases.has('faults') ? undefined : 'the run failed before its first fault could begin';
}

/** Returns the regression test for a real run that consists of scenarios, without running anything. */
export function unshrunkScenario(failed: Judgement): ShrunkScenario | undefined {
  const [kind, draft] = [failureKind(failed), ownDraft(failed) ?? sequenceDraft(failed)];
  if (kind === undefined || draft === undefined) return undefined;
  // All copies of a sequence together take as long as those of one episode.
  const copies = Math.ceil(copiesMax / (failed.facts.plan.scenarios?.length ?? 1));
  return {
    text: savedText({ ...draft, copies }, kind, savedHeader),
    runs: 0,
    failures: 0,
  };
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
  const own = isExact ? undefined : ownDraft(failed);
  const measuringMs = Math.max(
    measuringShare * ms,
    own === undefined ? 0 : failed.facts.endNs / 1e6 + rampUpMs,
  );
  const search = withTimeLimit(signal, Math.max(0, Math.round(ms - measuringMs)));
  const whole = withTimeLimit(signal, ms);
  const attempt: TryCandidate<Draft> = async (draft, cancelled) =>
    (await trials.fails(draft, cancelled)) ? draft : undefined;
  const isSpent = (): boolean => trials.runs >= runsMax || runner.isSpent?.() === true;
  const options = { lanes, signal: search, isSpent, keyOf: textOf };
  // The failed run was the first trial of its own scenario.
  if (own !== undefined) Object.assign(trials.recordOf(own), { started: 1, runs: 1, failures: 1 });
  // The first draft always runs, because that of an episode fails for certain.
  const guess: TryCandidate<Draft> = async (...args) =>
    trials.runs > 0 && isSpent() ? undefined : await attempt(...args);
  const first =
    own ?? (await race(startingDrafts(failed, isExact).slice(0, runsMax), guess, { lanes, signal: whole }));
  if (first !== undefined) {
    let best = first;
    let isMinimal = false;
    // One failure for each candidate is quick, but may lead to a scenario that needs luck. Only then are more required.
    for (const failuresInARow of [1, 2]) {
      const shrinker = new Shrinker(best, attempt, { ...options, failuresInARow });
      if (own !== undefined && !isExact) await shrinker.simplify(randomCuts);
      await reduce(shrinker);
      best = isExact
        ? shrinker.smallest
        : await mostReliable(shrinker.adopted, best, trials, { lanes, signal: whole });
      isMinimal = best === shrinker.smallest && !shrinker.wasStopped;
      if (best === shrinker.smallest) break;
    }
    const record = trials.recordOf(best);
    const { runs, failures, example } = record;
    const isShrunk = isMinimal || best !== first;
    const saved = { ...best, copies: isExact ? undefined : copiesFor(record) };
    if (isShrunk && example !== undefined) await runner.onShrunk?.(example);
    return { text: savedText(saved, kind, isShrunk ? shrunkHeader : savedHeader), runs, failures, isMinimal };
  }
  if (signal.aborted) return { reason: 'shrinking was interrupted' };
  const limit = whole.aborted ? ` within the time limit of ${ms / 1_000} s` : '';
  const error = trials.error === undefined ? '' : `; others could not run: ${trials.error}`;
  return {
    reason: `the failure did not recur in ${countOf(trials.runs, 'run')} of scenarios${limit}${error}`,
  };
}

function startingDrafts(failed: Judgement, isExact: boolean): Draft[] {
  const drafts = [...new Map(firstDrafts(failed).map((draft) => [textOf(draft), draft])).values()];
  const guesses = Array.from({ length: seedsPerDraft }, (_, round) =>
    drafts
      .filter(({ lines }) => round > 0 || lines.length <= shortLinesMax)
      .map((draft) =>
        isExact ? { ...draft, seed: (failed.facts.plan.seed + round) % (seedMax + 1) } : draft,
      ),
  ).flat();
  const episode = isExact ? episodeOf(failed.facts.plan) : undefined;
  if (episode === undefined) return guesses;
  // Unchanged, it fails again for certain.
  const { nodes, rate, seed, compactEvery, actions } = episode;
  return [{ nodes, rate, seed, compactEvery, lines: actions.map(({ text }) => text) }, ...guesses];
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
