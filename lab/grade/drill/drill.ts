/**
 * Runs the items of a rubric one at a time on the user's own node, without awarding points.
 */
import { join } from 'node:path';
import { jobAttemptsMax } from '../../support/overload.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { LabError } from '../../support/lab-error.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { createRunDirectory } from '../../results/run-store/run-directory.ts';
import { checksIn, type CheckFinding } from '../../conformance/api/doctor.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import type { RunInfo } from '../../results/report/run-info.ts';
import type { ExitCode, Judgement } from '../../check/verdict.ts';
import type { Item, Part, PlanItem, RulesItem } from '../rubric/rubric.ts';
import { itemStatus, testFor, type ItemStatus } from '../score/item-status.ts';
import { exitCodeFor } from '../score/judge-item.ts';
import { checkCases } from '../work/run-conformance.ts';
import { decisiveOutcome } from '../work/attempts.ts';
import { contractOutcome, examineApi } from '../work/examine-contract.ts';
import { jobKey, type JobOutcome, type JobProgress } from '../work/job.ts';
import type { NodeUnderTest } from '../work/node-under-test.ts';
import { runForItem } from '../work/run-plan.ts';

/**
 * How long to wait for a leader. The rubric's plans use the same limit. It is short, so that a node without
 * working elections fails quickly.
 */
export const drillLeaderMs = 5_000;
const unscaled = { factor: 1 };

export interface ItemResult {
  readonly status: ItemStatus;
  /** The exit code of the command. It is 0 if the rubric item passed or was skipped. */
  readonly exitCode: ExitCode;
  /** Set if a plan decided the rubric item. */
  readonly run?: { readonly judgement: Judgement; readonly info: RunInfo };
  /** The results of the rubric item's API checks. */
  readonly findings?: readonly CheckFinding[];
  /** The results of the rubric item's conformance test cases. */
  readonly results?: readonly TestResult[];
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

  /**
   * Runs the rubric item's checks of the node contract, if there are any. Also records the features that the
   * node lists in `/status`. Returns undefined if aborted.
   */
  const examine = async (item: Item): Promise<readonly CheckFinding[] | undefined> => {
    const checks = checksIn(item.kind === 'contract' ? item.sections : []);
    const examined = await examineApi(
      node,
      { ...unscaled, checks, leaderMs: drillLeaderMs, stopsAtFailure: true },
      signal,
    );
    if (examined === undefined) return undefined;
    const outcome = contractOutcome(examined);
    if (outcome.verdict !== 'examined')
      throw new LabError('environment', `the node could not be examined: ${outcome.findings[0]?.summary}`);
    settle('contract', outcome);
    return examined === 'overloaded' ? [] : examined.findings;
  };

  /** Runs only the conformance test cases of this rubric item, and returns the results of the last attempt. */
  const runCases = async ({ questions }: RulesItem): Promise<readonly TestResult[]> => {
    progress.delete('rules');
    let results: TestResult[] = [];
    async function* runAndKeep(cases: readonly TestCase[]): AsyncGenerator<TestResult> {
      results = [];
      for await (const result of testNode(node, { cases, signal })) {
        results.push(result);
        yield result;
      }
    }
    let open = questions;
    let all: JobOutcome | undefined;
    for (let attempts = 1; open.length > 0 && attempts <= jobAttemptsMax; attempts += 1) {
      const outcome = await checkCases(node, open, runAndKeep, signal);
      if (outcome === undefined) return [];
      all = decisiveOutcome(all ?? outcome, outcome);
      const hasFailed = outcome.checks.some((check) => check.outcome === 'fail');
      open = hasFailed ? [] : outcome.checks.flatMap(({ check, cause }) => (cause === 'lab' ? check : []));
    }
    if (all !== undefined) settle('rules', all);
    return results;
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
      const { outcome, judgement, info } = result;
      if (outcome.verdict === 'undecided' && outcome.cause === 'lab' && attempts < jobAttemptsMax) continue;
      settle(jobKey(before.next), outcome, attempts);
      const status = itemStatus(part.name, item, progress);
      const exitCode = status.state === 'skipped' ? 0 : exitCodeFor(judgement, part.judgedBy);
      return { status, exitCode, run: { judgement, info } };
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
     * inconclusive run is retried if the cause was the lab and not the node. Resolves with undefined if
     * aborted.
     */
    async try(part: Part, item: Item): Promise<ItemResult | undefined> {
      const isExamined = progress.has('contract');
      const findings = item.kind === 'contract' || !isExamined ? await examine(item) : [];
      if (findings === undefined) return undefined;
      const results = item.kind === 'rules' && lists('rpc') ? await runCases(item) : [];
      const planned = testFor(item, progress);
      if (planned?.kind === 'plan') return run(part, { ...planned, seeds: planned.seeds.slice(0, 1) });
      const status = itemStatus(part.name, item, progress);
      if (status.state === 'pending') return undefined;
      const exitCodes: Partial<Record<ItemStatus['state'], ExitCode>> = { lost: 1, 'not-graded': 4 };
      return { status, exitCode: exitCodes[status.state] ?? 0, findings, results };
    },
  };
}
