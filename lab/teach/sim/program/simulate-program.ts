/** A student's code in `simulatePlan`, with all that a search for its source lines needs. */
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import type { Judgement } from '../../../check/verdict.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import { simulatePlan } from '../../../sim/cluster/simulate-plan.ts';
import { generateConditions, type SimulatedConditions } from '../../../sim/world/conditions.ts';
import { programCluster, type StallChoice } from './program-cluster.ts';
import type { ProgramRun } from '../../../formats/recording/program-run.ts';
import type { SimulatedProgram } from './simulated-program.ts';

export interface ProgramRunOptions {
  /**
   * The plan's seed also determines the schedule of the goroutines, the network and the nodes' random
   * numbers.
   */
  readonly plan: Plan;
  /** Defaults to the conditions that are generated from the plan's seed. */
  readonly conditions?: SimulatedConditions | undefined;
  /** Defaults to all. */
  readonly stalls?: StallChoice | undefined;
  /** Whether to record stacks. That takes several times longer, and does not change the run. */
  readonly recordsStacks?: boolean | undefined;
  /** Violations of these rules do not fail the run. */
  readonly ignoredRules?: readonly RaftRuleName[] | undefined;
  /** Stops the run soon after this virtual time. What has happened until then is judged. */
  readonly stopAtNs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export async function simulateProgram(
  program: SimulatedProgram,
  options: ProgramRunOptions,
): Promise<ProgramRun & { readonly judgement: Judgement }> {
  const {
    plan,
    conditions = generateConditions(plan.seed),
    stalls,
    recordsStacks,
    stopAtNs,
    ignoredRules = [],
    signal,
  } = options;
  const { cluster, ...simulation } = await simulatePlan(plan, {
    createCluster: () => programCluster({ ...plan, program, conditions, stalls, recordsStacks }),
    // An exit has already failed the run.
    stopsAt: ({ f, time }) => f === 'exit' || time >= (stopAtNs ?? Infinity),
    extendsRun: true,
    printsFreely: true,
    forChecks: () =>
      ignoredRules.length > 0
        ? { accepts: (_, { rule }) => ignoredRules.some((ignored) => ignored === rule) }
        : {},
    signal,
  });
  return {
    ...cluster.observed,
    ...simulation,
    work: cluster.work,
    limit: cluster.limit,
    prints: plan.nodes
      .flatMap((node) => cluster.node(node).machine.output.prints ?? [])
      .toSorted((a, b) => a.atNs - b.atNs),
  };
}
