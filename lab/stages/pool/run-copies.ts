/** Runs the copies of a scenario side by side, and reports one of them. */
import { describeOutages, type Outage } from '../../check/facts/outage.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { copiesOf, copyOf } from '../../formats/plan/scenario/copies.ts';
import { savedKindOf } from '../../formats/plan/scenario/shrunk.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { searchLoop, whileAvailable, type Slot } from '../../search/search-loop.ts';
import { LabError } from '../../support/lab-error.ts';
import { openRun, type ClusterEvidence, type RunOptions } from '../open-run.ts';
import type { StageResult } from '../result.ts';
import { hasFailure } from '../shrink/failure-kind.ts';
import type { StageContext } from '../stage.ts';
import { ClusterPool, crashedAfterStart, type PooledOptions, type PooledRun } from './cluster-pool.ts';
import { deadline } from './deadline.ts';

type CopiesOptions = Pick<RunOptions, 'plan' | 'workload' | 'name' | 'keepGoing' | 'diskFaultsOptional'>;
type Pool = Pick<ClusterPool, 'run' | 'admits' | 'stop' | 'running'>;

/**
 * `unusable` means that not even a single cluster forms. A `cancelled` or `unformed` copy has not tested the node.
 * `other-failure` is not the one that the scenario was saved for.
 */
type Outcome =
  | 'fail'
  | 'other-failure'
  | 'unusable'
  | 'expected'
  | 'hidden-loss'
  | 'pass'
  | 'error'
  | 'undecided'
  | 'unformed'
  | 'cancelled';

export interface Copies {
  /** The copy whose verdict is that of the scenario. Undefined if too few have run for any to stand for them. */
  readonly decisive: PooledRun | undefined;
  readonly hasFailed: boolean;
  readonly ended: number;
  readonly passed: number;
  /** How many have failed, but not in the way that the scenario was saved for. */
  readonly otherFailures: number;
}

/** One bug often shows in several ways, so a saved scenario gets this many failures to show its own. */
const otherFailuresMax = 8;

/** @param ms no copy starts after this time, once one has ended */
export async function runCopies(
  node: BuiltNode,
  context: StageContext,
  { plan, name, workload, keepGoing, diskFaultsOptional }: CopiesOptions,
  ms = Infinity,
): Promise<StageResult<ClusterEvidence>> {
  const options = { workload, diskFaultsOptional, keepGoing };
  const outages: (Outage | undefined)[] = [];
  using pool = new ClusterPool(node, {
    ...context,
    onClusterInterrupted: (outage) => void outages.push(outage),
  });
  const { decisive, hasFailed, ended, passed, otherFailures } = await decideCopies(
    pool,
    context,
    plan,
    options,
    ms,
  );
  const others = otherFailures === 0 ? '' : ` ${otherFailures} failed in another way.`;
  const counts = `Of ${copiesOf(plan)} copies of the scenario, ${ended} ended and ${passed} passed.${others}`;
  const notes = [`${counts} ${describeOutages(outages)}`.trim()];
  // After Ctrl-C, an ordinary run ends at once, and is inconclusive.
  if (context.signal.aborted && !hasFailed) {
    const run = await openRun(node, context, { ...options, plan, name, notes });
    return await run.finish(await run.start(context.signal));
  }
  if (decisive !== undefined) return await decisive.report({ name, notes });
  const cause = pool.limitedBy ?? "the machine's load";
  throw new LabError('environment', `${counts} The other clusters did not form. Check ${cause}.`);
}

/** Runs copies until one fails, a saved scenario in its own way. Without a failure, the scenario passes only if most of its copies have passed. */
export async function decideCopies(
  pool: Pool,
  { signal, onProgress }: Pick<StageContext, 'signal' | 'onProgress'>,
  plan: Plan,
  options: PooledOptions = {},
  ms = Infinity,
): Promise<Copies> {
  const total = copiesOf(plan);
  const savedKind = savedKindOf(plan);
  const endMs = performance.now() + ms;
  const first: Partial<Record<Outcome, PooledRun>> = {};
  let [started, repeats, ended, passed, otherFailures] = [0, 0, 0, 0, 0];
  const isUp = (): boolean => ended > 0 && performance.now() > endMs;
  const plans = whileAvailable(() =>
    started < total + repeats && !isUp() ? copyOf(plan, started++) : undefined,
  );
  const runCopy = async (copy: Plan, { cancelled }: Slot): Promise<[Outcome, PooledRun] | undefined> => {
    const run = await pool.run(copy, cancelled, options);
    if (cancelled.aborted) return undefined;
    const judgement = await run.judge();
    const outcome = outcomeOf(run, judgement);
    const isOther = outcome === 'fail' && savedKind !== undefined && !hasFailure(judgement, savedKind);
    return [isOther ? 'other-failure' : outcome, run];
  };
  using _ = deadline(pool, isUp);
  for await (const copy of searchLoop(plans, runCopy, { lanes: pool.admits, order: 'completion', signal })) {
    if (copy === undefined) continue;
    const [outcome, run] = copy;
    if ((first[outcome] ??= run) !== run) await run.discard();
    if (outcome === 'cancelled' || outcome === 'unformed') repeats = Math.min(total, repeats + 1);
    else ended += 1;
    passed += Number(outcome === 'pass' || outcome === 'expected' || outcome === 'hidden-loss');
    onProgress?.(`${ended} of ${total} copies done, ${pool.running} running`);
    otherFailures += Number(outcome === 'other-failure');
    if (outcome === 'fail' || outcome === 'unusable' || otherFailures === otherFailuresMax) break;
  }
  const hasPassed = 2 * passed > (isUp() ? ended : total);
  const others = hasPassed
    ? (first['hidden-loss'] ?? first.expected ?? first.pass)
    : (first.error ?? first.undecided);
  const failed = first.fail ?? first['other-failure'];
  return {
    decisive: failed ?? first.unusable ?? others,
    hasFailed: failed !== undefined,
    ended,
    passed,
    otherFailures,
  };
}

function outcomeOf({ hasFormed, isFirst, wasCancelled }: PooledRun, judgement: Judgement): Outcome {
  const { verdict, exitCode, comparison } = judgement;
  // Half a copy cannot pass, but it can violate safety.
  if (wasCancelled) return hasFormed && exitCode === 1 ? 'fail' : 'cancelled';
  if (!hasFormed && isFirst) return 'unusable';
  if (!hasFormed && !crashedAfterStart(judgement)) return 'unformed';
  const expected = comparison?.expected ?? [];
  if (verdict !== 'pass' || expected.length === 0) return verdict;
  return expected.some(({ isHidden }) => isHidden) ? 'hidden-loss' : 'expected';
}
