/** The search on real nodes: scenarios and random episodes, on as many clusters at once as the machine can run. */
import { join } from 'node:path';
import { defaultTimes, randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { whileAvailable, type Slot } from '../../search/search-loop.ts';
import { messageOf } from '../../support/lab-error.ts';
import { formationMsOf } from '../adapter-check/setup-record.ts';
import { needsChangeCheck } from '../adapter-check/try-changes.ts';
import { screenOf } from '../findings.ts';
import { ClusterPool, type PooledRun } from '../pool/cluster-pool.ts';
import { deadline } from '../pool/deadline.ts';
import type { CheckedRun, StageResult } from '../result.ts';
import { findingKey } from '../shrink/failure-kind.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import type { StageContext } from '../stage.ts';
import { clusterPlans } from './cluster-plans.ts';
import { ClusterRunner, type Assignment } from './cluster-runner.ts';
import { Episodes, verdictOf } from './episodes.ts';
import { SearchReporter } from './search-reporter.ts';
import { SearchTime } from './search-time.ts';
import { searchMs, type Search, type Searcher, type SeedRun } from './search.ts';

/** What a default `verify` keeps for the last suspicions, and for the stage `cluster`, which mostly waits for elections. */
const reserve = { ms: 25_000, timeouts: 75 };
const progressIntervalMs = 500;

export async function clusterSearcher(
  node: BuiltNode,
  outer: StageContext,
  search: Search,
): Promise<Searcher> {
  const {
    firstSeed = randomSeed(),
    folder = join(outer.out, 'search'),
    hasCore = false,
    seeds,
    shape,
  } = search;
  const context = { ...outer, out: folder, shrinks: search.shrink ?? outer.shrinks };
  const assumed = await clusterPlans(node.spec, undefined, shape);
  const aloneMs = formationMsOf(node);
  const isChecked = aloneMs !== undefined && !(await needsChangeCheck(node, assumed.voters));
  const [, timeoutMs] = (assumed.limits.times ?? defaultTimes).electionMs;
  const time = new SearchTime(hasCore && search.ms !== undefined, timeoutMs, aloneMs);
  const episodes = new Episodes(assumed.voters);
  const goal = { firstSeed, hasCore, seeds };
  using cleanup = new DisposableStack();
  const pool = cleanup.use(new ClusterPool(node, context));
  const runner = new ClusterRunner({
    pool,
    time,
    assumed,
    isChecked,
    goal,
    onSetUp(facts, formationMs) {
      const spareMs = (outer.endMs ?? 0) - performance.now() - reserve.ms - reserve.timeouts * timeoutMs;
      time.start(searchMs('real', outer, search, spareMs));
      // The first cluster's own time may include the check of the adapter.
      time.aloneMs ??= formationMsOf(node) ?? formationMs;
      return clusterPlans(node.spec, facts, shape);
    },
  });
  const isSettled = (): boolean => runner.agenda?.isSettled === true;
  const isUp = (): boolean => time.leftMs === 0 && (time.isLimited || isSettled());
  cleanup.use(deadline(pool, isUp, () => time.isDear || !isSettled()));
  const reporter = new SearchReporter({ pool, runner, episodes, time }, context);
  const ticks = cleanup.adopt(
    setInterval(() => reporter.showProgress(), progressIntervalMs),
    clearInterval,
  );

  const assigned = new Map<number, Assignment>();
  function nextSeed(): number | undefined {
    const assignment = runner.assign();
    if (assignment !== undefined) assigned.set(assignment.plan.seed, assignment);
    return assignment?.plan.seed;
  }

  async function runCluster(seed: number, { cancelled }: Slot): Promise<SeedRun | undefined> {
    const assignment = assigned.get(seed);
    if (assignment === undefined) throw new RangeError(`no cluster has the seed ${seed}`);
    assigned.delete(seed);
    const run = await runner.run(assignment, cancelled);
    if (cancelled.aborted) return undefined;
    if (run.isFirst && !run.hasFormed && !run.wasCancelled) {
      runner.isUnusable = true;
      return await whyUnusable(run);
    }
    const verdict = await episodes.judge(run, runner.agenda, assignment.booking);
    if (verdict === undefined) {
      // The logs of a set-up that the user has interrupted show what it was waiting for.
      if (run.hasFormed || !run.isFirst) await run.discard();
      return undefined;
    }
    const own = { fixed: { runId: `seed-${seed}` } };
    let { onFailureFound } = context;
    const report = async (shrinks: boolean | undefined): Promise<StageResult<CheckedRun>> =>
      withShrunkFailure(node, { ...context, shrinks, onFailureFound }, await run.report(own));
    return {
      ...verdict,
      async preview() {
        // Without shrinking, the final screen follows soon. The final report also raises any error again.
        if (context.shrinks === false || onFailureFound === undefined) return;
        const screen = await report(false).then(screenOf, () => undefined);
        if (screen === undefined) return;
        onFailureFound(screen);
        onFailureFound = undefined;
      },
      report: () => report(context.shrinks),
      keep: () => (verdict.verdict === 'fail' ? report(false) : run.store(own)),
      discard: () => run.discard(),
    };
  }

  const resources = cleanup.move();
  return {
    firstSeed,
    seeds: whileAvailable(nextSeed),
    ms: Infinity,
    runsMin: 1,
    lanes: runner.admits,
    order: 'completion',
    unit: 'random scenario',
    get requiresEach() {
      return runner.isUnusable;
    },
    get skippedFaults() {
      return runner.plans.skippedFaults;
    },
    ...(context.stopsAtFailure === false && { kindOf: findingKey }),
    onFailure: ({ seed, failed }) =>
      context.logLine?.(`Seed ${seed} failed: ${failed[0]?.evidence[0]?.summary}`),
    onError: (error) => context.logLine?.(`The search ends early: ${messageOf(error)}`),
    run: runCluster,
    annotate: (result) => reporter.annotate(result),
    close() {
      clearInterval(ticks);
      return Promise.resolve();
    },
    release: () => resources.dispose(),
  };
}

/** Reports the first cluster, which did not form although nothing else was running. */
async function whyUnusable(run: PooledRun): Promise<SeedRun> {
  const { failure } = run.outcome;
  if (failure?.code === 'usage') throw failure;
  const result = await run.report({ fixed: { runId: 'probe' } });
  if (result.evidence.judgement.verdict !== 'fail' && failure !== undefined) throw failure;
  await run.discard();
  return clusterSeedRun(result);
}

/** Describes a stored run for the search, which reports it as it is. */
export function clusterSeedRun(result: StageResult<CheckedRun>): SeedRun {
  return { ...verdictOf(result.evidence.judgement), report: () => Promise.resolve(result) };
}
