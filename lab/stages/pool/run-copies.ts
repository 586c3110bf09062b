/** Runs the copies of a scenario side by side, and reports one of them. */
import { needsWholeRun } from '../../check/expected/compare-run.ts';
import { describeOutages, type Outage } from '../../check/facts/outage.ts';
import type { Judgement } from '../../check/verdict.ts';
import { copiesOf, copyOf } from '../../formats/plan/scenario/copies.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { searchLoop, type Slot } from '../../search/search-loop.ts';
import { clusterStage, type ClusterEvidence, type RunOptions } from '../cluster-stage.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { ClusterPool, crashedAfterStart, type PooledRun } from './cluster-pool.ts';
import { deadline } from './deadline.ts';
import { ensureProbed } from './probe.ts';

type CopiesOptions = Pick<RunOptions, 'plan' | 'workload' | 'name' | 'keepGoing' | 'diskFaultsOptional'>;

interface Copy {
  readonly run: PooledRun;
  readonly outcome: (typeof outcomes)[number];
}

/** The first of these that any copy has is reported. */
const outcomes = ['fail', 'expected', 'pass', 'error', 'undecided', 'unformed'] as const;

/** @param ms no copy starts after this time */
export async function runCopies(
  node: BuiltNode,
  context: StageContext,
  { plan, name, workload, keepGoing, diskFaultsOptional }: CopiesOptions,
  ms = Infinity,
): Promise<StageResult<ClusterEvidence>> {
  const { signal, expected, onProgress } = context;
  const options = { workload, diskFaultsOptional, keepGoing: keepGoing === true || needsWholeRun(expected) };
  const total = copiesOf(plan);
  const outages: (Outage | undefined)[] = [];
  using pool = new ClusterPool(node, {
    ...context,
    onClusterInterrupted: (outage) => void outages.push(outage),
  });
  const forms = await ensureProbed(node, pool, plan, { workload, adapterCheck: 'operations' });
  const plans = Array.from({ length: forms ? total : 0 }, (_, index) => copyOf(plan, index));
  let decisive: Copy | undefined;
  let [ended, passed] = [0, 0];
  using _ = deadline(pool, ms, () => ended > 0);

  async function runCopy(copy: typeof plan, { cancelled }: Slot): Promise<Copy | undefined> {
    const run = await pool.run(copy, cancelled, options);
    return cancelled.aborted || run.wasCancelled
      ? undefined
      : { run, outcome: outcomeOf(run, await run.judge()) };
  }

  for await (const copy of searchLoop(plans, runCopy, {
    lanes: pool.admits,
    order: 'completion',
    signal,
    ms,
  })) {
    if (copy === undefined) continue;
    ended += 1;
    passed += Number(copy.outcome === 'pass');
    onProgress?.(`${ended} of ${total} copies done, ${pool.running} running`);
    if (outcomes.indexOf(copy.outcome) < outcomes.indexOf(decisive?.outcome ?? 'unformed')) decisive = copy;
    else await copy.run.discard();
    if (copy.outcome === 'fail') break;
  }
  const notes = [
    `Of ${total} copies of the scenario, ${ended} ended and ${passed} passed. ${describeOutages(outages)}`.trim(),
  ];
  // An ordinary run explains why the cluster does not form. After Ctrl-C it ends at once, and is inconclusive.
  if (decisive === undefined || (signal.aborted && decisive.outcome !== 'fail'))
    return await clusterStage(node, context, { ...options, plan, name, notes });
  return await decisive.run.report({ name, notes });
}

function outcomeOf({ hasFormed }: PooledRun, judgement: Judgement): Copy['outcome'] {
  const { verdict, comparison } = judgement;
  if (!hasFormed && !crashedAfterStart(judgement)) return 'unformed';
  return verdict === 'pass' && (comparison?.expected.length ?? 0) > 0 ? 'expected' : verdict;
}
