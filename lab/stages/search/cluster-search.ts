/** The search on real nodes: random episodes, on as many clusters at once as the machine can run. */
import { join } from 'node:path';
import { injectedSteps } from '../../check/facts/steps.ts';
import type { Judgement } from '../../check/verdict.ts';
import { randomSeed } from '../../formats/plan/generate/generate-plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Slot } from '../../search/search-loop.ts';
import { seedVerdict } from '../../sim/simulator/seed-result.ts';
import { clusterStage } from '../cluster-stage.ts';
import { ClusterPool, crashedAfterStart, type PooledRun } from '../pool/cluster-pool.ts';
import { deadline } from '../pool/deadline.ts';
import { probe } from '../pool/probe.ts';
import { countOf, type CheckResult, type StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import { savedReproducerFile } from '../saved-failures.ts';
import { findingKey } from '../shrink/failure-kind.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { clusterPlans, probePlan, type ClusterPlans } from './cluster-plans.ts';
import { Reach } from './reach.ts';
import { searchMs, type Search, type Searcher, type SeedRun } from './search.ts';
import type { SearchResult } from './tally.ts';

/** A size is given up after this many of its clusters have not formed, and none has. */
const unformedMax = 2;

export async function clusterSearcher(
  node: BuiltNode,
  outer: StageContext,
  search: Search,
): Promise<Searcher> {
  const endMs = performance.now() + searchMs('real', outer, search);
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
  cleanup.use(deadline(pool, ms, () => episodes.completed > 0));
  const showProgress = (): void => {
    const left = Math.max(0, Math.ceil((endMs - performance.now()) / 1_000));
    if (pool.running > 0)
      context.onProgress?.(
        `${countOf(episodes.completed, 'episode')} done, ${pool.running} running${left < Infinity ? `, ${left} s left` : ''}`,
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

function folderOf(seed: number): { readonly fixed: { readonly runId: string } } {
  return { fixed: { runId: `seed-${seed}` } };
}

type Report = (run: PooledRun, seed: number) => Promise<StageResult<CheckedRun>>;

class Episodes {
  completed = 0;
  readonly #pool: ClusterPool;
  readonly #plans: ClusterPlans;
  readonly #report: Report;
  readonly #reach = new Reach();
  readonly #formedSizes: Set<number>;
  /** The size of each cluster that has not formed. */
  readonly #unformed: number[] = [];

  constructor(pool: ClusterPool, plans: ClusterPlans, probedSize: number, report: Report) {
    this.#pool = pool;
    this.#plans = plans;
    this.#report = report;
    this.#formedSizes = new Set([probedSize]);
  }

  async run(seed: number, { cancelled }: Slot): Promise<SeedRun | undefined> {
    const plan = this.#plans.planOf(seed);
    const size = plan.voters.length;
    if (this.#isUnfit(size)) return undefined;
    const onFormed = (): void => void this.#formedSizes.add(size);
    const run = await this.#pool.run(plan, cancelled, { diskFaultsOptional: true, onFormed });
    if (cancelled.aborted) return undefined;
    const judgement = await run.judge();
    const result =
      run.hasFormed || (this.#formedSizes.has(size) && crashedAfterStart(judgement))
        ? verdictOf(judgement)
        : this.#noteUnformed(run, judgement);
    if (run.outcome.interrupted && result.verdict !== 'fail') return undefined;
    if (run.hasFormed) this.completed += 1;
    if (result.doubt === undefined) this.#reach.add(judgement.facts);
    return {
      ...result,
      report: () => this.#report(run, seed),
      keep: async () => void (await run.store(folderOf(seed))),
      discard: () => run.discard(),
    };
  }

  annotate(result: SearchResult): SearchResult {
    const { checks, summary, evidence } = result;
    const { isSerial, peak } = this.#pool;
    const unfit = [...new Set(this.#unformed)].filter((size) => this.#isUnfit(size)).map(unfitSize);
    const topics = this.#reach.untested;
    return {
      ...result,
      checks: [...checks, ...unfit],
      ...(topics && {
        summary: `${summary}, ${isSerial ? 'one at a time' : `on up to ${peak} clusters at once`}`,
        untested: { topics, additions: [] },
      }),
      notes: [...this.#reach.describe(evidence.examined.operations ?? 0), ...(isSerial ? [serialNote] : [])],
    };
  }

  #isUnfit(size: number): boolean {
    return (
      !this.#formedSizes.has(size) && this.#unformed.filter((each) => each === size).length >= unformedMax
    );
  }

  #noteUnformed({ outcome }: PooledRun, judgement: Judgement): Verdict {
    const size = judgement.facts.plan.voters.length;
    if (!outcome.interrupted) this.#unformed.push(size);
    const verdict = verdictOf(judgement);
    const [why] = (outcome.failure?.message ?? verdict.doubt ?? 'no leader').split('\n');
    return {
      ...verdict,
      verdict: 'undecided',
      expected: [],
      doubt: `a cluster of size ${size} did not form: ${why}`,
    };
  }
}

const serialNote =
  'Two clusters of this node did not start side by side, so the search ran far fewer episodes. Look for a fixed port, address or path in its command.';

function unfitSize(size: number): CheckResult {
  return {
    name: countOf(size, 'voter'),
    outcome: 'skipped',
    cause: 'feature',
    reason: 'no cluster of that size formed',
    remedy: 'If the node should support it, find the cause with test --nodes.',
  };
}

type Verdict = Omit<SeedRun, 'report'>;

function verdictOf(judgement: Judgement): Verdict {
  const { steps, operations, messages = [], skippedDiskFaults: disks } = judgement.facts;
  const [verdict, faults] = [seedVerdict(judgement), injectedSteps(steps)];
  return {
    ...verdict,
    // An episode that has ended at an expected failure could not check the rest.
    ...(verdict.verdict === 'undecided' && verdict.expected.length > 0 && { doubt: undefined }),
    examined: {
      steps: faults.length,
      operations: operations.filter(({ outcome }) => outcome === 'ok').length,
      peerMessages: messages.filter((line) => 'call' in line || 're' in line).length,
    },
    skippedDiskFaults: disks && { reason: disks.reason, remedy: disks.remedy },
  };
}

/** Describes a stored run for the search, which reports it as it is. */
export function clusterSeedRun(result: StageResult<CheckedRun>): SeedRun {
  return { ...verdictOf(result.evidence.judgement), report: () => Promise.resolve(result) };
}
