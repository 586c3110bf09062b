/** The search on real nodes: random episodes, on as many clusters at once as the machine can run. */
import { join } from 'node:path';
import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { countOf } from '../../support/count-of.ts';
import { clusterStage } from '../cluster-stage.ts';
import { ClusterPool } from '../pool/cluster-pool.ts';
import { deadline } from '../pool/deadline.ts';
import { probe } from '../pool/probe.ts';
import type { StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import { savedReproducerFile } from '../saved-failures.ts';
import { findingKey } from '../shrink/failure-kind.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { clusterPlans, probePlan } from './cluster-plans.ts';
import { Episodes, folderOf, verdictOf } from './episodes.ts';
import { searchMs, type Search, type Searcher, type SeedRun } from './search.ts';

/** What a default `verify` keeps for the last suspicions, and for the stage `cluster`, which mostly waits for elections. */
const reserve = { ms: 25_000, timeouts: 75 };

export async function clusterSearcher(
  node: BuiltNode,
  outer: StageContext,
  search: Search,
): Promise<Searcher> {
  const {
    firstSeed = randomSeed(),
    folder = join(outer.out, 'search'),
    reproducerFile = savedReproducerFile(outer.out, 'search'),
  } = search;
  const context = { ...outer, out: folder, shrinks: search.shrink ?? outer.shrinks };
  const common = { firstSeed, runsMin: 1, requiresEach: false };
  using cleanup = new DisposableStack();
  const pool = cleanup.use(new ClusterPool(node, context));

  context.onProgress?.('starting the first clusters');
  const plan = await probePlan(node.spec, firstSeed);
  const spareMs = (outer.endMs ?? 0) - performance.now() - reserve.ms - reserve.timeouts * plan.electionMs[1];
  const endMs = performance.now() + searchMs('real', outer, search, spareMs);
  let facts = await probe(node, pool, plan, { adapterCheck: 'changes' });
  if (context.signal.aborted) throw interrupted('before the first episode');
  if (facts === undefined) {
    // An ordinary run explains why the cluster does not form.
    const alone = await clusterStage(node, context, {
      plan,
      adapterCheck: 'changes',
      fixed: { runId: 'probe' },
    });
    const { judgement, outcome } = alone.evidence;
    if (judgement.verdict !== 'fail' && outcome.failure !== undefined) throw outcome.failure;
    if (judgement.verdict !== 'pass')
      return { ...common, ms: 0, lanes: 1, run: () => Promise.resolve(clusterSeedRun(alone)) };
    [facts, pool.isSerial] = [judgement.facts, true];
  }

  const plans = await clusterPlans(node.spec, facts, search.shape);
  const episodes = new Episodes(pool, plans, plan.voters.length, async (run, seed) =>
    withShrunkFailure(node, context, await run.report(folderOf(seed)), reproducerFile),
  );
  const ms = endMs - performance.now();
  cleanup.use(deadline(pool, ms, () => episodes.hasResult));
  const showProgress = (): void => {
    const left = Math.max(0, Math.ceil((endMs - performance.now()) / 1_000));
    const { passed, ...others } = episodes.counts;
    const rest = Object.entries(others).map(([word, count]) => (count === 0 ? '' : `, ${count} ${word}`));
    if (pool.running > 0)
      context.onProgress?.(
        `${countOf(passed, 'episode')} passed${rest.join('')}, ${pool.running} running${left < Infinity ? `, ${left} s left` : ''}`,
      );
  };
  cleanup.adopt(setInterval(showProgress, 500), clearInterval);
  const resources = cleanup.move();
  return {
    ...common,
    ms,
    lanes: pool.admits,
    order: 'completion',
    unit: 'episode',
    skippedFaults: plans.skippedFaults,
    ...(context.stopsAtFailure === false && { kindOf: findingKey }),
    onFailure: ({ seed, failed }) =>
      context.logLine?.(`Episode ${seed} failed: ${failed[0]?.evidence[0]?.summary}`),
    run: (seed, slot) => episodes.run(seed, slot),
    annotate: (result) => episodes.annotate(result),
    release: () => resources.dispose(),
  };
}

/** Describes a stored run for the search, which reports it as it is. */
export function clusterSeedRun(result: StageResult<CheckedRun>): SeedRun {
  return { ...verdictOf(result.evidence.judgement), report: () => Promise.resolve(result) };
}
