/** Runs the items of a rubric one at a time on the user's own node, with grading's jobs but without points. */
import type { BuiltNode } from '../../cluster/choose-cluster.ts';
import { checksIn, nodesStart } from '../../conformance/api/doctor.ts';
import { apiStage, type ApiEvidence } from '../../stages/api-stage.ts';
import type { CheckedRun } from '../../stages/check-run.ts';
import type { ConformanceEvidence } from '../../stages/conformance-stage.ts';
import { failedName, type StageResult } from '../../stages/result.ts';
import type { StageContext } from '../../stages/stage.ts';
import { LabError } from '../../support/lab-error.ts';
import { jobAttemptsMax } from '../../support/overload.ts';
import type { Item, Part, PlanItem, RulesItem } from '../rubric/rubric.ts';
import { checksOfItem, tallyOf } from '../score/case-tally.ts';
import { itemStatus, testFor, type ItemStatus } from '../score/item-status.ts';
import { decisiveOutcome } from '../work/attempts.ts';
import { contractOutcome } from '../work/contract-job.ts';
import { jobKey, type JobOutcome, type JobProgress } from '../work/job.ts';
import { runPlanJob } from '../work/plan-job.ts';
import { runRulesJob } from '../work/rules-job.ts';

/** The status of a rubric item, and the last result of each stage that ran for it. */
export interface ItemResult {
  readonly status: ItemStatus;
  readonly api?: StageResult<ApiEvidence> | undefined;
  readonly cases?: StageResult<ConformanceEvidence> | undefined;
  readonly run?: StageResult<CheckedRun> | undefined;
}

export type Drill = ReturnType<typeof startDrill>;

export function startDrill(node: BuiltNode) {
  const progress = new Map<string, JobProgress>();
  const settle = (job: string, outcome: JobOutcome, attempts = 1): void =>
    void progress.set(job, { outcome, settled: true, attempts, ms: 0, widening: 1 });

  const lists = (feature: string): boolean => {
    const outcome = progress.get('contract')?.outcome;
    return outcome?.verdict === 'examined' && outcome.features.includes(feature);
  };

  /** Starts the nodes, runs the item's checks of the contract if there are any, and records the features. */
  const checkApi = async (context: StageContext, item: Item): Promise<ItemResult['api']> => {
    const checks = [...new Set([nodesStart, ...checksIn(item.kind === 'contract' ? item.sections : [])])];
    const stage = await apiStage(node, context, { checks, isCoursework: true });
    const outcome = contractOutcome(stage);
    if (outcome.verdict !== 'examined')
      throw new LabError('environment', `the node could not be examined: ${outcome.findings[0]?.summary}`);
    settle('contract', outcome);
    return stage;
  };

  const runCases = async (context: StageContext, { questions }: RulesItem): Promise<ItemResult['cases']> => {
    progress.delete('rules');
    let last: ItemResult['cases'];
    let open = questions;
    let all: JobOutcome | undefined;
    for (let attempts = 1; open.length > 0 && attempts <= jobAttemptsMax; attempts += 1) {
      // A failure under another item's rule does not decide this item, so all its test cases run.
      const { outcome, stage } = await runRulesJob(node, { ...context, stopsAtFailure: false }, open);
      last = stage;
      all = decisiveOutcome(all ?? outcome, outcome);
      const hasFailed = outcome.checks.some((check) => check.outcome === 'fail');
      open = hasFailed ? [] : outcome.checks.flatMap(({ check, cause }) => (cause === 'lab' ? check : []));
    }
    if (all !== undefined) settle('rules', all);
    return last;
  };

  const runPlan = async (context: StageContext, part: Part, item: PlanItem): Promise<ItemResult> => {
    const before = itemStatus(part.name, item, progress);
    if (before.state !== 'pending' || before.next?.kind !== 'plan') return { status: before };
    const job = { plan: before.next.plan, judgedBy: part.judgedBy, name: `${part.name}-${item.name}` };
    for (let attempts = 1; ; attempts += 1) {
      const { outcome, stage } = await runPlanJob(node, context, job);
      if (outcome.verdict === 'undecided' && outcome.cause === 'lab' && attempts < jobAttemptsMax) continue;
      settle(jobKey(before.next), outcome, attempts);
      return { status: itemStatus(part.name, item, progress), run: stage };
    }
  };

  return {
    /**
     * Returns the features that a rubric part requires but the node does not list in its status. Returns an
     * empty list until the first contract check has read that status.
     */
    missingFeaturesFor: ({ needs }: Part): readonly string[] =>
      progress.has('contract') ? needs.filter((feature) => !lists(feature)) : [],
    /**
     * Sorts the rubric items so that conformance tests come first: they are fast and name the violated rule.
     */
    inOrder({ items }: Part): readonly Item[] {
      const rank = ({ kind }: Item): number => (kind === 'rules' ? 0 : 1);
      return lists('rpc') ? items.toSorted((a, b) => rank(a) - rank(b)) : items;
    },
    /**
     * Runs a rubric item as `raft-lab grade` does, but uses only the first seed of a test plan. An
     * inconclusive run is retried if the cause was the lab and not the node.
     */
    async try(context: StageContext, part: Part, item: Item): Promise<ItemResult> {
      const needsApi = item.kind === 'contract' || !progress.has('contract');
      const api = needsApi ? await checkApi(context, item) : undefined;
      // A node that does not start lists no features, which must not make the item a skipped one.
      if (api !== undefined && failedName(api) === nodesStart.name)
        return { status: { state: 'lost', why: 'The node does not start.', shown: [] }, api };
      const cases = item.kind === 'rules' && lists('rpc') ? await runCases(context, item) : undefined;
      const planned = testFor(item, progress);
      const hasFailed = item.kind === 'rules' && tallyOf(checksOfItem(item, progress)).failed.length > 0;
      // A failed test case decides a drill, so the item's plan need not run.
      if (hasFailed) {
        const { otherwise: _, ...withoutPlan } = item;
        return { status: itemStatus(part.name, withoutPlan, progress), api, cases };
      }
      if (planned?.kind === 'plan')
        return runPlan(context, part, { ...planned, seeds: planned.seeds.slice(0, 1) });
      return { status: itemStatus(part.name, item, progress), api, cases };
    },
  };
}
