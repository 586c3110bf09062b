/** Runs the stage `search` for `rules --fuzz`, and converts its result to the format of that command. */
import { join } from 'node:path';
import { writeRunReference } from '../../../results/run-store/run-reference.ts';
import { searchStage } from '../../../stages/search/search-stage.ts';
import { emptyTally } from '../../../stages/search/tally.ts';
import type { StageContext } from '../../../stages/stage.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { LabError } from '../../../support/lab-error.ts';
import { expectedInRuns } from './expected-in-runs.ts';
import { failureOfRun, fuzzRunsFolder, summaryOf, type FuzzSummary } from './fuzz-summary.ts';

/** The file next to the reports that names the failed run, for `replay`. */
export const fuzzFailureFile = 'small-test.json';

export interface FuzzRequest {
  /** No fault begins after this time. */
  readonly ms: number;
  /** Each further run uses the next seed. */
  readonly firstSeed: number;
}

/**
 * After Ctrl-C, the result covers the runs so far.
 * @param folder the folder of the reports of `rules`
 */
export async function fuzzStage(
  testbed: SimTestbed,
  context: StageContext,
  folder: string,
  request: FuzzRequest,
): Promise<FuzzSummary> {
  context.logLine?.(
    `Fuzzing for ${request.ms / 1_000} s, starting at seed ${request.firstSeed}. Press Ctrl-C to stop.`,
  );
  try {
    const { evidence } = await searchStage(
      testbed,
      { ...context, expected: context.expected && expectedInRuns(context.expected) },
      { ...request, folder: join(folder, fuzzRunsFolder) },
    );
    const [run] = evidence.runs;
    const summary = summaryOf(evidence, context.expected);
    if (run?.judgement.verdict !== 'fail') return summary;
    await writeRunReference(join(folder, fuzzFailureFile), run.info.directory);
    return {
      ...summary,
      failure: { ...failureOfRun(run), ...(run.info.cluster !== 'sim' && { isUnconfirmed: true }) },
    };
  } catch (error) {
    if (error instanceof LabError && context.signal.aborted) return summaryOf(emptyTally, undefined);
    throw error;
  }
}
