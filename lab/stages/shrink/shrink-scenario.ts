/** Turns a failed run into a short scenario that fails in the same way, on any host. */
import { seededRandom } from '@raft-lab/workloads';
import { bypassedLinks } from '../../check/judged-by.ts';
import type { Judgement } from '../../check/verdict.ts';
import { episodeOf } from '../../formats/plan/scenario/plan-scenarios.ts';
import { savedHeader, shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';
import type { ShrunkScenario } from '../../results/report/run-info.ts';
import { FlakyShrinker, type FlakyProblem, type Repeats, type Tested } from '../../search/flaky-shrinker.ts';
import { race } from '../../search/race.ts';
import { Shrinker, type TryCandidate } from '../../search/shrinker.ts';
import { countOf } from '../../support/count-of.ts';
import { seedMax } from '../../support/seed-max.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import { copiesFor, isReliable, neverRepeated } from './copies-for.ts';
import {
  keeping,
  removable,
  sparedLines,
  textOf,
  withFewerNodes,
  withLessLoad,
  type Draft,
} from './draft.ts';
import { edited, editsOf, sizeOf, type DraftEdit } from './edits.ts';
import { witnessOf } from './excerpts.ts';
import { failureKind, withKind } from './failure-kind.ts';
import { firstDrafts, wholeDraft } from './first-drafts.ts';
import { Trials, type ScenarioRunner } from './trials.ts';

interface ShrinkLimits {
  /** Ends the shrinking at once, with the best scenario so far. */
  readonly signal: AbortSignal;
  readonly ms?: number | undefined;
}

interface Task {
  readonly failed: Judgement;
  readonly runner: ScenarioRunner;
  readonly trials: Trials;
  /** Aborts when the time is up, too. */
  readonly signal: AbortSignal;
  readonly ms: number;
}

interface Result extends Omit<Tested<Draft>, keyof Repeats> {
  readonly isShrunk: boolean;
  /** Undefined in virtual time, where one run is enough. */
  readonly hasEnoughCopies?: boolean;
}

/** The time limit, unless the user gives one or the store is slow. */
export const shrinkMs = 120_000;
/** In real time, this share of the time is kept for confirming the result. */
const confirmingShare = 0.25;
/** A bug may need luck, so in virtual time each of the first drafts gets this many seeds. */
const seedsPerDraft = 12;
/** Longer drafts take long to run and to shrink, so they wait for the second seed. */
const shortLinesMax = 50;

export function describeWait(ms = shrinkMs): string {
  return `Shrinking the run for up to ${ms / 1_000} s. Ctrl-C keeps the best so far.`;
}

function whyUnshrinkable(failed: Judgement): string | undefined {
  if (failureKind(failed) === bypassedLinks) return 'the nodes bypass the links, whatever the faults are';
  return failed.facts.phases.has('faults') ? undefined : 'the run failed before its first fault could begin';
}

/** Returns the regression test for a real run, without running anything. */
export function unshrunkScenario(failed: Judgement): ShrunkScenario | undefined {
  const kind = failureKind(failed);
  if (kind === undefined || whyUnshrinkable(failed) !== undefined) return undefined;
  const draft = wholeDraft(failed);
  const text = withKind(savedHeader, kind, textOf({ ...draft, copies: copiesFor(draft, neverRepeated) }));
  return { text, runs: 0, failures: 0 };
}

export async function shrinkScenario(
  failed: Judgement,
  runner: ScenarioRunner,
  { signal, ms = shrinkMs }: ShrinkLimits,
): Promise<ShrunkScenario> {
  const [kind, obstacle] = [failureKind(failed), whyUnshrinkable(failed)];
  if (kind === undefined || obstacle !== undefined) return { reason: obstacle ?? 'the run did not fail' };
  const trials = new Trials(failed.facts.plan, kind, runner);
  const task = { failed, runner, trials, ms, signal: withTimeLimit(signal, ms) };
  const result = await (runner.isExact ? shrinkExactly(task) : shrinkFlaky(task));
  if (result !== undefined) {
    const { candidate, isShrunk, runs, failures, isMinimal, hasEnoughCopies } = result;
    const example = trials.exampleOf({ ...candidate, copies: undefined });
    if (isShrunk && example !== undefined) await runner.onShrunk?.(example);
    const text = withKind(isShrunk ? shrunkHeader : savedHeader, kind, textOf(candidate));
    return { text, runs, failures, isMinimal, hasEnoughCopies };
  }
  if (signal.aborted) return { reason: 'shrinking was interrupted' };
  const limit = task.signal.aborted ? ` within the time limit of ${ms / 1_000} s` : '';
  const error = trials.error === undefined ? '' : `; others could not run: ${trials.error}`;
  const tried =
    trials.runs === 0 ? 'no shorter run ended' : `none of ${countOf(trials.runs, 'shorter run')} failed`;
  return { reason: `${tried}${limit}${error}` };
}

/** Returns undefined if no scenario has run to its end. */
async function shrinkFlaky({ failed, runner, trials, signal, ms }: Task): Promise<Result | undefined> {
  const whole = wholeDraft(failed);
  const runOf = (draft: Draft): Judgement | undefined => (draft === whole ? failed : trials.exampleOf(draft));
  const problem: FlakyProblem<Draft, DraftEdit> = {
    keyOf: textOf,
    sizeOf,
    edited,
    isReliable,
    guessesFrom(draft) {
      const run = runOf(draft);
      return run === undefined ? [] : firstDrafts(run);
    },
    editsOf: (draft) =>
      editsOf(draft, witnessOf(runOf(draft) ?? failed).write?.key, runner.isSizeFixed === true),
    run: (draft, cancelled) => trials.run(draft, cancelled),
  };
  const lateMs = performance.now() + (1 - confirmingShare) * ms;
  const tested = await new FlakyShrinker(whole, problem, {
    lanes: runner.lanes,
    signal,
    random: seededRandom(failed.facts.plan.seed),
    isLate: () => performance.now() > lateMs || runner.isSpent?.() === true,
  }).shrink();
  if (trials.runs === 0) return undefined;
  const { candidate, isMinimal } = tested;
  const isShrunk = candidate !== whole || (isMinimal && tested.repeats > 0);
  const [copies, hasEnoughCopies] = [copiesFor(candidate, tested), isReliable(candidate, tested)];
  return { ...tested, isShrunk, hasEnoughCopies, candidate: { ...candidate, copies } };
}

/** Returns undefined if no scenario has failed. */
async function shrinkExactly({ failed, runner, trials, signal }: Task): Promise<Result | undefined> {
  const { lanes, runsMax = Infinity } = runner;
  const attempt: TryCandidate<Draft> = async (draft, cancelled) =>
    (await trials.run(draft, cancelled)) === 'same' ? draft : undefined;
  const isSpent = (): boolean => trials.runs >= runsMax || runner.isSpent?.() === true;
  // The first draft always runs, because that of an episode fails for certain.
  const guess: TryCandidate<Draft> = async (...args) =>
    trials.runs > 0 && isSpent() ? undefined : await attempt(...args);
  const first = await race(seededDrafts(failed), guess, { lanes, signal });
  if (first === undefined) return undefined;
  const shrinker = new Shrinker(first, attempt, { lanes, signal, isSpent, keyOf: textOf });
  // Fewer nodes make every later run cheaper. Less load comes last, because the random clients can stand in for lines.
  await shrinker.adoptFirst(withFewerNodes(first));
  for (const spared of sparedLines)
    await shrinker.removeChunks(
      (draft) => removable(draft, spared),
      (kept, draft) => keeping(draft, spared, kept),
    );
  await shrinker.simplify((draft) => [...withFewerNodes(draft), ...withLessLoad(draft)]);
  const [candidate, isMinimal] = [shrinker.smallest, !shrinker.wasStopped];
  return { candidate, runs: 1, failures: 1, isMinimal, isShrunk: isMinimal || candidate !== first };
}

function* seededDrafts(failed: Judgement): Generator<Draft> {
  const { plan } = failed.facts;
  const episode = episodeOf(plan);
  if (episode !== undefined) {
    // Unchanged, it fails again for certain.
    const { nodes, rate, seed, compactEvery, actions } = episode;
    yield { nodes, rate, seed, compactEvery, lines: actions.map(({ text }) => text) };
  }
  const drafts = firstDrafts(failed);
  for (let round = 0; round < seedsPerDraft; round += 1)
    for (const draft of drafts)
      if (round > 0 || draft.lines.length <= shortLinesMax)
        yield { ...draft, seed: (plan.seed + round) % (seedMax + 1) };
}
