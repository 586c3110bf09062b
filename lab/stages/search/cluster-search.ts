/** The search on real clusters, with plans whose faults are triggered by protocol events. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import { isTriggered, type Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { seedVerdict } from '../../sim/simulator/seed-result.ts';
import { clusterStage, type ClusterEvidence } from '../cluster-stage.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import { savedReproducerFile } from '../saved-failures.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import type { StageContext } from '../stage.ts';
import { clusterPlans, probePlan } from './cluster-plans.ts';
import { searchMs, type Search, type Searcher, type SeedRun } from './search.ts';

/** The last run is shortened to the time that is left, but not below this many election timeouts. */
const runTimeoutsMin = 5;

export async function clusterSearcher(
  node: BuiltNode,
  outer: StageContext,
  search: Search,
): Promise<Searcher> {
  const { out } = outer;
  const {
    firstSeed = randomSeed(),
    folder = join(out, 'search'),
    reproducerFile = savedReproducerFile(out, 'search'),
    shrink = true,
  } = search;
  const context = { ...outer, out: folder };
  const seedRun = (result: StageResult<CheckedRun>): SeedRun => ({
    ...clusterSeedRun(result),
    ...(shrink && { report: () => withShrunkFailure(node, context, result, reproducerFile) }),
    discard: () => discard(result.evidence),
  });
  const common = { firstSeed, runsMin: 1, lanes: 1, requiresEach: false };

  const probe = await runPlan(node, context, await probePlan(node.spec, firstSeed), 'probe');
  const { judgement, outcome } = probe.evidence;
  if (judgement.verdict === 'fail') return { ...common, ms: 0, run: () => Promise.resolve(seedRun(probe)) };
  if (outcome.failure !== undefined) throw outcome.failure;
  await discard(probe.evidence);

  const { limits, skippedFaults } = await clusterPlans(node.spec, judgement.facts);
  const leastMs = runTimeoutsMin * judgement.facts.plan.electionMs[1];
  return {
    ...common,
    skippedFaults,
    ms: searchMs('real', context, search) - leastMs,
    async run(seed, { leftMs }) {
      const [plan, limitMs] = [searchPlan(limits, seed, search.shape), leastMs + Math.max(0, leftMs)];
      context.onProgress?.(
        `seed ${seed} on a real cluster${limitMs < Infinity ? `, ${Math.ceil(limitMs / 1_000)} s left` : ''}`,
      );
      const result = await runPlan(
        node,
        context,
        { ...plan, durationMs: Math.min(plan.durationMs, limitMs) },
        `seed-${seed}`,
      );
      if (outcomeOf(result) === 'failed' || !result.evidence.outcome.interrupted) return seedRun(result);
      await discard(result.evidence);
      return undefined;
    },
  };
}

/** Describes a stored run for the search, which reports it as it is. */
export function clusterSeedRun(result: StageResult<CheckedRun>): SeedRun {
  const { judgement } = result.evidence;
  const { facts } = judgement;
  const planned = new Set(facts.plan.schedule.filter(isTriggered).map(({ id }) => id));
  const faults = facts.steps.filter(({ step, last }) => planned.has(step) && last.value.stage === 'over');
  const [verdict, disks] = [seedVerdict(judgement), facts.skippedDiskFaults];
  return {
    ...verdict,
    // A plan with triggered faults requires no coverage, so its run passes even if none of them began.
    doubt: verdict.doubt ?? (planned.size > 0 && faults.length === 0 ? 'no fault was injected' : undefined),
    examined: {
      steps: faults.length,
      stepsAtEvents: faults.filter(({ last }) => last.value.trigger !== undefined).length,
      operations: facts.operations.filter(({ outcome }) => outcome === 'ok').length,
      peerMessages: facts.messages?.filter((line) => 'call' in line || 're' in line).length ?? 0,
    },
    skippedDiskFaults: disks && { reason: disks.reason, remedy: disks.remedy },
    report: () => Promise.resolve(result),
  };
}

function discard({ info }: CheckedRun): Promise<void> {
  return rm(info.directory, { recursive: true, force: true });
}

function runPlan(
  node: BuiltNode,
  context: StageContext,
  plan: Plan,
  runId: string,
): Promise<StageResult<ClusterEvidence>> {
  return clusterStage(node, context, { plan, fixed: { runId }, diskFaultsOptional: true });
}
