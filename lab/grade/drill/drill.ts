/**
 * `raft-lab drill`: runs the items of a rubric one at a time on the user's own node, without awarding points.
 */
import { join } from 'node:path';
import { jobAttemptsMax } from '../../support/overload.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { LabError } from '../../support/lab-error.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { createRunDirectory } from '../../results/run-store/run-directory.ts';
import type { ExitCode, Judgement } from '../../check/verdict.ts';
import type { Item, Part, PlanItem, RulesItem } from '../rubric/rubric.ts';
import { itemStatus, testFor, type ItemStatus } from '../score/item-status.ts';
import { exitCodeFor } from '../score/judge-item.ts';
import { runConformanceJob } from '../work/run-conformance.ts';
import { decisiveOutcome } from '../work/attempts.ts';
import { examineContract } from '../work/examine-contract.ts';
import { jobKey, type JobOutcome, type JobProgress } from '../work/job.ts';
import type { NodeUnderTest } from '../work/node-under-test.ts';
import { runForItem } from '../work/run-plan.ts';

/**
 * How long to wait for a leader. It equals the limit in the plans, so a node without elections fails quickly.
 */
const leaderMs = 5_000;
const unscaled = { factor: 1 };

export interface ItemResult {
  readonly status: ItemStatus;
  /** 0 if the drill continues, which it also does after a skipped item. */
  readonly exitCode: ExitCode;
  /** Set only if the item ran a plan. */
  readonly judgement?: Judgement;
}

export type Drill = ReturnType<typeof startDrill>;

/** @param out the folder in which runs are stored */
export function startDrill(node: NodeUnderTest, out: string, signal: AbortSignal) {
  const progress = new Map<string, JobProgress>();
  const settle = (job: string, outcome: JobOutcome, attempts = 1): void =>
    void progress.set(job, { outcome, settled: true, attempts, ms: 0, widening: 1 });

  const lists = (feature: string): boolean => {
    const outcome = progress.get('contract')?.outcome;
    return outcome?.verdict === 'examined' && outcome.features.includes(feature);
  };

  /** Runs the item's contract checks. For other items it only reads the features that the node lists. */
  const examine = async (item: Item): Promise<boolean> => {
    const sections = item.kind === 'contract' ? item.sections : [];
    const outcome = await examineContract(node, unscaled, signal, sections, leaderMs);
    if (outcome === undefined) return false;
    if (outcome.verdict !== 'examined')
      throw new LabError('environment', `the node could not be examined: ${outcome.findings[0]?.summary}`);
    settle('contract', outcome);
    return true;
  };

  /** Runs only the test cases of this item, which takes seconds. */
  const runCases = async ({ questions }: RulesItem): Promise<void> => {
    progress.delete('rules');
    let open = questions;
    let all: JobOutcome | undefined;
    for (let attempts = 1; open.length > 0 && attempts <= jobAttemptsMax; attempts += 1) {
      const outcome = await runConformanceJob(node, open, unscaled, signal);
      if (outcome?.verdict !== 'examined') return;
      all = decisiveOutcome(all ?? outcome, outcome);
      const hasFailed = outcome.checks.some((check) => check.outcome === 'fail');
      open = hasFailed ? [] : outcome.checks.flatMap(({ check, cause }) => (cause === 'lab' ? check : []));
    }
    if (all !== undefined) settle('rules', all);
  };

  const runOnce = async ({ name, judgedBy }: Part, item: PlanItem, plan: Plan) => {
    const record = nodeRecord(node.choice, node, node.env);
    const { runId } = await createRunDirectory(out, `${name}-${item.name}`, plan, record);
    const runDirectory = join(out, runId);
    const replay = replayCommand(runDirectory);
    const run = { plan, judgedBy, runDirectory, runName: runDirectory, replay, widening: unscaled };
    return runForItem(node, run, signal);
  };

  const run = async (part: Part, item: PlanItem): Promise<ItemResult | undefined> => {
    const before = itemStatus(part.name, item, progress);
    if (before.state !== 'pending' || before.next?.kind !== 'plan') return { status: before, exitCode: 0 };
    for (let attempts = 1; ; attempts += 1) {
      const result = await runOnce(part, item, before.next.plan);
      if (result === undefined) return undefined;
      const { outcome, judgement } = result;
      if (outcome.verdict === 'undecided' && outcome.cause === 'lab' && attempts < jobAttemptsMax) continue;
      settle(jobKey(before.next), outcome, attempts);
      const status = itemStatus(part.name, item, progress);
      const exitCode = status.state === 'skipped' ? 0 : exitCodeFor(judgement, part.judgedBy);
      return { status, exitCode, judgement };
    }
  };

  return {
    /**
     * Returns the features that a part needs and the node does not list. Empty before the first contract
     * check.
     */
    missingFeaturesFor: ({ needs }: Part): readonly string[] =>
      progress.has('contract') ? needs.filter((feature) => !lists(feature)) : [],
    /** Puts items with test cases first, because they take seconds and name the violated rule. */
    inOrder({ items }: Part): readonly Item[] {
      const rank = ({ kind }: Item): number => (kind === 'rules' ? 0 : 1);
      return lists('rpc') ? items.toSorted((a, b) => rank(a) - rank(b)) : items;
    },
    /**
     * Runs an item as grading does, but runs a plan with its first seed only. Retries while the result is
     * inconclusive because of the lab. Resolves with undefined if aborted.
     */
    async try(part: Part, item: Item): Promise<ItemResult | undefined> {
      const isExamined = progress.has('contract');
      if ((item.kind === 'contract' || !isExamined) && !(await examine(item))) return undefined;
      if (item.kind === 'rules' && lists('rpc')) await runCases(item);
      const planned = testFor(item, lists('rpc') ? ['rpc'] : []);
      if (planned?.kind === 'plan') return run(part, { ...planned, seeds: planned.seeds.slice(0, 1) });
      const status = itemStatus(part.name, item, progress);
      if (status.state === 'pending') return undefined;
      const exitCodes: Partial<Record<ItemStatus['state'], ExitCode>> = { lost: 1, 'not-graded': 4 };
      return { status, exitCode: exitCodes[status.state] ?? 0 };
    },
  };
}
