/** Fuzzing: runs plans whose faults are triggered by protocol events, until one fails or the time is up. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import { writeRunReference } from '../../conformance/reproducer/run-reference.ts';
import { fuzzRunsFolder, type FuzzFailure, type FuzzSummary } from '../../conformance/runner/suite-result.ts';
import { shrinkNotes, shrinkPlan } from '../../conformance/shrink/shrink-plan.ts';
import { seedMax } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { headline } from '../../results/report/headline.ts';
import { LabError } from '../../support/lab-error.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import { reportRun, type CheckedRun } from '../check-run.ts';
import { clusterStage, runReproducer, withReproducer, type ClusterEvidence } from '../cluster-stage.ts';
import type { StageContext } from '../stage.ts';
import { expectedInRuns } from './expected-in-runs.ts';
import { fuzzPlans, probePlan } from './fuzz-plans.ts';
import { failureOfRun, FuzzTally, summaryOf } from './fuzz-summary.ts';

export interface FuzzRequest {
  /** No fault begins after this time. */
  readonly ms: number;
  /** Each further run uses the next seed. */
  readonly firstSeed: number;
}

interface Search extends FuzzRequest {
  readonly node: BuiltNode;
  readonly context: StageContext;
  readonly reproducerFile: string;
}

const shrinkMs = 120_000;
/** With less time left than this many election timeouts, no further run starts. */
const runTimeoutsMin = 5;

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
  const search = {
    ...request,
    node,
    context: { ...context, out: join(folder, fuzzRunsFolder) },
    reproducerFile: join(folder, runReproducer),
  };
  try {
    return (await inVirtualTime(search)) ?? (await inRealTime(search));
  } catch (error) {
    if (error instanceof LabError && context.signal.aborted) return summaryOf(0, {}, []);
    throw error;
  }
}

/** Resolves with undefined unless the node is course code that can be simulated. */
async function inVirtualTime({
  node,
  context,
  ms,
  firstSeed,
  reproducerFile,
}: Search): Promise<FuzzSummary | undefined> {
  const { program, env } = node.spec;
  // The simulator's search does not report which expected failures it has seen.
  if (program.kind !== 'course' || context.expected !== undefined) return undefined;
  // Loaded lazily, because the simulator is slow to load.
  const { buildForSimulator } = await import('../../sim/course/build-for-simulator.ts');
  const { simulationStage } = await import('../simulation-stage.ts');
  const course = await buildForSimulator({ course: program.folder, hint: program.hint, env }, context);
  if ('reason' in course) {
    context.logLine?.(`Fuzzing runs in real time, because ${course.reason}.`);
    return undefined;
  }
  const { evidence } = await simulationStage(course, context, { firstSeed, searchMs: ms });
  const { search, judgement, info } = evidence;
  const hasFailed = judgement?.verdict === 'fail' && info !== undefined;
  // Later seeds, which ran in parallel, may have failed too.
  const runs = hasFailed ? judgement.facts.plan.seed - firstSeed : search.runs;
  const passed = Math.max(0, runs - search.inconclusive);
  const doubt =
    judgement === undefined || hasFailed ? 'a simulated run proved nothing' : headline(judgement).en;
  const summary = summaryOf(
    passed,
    { simulatedRuns: passed },
    Array<string>(search.inconclusive).fill(doubt),
  );
  if (!hasFailed) return summary;
  await writeRunReference(reproducerFile, info.directory);
  return { ...summary, failure: failureOfRun({ judgement, info }) };
}

async function inRealTime(search: Search): Promise<FuzzSummary> {
  const { node, context, ms, firstSeed } = search;
  const { signal, expected } = context;
  const tally = new FuzzTally(expected);
  const probe = await runPlan(search, await probePlan(node.spec, firstSeed), 'probe');
  if (probe.judgement.verdict === 'fail') return { ...tally.summary, failure: await explain(search, probe) };
  if (probe.outcome.failure !== undefined) throw probe.outcome.failure;
  await discard(probe);
  if (signal.aborted) return tally.summary;
  const { planOf, skippedFaults } = await fuzzPlans(node.spec, probe.judgement.facts);
  const endMs = performance.now() + ms;
  for (let runs = 0; !context.signal.aborted; runs += 1) {
    const plan = planOf((firstSeed + runs) % (seedMax + 1));
    const [leftMs, leastMs] = [Math.round(endMs - performance.now()), runTimeoutsMin * plan.electionMs[1]];
    if (runs > 0 && leftMs < leastMs) break;
    const durationMs = Math.min(plan.durationMs, Math.max(leftMs, leastMs));
    const run = await runPlan(search, { ...plan, durationMs }, `seed-${plan.seed}`);
    if (run.judgement.verdict === 'fail')
      return { ...tally.summary, skippedFaults, failure: await explain(search, run) };
    if (run.outcome.interrupted || !tally.add(run.judgement)) await discard(run);
  }
  return { ...tally.summary, skippedFaults };
}

async function runPlan(
  { node, context }: Search,
  plan: Plan,
  runId: string,
  signal = context.signal,
): Promise<ClusterEvidence> {
  const expected = context.expected && expectedInRuns(context.expected);
  const options = { plan, fixed: { runId }, diskFaultsOptional: true };
  return (await clusterStage(node, { ...context, expected, signal }, options)).evidence;
}

function discard({ info }: CheckedRun): Promise<void> {
  return rm(info.directory, { recursive: true, force: true });
}

/** Shrinks the plan of a failed run, and then searches for a reproducer that needs only one node. */
async function explain(search: Search, first: CheckedRun): Promise<FuzzFailure> {
  const { node, context, reproducerFile: file } = search;
  context.logLine?.(
    `Seed ${first.judgement.facts.plan.seed} failed. Shrinking its plan for up to ${shrinkMs / 1_000} s; Ctrl-C ends that early.`,
    'progress',
  );
  const signal = withTimeLimit(context.signal, shrinkMs);
  const attempts: CheckedRun[] = [];
  const attempt = async (plan: Plan): Promise<CheckedRun | undefined> => {
    try {
      const run = await runPlan(search, plan, `${first.info.runId}-shrunk-${attempts.length + 1}`, signal);
      attempts.push(run);
      return run.outcome.interrupted ? undefined : run;
    } catch (error) {
      // The failure stands, even if no further cluster starts.
      if (error instanceof LabError) return undefined;
      throw error;
    }
  };
  const smallest = await shrinkPlan(first, attempt, { signal });
  await Promise.all(attempts.filter((run) => run !== smallest).map(discard));
  const info = { ...smallest.info, notes: [...shrinkNotes(first, smallest), ...(smallest.info.notes ?? [])] };
  const { evidence } = await withReproducer(node, context, await reportRun(smallest.whole, info, context), {
    file,
  });
  if (evidence.info.reproducer !== undefined) return failureOfRun(evidence);
  await writeRunReference(file, info.directory);
  return { ...failureOfRun(evidence), isUnconfirmed: true };
}
