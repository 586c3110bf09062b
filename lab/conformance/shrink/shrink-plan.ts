/** Shrinks the plan of a failed run to the steps that its violation needs, in virtual or in real time. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Judgement } from '../../check/verdict.ts';
import { endedBy, stepNamed, targetsOf, type Plan, type Step } from '../../formats/plan/plan.ts';
import { stepsBeforeFailure } from '../../results/report/failure-faults.ts';
import { failureToExplain } from '../../results/story/build-story.ts';
import { listShrinker } from '../../search/shrinker.ts';

interface Judged {
  readonly judgement: Judgement;
}

interface ShrinkOptions<Run> {
  /** Whether a run still has the failure. By default, it must have the same violation as the first. */
  readonly shows?: (run: Run) => boolean;
  readonly signal?: AbortSignal | undefined;
  /** A limit on runs gives the same result on every machine. */
  readonly runsMax?: number | undefined;
}

/** Names the failed property and its rule, such as `messages/one-vote-a-term`. Undefined if the run did not fail. */
export function violationOf(judgement: Judgement): string | undefined {
  const { verdict, properties } = reportedJudgement(judgement);
  const failed = failureToExplain(properties);
  if (verdict !== 'fail' || failed === undefined) return undefined;
  const rule = failed.evidence[0]?.rule;
  return rule === undefined ? failed.name : `${failed.name}/${rule}`;
}

/**
 * Returns the run with the fewest steps that has the same violation as `first`, among those tried within the limits.
 * @param runPlan resolves with undefined to reject the plan
 */
export async function shrinkPlan<Run extends Judged>(
  first: Run,
  runPlan: (plan: Plan) => Promise<Run | undefined>,
  options: ShrinkOptions<Run> = {},
): Promise<Run> {
  const { plan } = first.judgement.facts;
  const violation = violationOf(first.judgement);
  if (violation === undefined) return first;
  const { signal, runsMax = 100, shows = (run: Run) => violationOf(run.judgement) === violation } = options;
  let smallest = first;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    const run = await runPlan({ ...plan, schedule: [...steps] });
    // A run that was cut short would not replay in the same way.
    if (run === undefined || signal?.aborted === true || !shows(run)) return false;
    smallest = run;
    return true;
  };
  const shrinker = listShrinker(plan.schedule, stillFails, { signal, isSpent: (tried) => tried >= runsMax });
  const valid = (steps: readonly Step[]): readonly Step[] | undefined =>
    isSelfContained(steps) ? steps : undefined;
  const removeLaterSteps = async (): Promise<void> => {
    const begun = new Set(stepsBeforeFailure(smallest.judgement).map(({ step }) => step));
    const needed = shrinker.smallest.findLastIndex(({ id }) => begun.has(id)) + 1;
    await shrinker.adoptFirst([valid(shrinker.smallest.slice(0, needed))]);
  };
  await removeLaterSteps();
  // A bug needs few kinds of faults, but their steps are spread over the plan.
  const byKind = [...Map.groupBy(shrinker.smallest, ({ fault }) => fault.kind)];
  for (const [kind] of byKind.toSorted(([, a], [, b]) => b.length - a.length))
    await shrinker.adoptFirst([valid(shrinker.smallest.filter(({ fault }) => fault.kind !== kind))]);
  await removeLaterSteps();
  await shrinker.removeChunks((steps) => steps, valid);
  return smallest;
}

/** Returns a note for the report, unless no step was removed. */
export function shrinkNotes(first: Judged, smallest: Judged): string[] {
  const [before, after] = [first, smallest].map(({ judgement }) => judgement.facts.plan.schedule.length);
  const { seed } = first.judgement.facts.plan;
  return before === after ? [] : [`The plan of seed ${seed} was shrunk from ${before} steps to ${after}.`];
}

/** Returns whether the schedule contains every step that another one refers to. */
export function isSelfContained(schedule: readonly Step[]): boolean {
  const ids = new Set(schedule.map(({ id }) => id));
  const named = schedule.flatMap(({ fault }) => targetsOf(fault)).map(([, target]) => stepNamed(target));
  return [...named, ...schedule.flatMap(endedBy)].every((id) => id === undefined || ids.has(id));
}
