/** Cuts a failed episode down to the kinds of faults that its violation needs, in a few runs. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { scenarioAt } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import { restartsNodes, type FaultKind, type Plan } from '../../formats/plan/plan.ts';
import { episodeOf } from '../../formats/plan/scenario/plan-scenarios.ts';
import { failureTimeNs } from '../../results/report/failure-faults.ts';
import { failureToExplain } from '../../explain/story/build-story.ts';
import type { ScenarioLine } from '../../scenario/scenario.ts';
import { withSettings } from '../../scenario/settings.ts';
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
  readonly isSpent?: () => boolean;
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
 * Returns the run with the fewest lines that has the same violation as `first`, among those tried within the limits.
 * @param runPlan resolves with undefined to reject the plan
 */
export async function shrinkPlan<Run extends Judged>(
  first: Run,
  runPlan: (plan: Plan) => Promise<Run | undefined>,
  options: ShrinkOptions<Run> = {},
): Promise<Run> {
  const { plan } = first.judgement.facts;
  const violation = violationOf(first.judgement);
  const episode = episodeOf(plan);
  if (violation === undefined || episode === undefined) return first;
  const { signal, runsMax = 100, shows = (run: Run) => violationOf(run.judgement) === violation } = options;
  let smallest = first;
  const stillFails = async (lines: readonly ScenarioLine[]): Promise<boolean> => {
    const text = withSettings(lines.map((line) => line.text).join('\n'), episode);
    const run = await runPlan({ ...plan, scenarios: plan.scenarios?.map((only) => ({ ...only, text })) });
    // A run that was cut short would not replay in the same way.
    if (run === undefined || signal?.aborted === true || !shows(run)) return false;
    smallest = run;
    return true;
  };
  const shrinker = listShrinker(episode.actions, stillFails, {
    signal,
    isSpent: (tried) => tried >= runsMax || options.isSpent?.() === true,
  });
  const keep = (isKept: (line: ScenarioLine, at: number) => boolean): Promise<boolean> => {
    const lines = shrinker.smallest.filter(isKept);
    return shrinker.adoptFirst(lines.length === 0 ? [] : [lines]);
  };
  const removeLaterLines = (): Promise<boolean> => {
    const begun = linesBeforeFailure(smallest.judgement);
    // With fewer nodes, the run would take another course.
    return keep((line, at) => at < begun || (line.kind === 'let' && line.selector === 'spare'));
  };
  await removeLaterLines();
  // A bug needs few kinds of faults, but their lines are spread over the episode.
  const byKind = [...Map.groupBy(shrinker.smallest, faultKindOf)].filter(([kind]) => kind !== undefined);
  for (const [kind] of byKind.toSorted(([, a], [, b]) => b.length - a.length))
    await keep((line) => faultKindOf(line) !== kind);
  await removeLaterLines();
  return smallest;
}

/** `restart` kills the nodes that run, so it goes together with all crashes. */
function faultKindOf(line: ScenarioLine): FaultKind | undefined {
  if (line.kind === 'inject') return restartsNodes(line.fault) ? 'kill' : line.fault.kind;
  return line.kind === 'restart' ? 'kill' : undefined;
}

function linesBeforeFailure(judgement: Judgement): number {
  const last = scenarioAt(judgement.facts, failureTimeNs(judgement))?.line ?? Infinity;
  return episodeOf(judgement.facts.plan)?.actions.filter(({ line }) => line <= last).length ?? 0;
}
