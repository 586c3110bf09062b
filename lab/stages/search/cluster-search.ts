/** The search on real clusters, with plans whose faults are triggered by protocol events. */
import { join } from 'node:path';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { shrinkNotes, shrinkPlan } from '../../conformance/shrink/shrink-plan.ts';
import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { LabError } from '../../support/lab-error.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import { reportRun } from '../check-run.ts';
import type { CheckedRun } from '../run-result.ts';
import { clusterStage, withReproducer, type ClusterEvidence } from '../cluster-stage.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import { savedReproducerFile } from '../saved-failures.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { searchMs, type SearchBudget } from './budget.ts';
import { clusterPlans, probePlan } from './cluster-plans.ts';
import { discard, searchRuns } from './search-runs.ts';
import { decidedBy, emptyTally, type SearchResult } from './tally.ts';

export interface ClusterSearchOptions extends SearchBudget {
  /** Where the runs are stored. By default, `<out>/search` for real clusters, and `out` for a simulated run. */
  readonly folder?: string;
  /** Where the reproducer of a failure on a real cluster is written. By default, where `verify` tries it first. */
  readonly reproducerFile?: string;
}

const shrinkMs = 120_000;
/** The last run is shortened to the time that is left, but not below this many election timeouts. */
const runTimeoutsMin = 5;

export async function searchClusters(
  node: BuiltNode,
  context: StageContext,
  options: ClusterSearchOptions,
): Promise<SearchResult> {
  const { out, signal } = context;
  const { folder = join(out, 'search'), reproducerFile = savedReproducerFile(out, 'search') } = options;
  const inFolder = { ...context, out: folder };
  const result = await findFailure(node, inFolder, options);
  const { run, passed } = result.evidence;
  if (run !== undefined && outcomeOf(result) === 'failed')
    return decidedBy(await shrunk(node, inFolder, run, reproducerFile), result.evidence);
  if (signal.aborted && (options.ms === undefined || passed === 0))
    throw interrupted('during the search of seeds');
  return result;
}

async function findFailure(
  node: BuiltNode,
  context: StageContext,
  budget: SearchBudget,
): Promise<SearchResult> {
  const { firstSeed = randomSeed() } = budget;
  const probe = await runPlan(node, context, await probePlan(node.spec, firstSeed), 'probe');
  const { judgement, outcome } = probe.evidence;
  if (judgement.verdict === 'fail') return decidedBy(probe, emptyTally);
  if (outcome.failure !== undefined) throw outcome.failure;
  await discard(probe.evidence);
  const { planOf, skippedFaults } = await clusterPlans(node.spec, judgement.facts);
  const leastMs = runTimeoutsMin * judgement.facts.plan.electionMs[1];
  return searchRuns({
    ms: searchMs('real', context, budget) - leastMs,
    firstSeed,
    signal: context.signal,
    skippedFaults,
    runSeed(seed, leftMs) {
      const [plan, limitMs] = [planOf(seed), leastMs + Math.max(0, leftMs)];
      context.onProgress?.(`seed ${seed} on a real cluster, ${Math.ceil(limitMs / 1_000)} s left`);
      return runPlan(
        node,
        context,
        { ...plan, durationMs: Math.min(plan.durationMs, limitMs) },
        `seed-${seed}`,
      );
    },
  });
}

function runPlan(
  node: BuiltNode,
  context: StageContext,
  plan: Plan,
  runId: string,
): Promise<StageResult<ClusterEvidence>> {
  return clusterStage(node, context, { plan, fixed: { runId }, diskFaultsOptional: true });
}

/** Shrinks the plan of a failed run, and then searches for a reproducer that needs only one node. */
async function shrunk(
  node: BuiltNode,
  context: StageContext,
  first: CheckedRun,
  file: string,
): Promise<StageResult<CheckedRun>> {
  const progress = `Seed ${first.judgement.facts.plan.seed} failed. Shrinking for up to ${shrinkMs / 1_000} s; Ctrl-C skips this.`;
  if (context.onProgress === undefined) context.logLine?.(progress, 'progress');
  else context.onProgress(progress);
  const signal = withTimeLimit(context.signal, shrinkMs);
  const attempts: CheckedRun[] = [];
  const attempt = async (plan: Plan): Promise<CheckedRun | undefined> => {
    try {
      const runId = `${first.info.runId}-shrunk-${attempts.length + 1}`;
      const { evidence } = await runPlan(node, { ...context, signal }, plan, runId);
      attempts.push(evidence);
      return evidence.outcome.interrupted ? undefined : evidence;
    } catch (error) {
      // The failure stands, even if no further cluster starts.
      if (error instanceof LabError) return undefined;
      throw error;
    }
  };
  const smallest = await shrinkPlan(first, attempt, { signal });
  await Promise.all(attempts.filter((run) => run !== smallest).map(discard));
  const info = { ...smallest.info, notes: [...shrinkNotes(first, smallest), ...(smallest.info.notes ?? [])] };
  return withReproducer(node, context, await reportRun(smallest.whole, info, context), { file });
}
