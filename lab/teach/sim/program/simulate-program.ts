/** Runs a plan on course code in virtual time. The runner and the checks are the same as for a real cluster. */
import { unmetRequirements } from '../../../check/properties/coverage.ts';
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import { judge, type Judgement } from '../../../check/verdict.ts';
import { hasFreeFormLines } from '../../../formats/history/free-form-lines.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import { loadSchedule } from '../../../run/load-schedule.ts';
import { run } from '../../../run/run.ts';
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
  const createSchedule = await loadSchedule(plan);
  const cluster = programCluster({ ...plan, program, conditions, stalls, recordsStacks });
  const { clock, observed } = cluster;
  const stopping = new AbortController();
  const { history, failure, removed } = await run({
    plan,
    createSchedule,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: {
      runId: `course-${plan.seed}`,
      source: { kind: 'command', argv: ['course'] },
      logDirectory: '',
      env: {},
      readyTimeoutMs: 10_000,
    },
    openHistory: () => ({
      append: (line) => observed.digest.text(withoutOutput(line)),
      close: () => Promise.resolve(),
    }),
    signal: signal === undefined ? stopping.signal : AbortSignal.any([signal, stopping.signal]),
    virtualClock: clock,
    lacking: (events) => unmetRequirements({ plan, history: events }),
    onEvent: (event) => {
      if (event.f === 'phase' && event.value === 'faults') cluster.freezeFaults(false);
      // An exit has already failed the run.
      if (event.f === 'exit' || event.time >= (stopAtNs ?? Infinity)) stopping.abort();
    },
  });
  await removed;
  if (failure !== undefined) throw failure;
  const logs = new Map(plan.nodes.map((node) => [node, cluster.node(node).machine.output.log]));
  const printed = new Map([...logs].filter(([, log]) => hasFreeFormLines(log)));
  return {
    ...observed,
    plan,
    history,
    logs,
    digest: observed.digest.hash,
    work: cluster.work,
    limit: cluster.limit,
    virtualSeconds: clock.nowNs() / 1e9,
    prints: plan.nodes
      .flatMap((node) => cluster.node(node).machine.output.prints ?? [])
      .toSorted((a, b) => a.atNs - b.atNs),
    judgement: judge({
      plan,
      history,
      messages: observed.messages,
      logs: printed,
      ...(ignoredRules.length > 0 && {
        accepts: (_, { rule }) => ignoredRules.some((ignored) => ignored === rule),
      }),
    }),
  };
}

/** Cuts a line of the history before what the node printed, which the events of a crash include. */
function withoutOutput(line: string): string {
  const at = line.indexOf('"output":');
  return at < 0 ? line : line.slice(0, at);
}
