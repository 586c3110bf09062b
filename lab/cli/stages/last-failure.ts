/** Tries the failure of an earlier call first, and says whether it is fixed. */
import { caseNamed } from '../../conformance/reproducer/replay-case.ts';
import { replayReproducer } from '../../conformance/reproducer/replay.ts';
import { describeInconclusive, type CheckName } from '../../conformance/harness/outcome.ts';
import { replayFailure } from '../../conformance/report/render-reproducer.ts';
import { failsAsExpected } from '../../conformance/runner/expected-results.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import {
  deleteSavedFailure,
  savedReproducersOf,
  savedRerunOf,
  saveRerun,
  type Rerun,
  type SavedReproducer,
} from '../../grade/drill/saved-reproducers.ts';
import { LabError } from '../../support/lab-error.ts';
import { inVirtualTime } from './conformance-stage.ts';
import {
  inconclusiveStage,
  skippedStage,
  type ShowProgress,
  type Stage,
  type StageContext,
  type StageResult,
} from './stage.ts';

const name = 'last failure';

/** Puts a replay before the stages for each reproducer that one of them saved in an earlier call. */
export async function withSavedReproducers(
  context: StageContext,
  stages: readonly Stage[],
): Promise<Stage[]> {
  const names = stages.map((stage) => stage.name);
  const saved = await savedReproducersOf(context.out, context.record, names);
  return [...saved.map((each) => ({ name, run: () => replaySaved(context, each) })), ...stages];
}

async function replaySaved(context: StageContext, saved: SavedReproducer): Promise<StageResult> {
  const { file, test } = saved;
  const [first] = test.steps;
  const failed = first?.do === 'question' ? first.name : test.mistake;
  let result: TestResult<CheckName> | undefined;
  try {
    if (first?.do === 'question')
      for await (const simulated of inVirtualTime(context, [caseNamed(failed)])) result = simulated;
    result ??= await replayReproducer(test, await context.node(), context);
  } catch (error) {
    // The node no longer starts, or no longer has a feature. The stages that follow report both problems.
    if (error instanceof NodeNotTestable) return notReplayed(file, error.why);
    if (error instanceof LabError && error.code === 'usage') return notReplayed(file, error.message);
    throw error;
  }
  if (result.outcome === 'skipped') return skippedStage(file, result.skipped);
  if (result.outcome === 'inconclusive') {
    const headline = `The replay of ${file} proved nothing: ${describeInconclusive(result)}`;
    return inconclusiveStage({ verdict: 'undecided', headline, links: [] });
  }
  const isAccepted = failsAsExpected(context.expected, result);
  if (result.outcome === 'failed' && !isAccepted && result.testCase.isAdvice !== true) {
    const screen = replayFailure(test, result, file);
    return { outcome: 'failed', exitCode: 1, summary: `not fixed: ${failed}`, failed, screen, notTested: [] };
  }
  await deleteSavedFailure(saved);
  const summary = `${isAccepted ? 'fails as expected' : 'fixed'}: ${failed}`;
  return { outcome: 'passed', exitCode: 0, summary, notTested: [] };
}

function notReplayed(file: string, reason: string): StageResult {
  return skippedStage(file, { reason, remedy: 'Delete the file if it no longer applies to your node.' });
}

export interface RerunnableStage {
  readonly name: string;
  /** @param seed the seed with which the stage failed in an earlier call */
  run(showProgress: ShowProgress, seed?: number): Promise<StageResult>;
}

/**
 * Handles the failures that have no reproducer file: an API check, a simulated run, and a run that could not be
 * shrunk. A stage that failed like that is moved to the front, and starts with the same seed.
 */
export async function withReruns(
  context: Pick<StageContext, 'out' | 'record' | 'signal'>,
  stages: readonly RerunnableStage[],
): Promise<Stage[]> {
  const { out, record } = context;
  const reruns = await Promise.all(stages.map((stage) => savedRerunOf(out, record, stage.name)));
  const wrapped = stages.map((stage, at): Stage => {
    const rerun = reruns[at];
    return {
      name: stage.name,
      async run(showProgress) {
        const result = await stage.run(showProgress, rerun?.seed);
        const { outcome, failed = stage.name, seed } = result;
        const hasFailed = outcome === 'failed';
        if (!hasFailed && (outcome !== 'passed' || context.signal.aborted)) return result;
        if (rerun !== undefined) await deleteSavedFailure(rerun);
        if (hasFailed && (await savedReproducersOf(out, record, [stage.name])).length === 0)
          await saveRerun(out, stage.name, { node: record.node, failed, seed });
        return rerun === undefined
          ? result
          : { ...result, summary: `${comparedWith(rerun, result)}${result.summary}` };
      },
    };
  });
  const isRerun = (stage: Stage): number => Number(reruns[wrapped.indexOf(stage)] !== undefined);
  return wrapped.toSorted((a, b) => isRerun(b) - isRerun(a));
}

/** Says what became of the earlier failure. Returns an empty text if the new result does not tell. */
function comparedWith(earlier: Rerun, { outcome, failed, seed }: StageResult): string {
  // A run depends on timing, or on the exact code, so a seed that passes now does not prove a fix.
  if (earlier.seed !== undefined)
    return seed === earlier.seed ? 'not fixed: ' : `seed ${earlier.seed} no longer fails; `;
  if (outcome === 'passed') return `fixed: ${earlier.failed}; `;
  return failed === earlier.failed ? 'not fixed: ' : '';
}
