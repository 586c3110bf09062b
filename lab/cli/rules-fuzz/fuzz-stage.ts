/** Runs the stage `search` for `rules --fuzz`, and converts its result to the format of that command. */
import { join } from 'node:path';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { writeRunReference } from '../../conformance/reproducer/run-reference.ts';
import { LabError } from '../../support/lab-error.ts';
import { runReproducer } from '../../stages/cluster-stage.ts';
import { searchStage } from '../../stages/search/search-stage.ts';
import { emptyTally } from '../../stages/search/tally.ts';
import type { StageContext } from '../../stages/stage.ts';
import { expectedInRuns } from './expected-in-runs.ts';
import { failureOfRun, fuzzRunsFolder, summaryOf, type FuzzSummary } from './fuzz-summary.ts';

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
  node: BuiltNode,
  context: StageContext,
  folder: string,
  request: FuzzRequest,
): Promise<FuzzSummary> {
  context.logLine?.(
    `Fuzzing for ${request.ms / 1_000} s, starting at seed ${request.firstSeed}. Press Ctrl-C to stop.`,
  );
  const reproducerFile = join(folder, runReproducer);
  try {
    const virtual = await virtualProgram(node, context);
    const inRealTime = virtual === undefined;
    const { evidence } = await searchStage(
      node,
      { ...context, virtual, expected: context.expected && expectedInRuns(context.expected) },
      { ...request, inRealTime, reproducerFile, folder: join(folder, fuzzRunsFolder) },
    );
    const { run } = evidence;
    const summary = summaryOf(evidence, context.expected);
    if (run?.judgement.verdict !== 'fail') return summary;
    if (run.info.reproducer !== undefined) return { ...summary, failure: failureOfRun(run) };
    await writeRunReference(reproducerFile, run.info.directory);
    return { ...summary, failure: { ...failureOfRun(run), ...(inRealTime && { isUnconfirmed: true }) } };
  } catch (error) {
    if (error instanceof LabError && context.signal.aborted) return summaryOf(emptyTally, undefined);
    throw error;
  }
}

/** Resolves with undefined unless the node is course code that can be simulated. */
async function virtualProgram({ spec }: BuiltNode, context: StageContext): Promise<StageContext['virtual']> {
  const { program, env } = spec;
  if (program.kind !== 'course') return undefined;
  // Loaded lazily, because the simulator is slow to load.
  const { buildForSimulator } = await import('../../sim/raftgo/build-for-simulator.ts');
  const course = await buildForSimulator({ course: program.folder, hint: program.hint, env }, context);
  if ('program' in course) return course.program;
  context.logLine?.(`Fuzzing runs in real time, because ${course.reason}.`);
  return undefined;
}
