/**
 * Builds `results.json`, the machine-readable verdict and statistics. `docs/reference/results.md` documents the format.
 */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { powerEstimate } from '../../check/notes/power-estimate.ts';
import { responseTimesDuringFaults } from '../../check/properties/starvation.ts';
import { survivedIn } from '../../check/survived.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { sourceStory } from '../../explain/story/source-story.ts';
import { propertyToJson, skippedPropertyToJson, skipToJson } from './check-json.ts';
import { runHeadline } from './headline.ts';
import type { RunInfo } from './run-info.ts';

export type Results = ReturnType<typeof renderResults>;

export function renderResults(judgement: Judgement, info: RunInfo) {
  const { plan, operations, phases, simViolation } = judgement.facts;
  const count = (outcome: 'ok' | 'fail' | 'info'): number =>
    operations.filter((operation) => operation.outcome === outcome).length;
  const working = phases.get('faults');
  const workedSeconds = working === undefined ? 0 : (working.toNs - working.fromNs) / 1e9;
  const succeeded = responseTimesDuringFaults(judgement.facts);
  const { notes = [] } = info;
  const estimate = notes.length === 0 ? undefined : powerEstimate(judgement.facts);
  return {
    version: 1 as const,
    run: info.runId,
    verdict: judgement.verdict,
    exitCode: judgement.exitCode,
    headline: runHeadline(reportedJudgement(judgement), info.source).en,
    seed: plan.seed,
    cluster: info.cluster,
    /**
     * The proxy that injected the network faults. Null for a simulated run, or if the history does not name a
     * proxy.
     */
    proxy: judgement.facts.proxy ?? null,
    /** The number of initial voters. */
    nodes: plan.voters.length,
    node: info.node,
    operations: { ok: count('ok'), fail: count('fail'), info: count('info'), total: operations.length },
    properties: judgement.properties.map(propertyToJson),
    /** The Raft rule that was probably violated first, or null if none was identified. */
    cause: summarizeCause(judgement),
    notJudged: judgement.notJudged.map(skippedPropertyToJson),
    /** Everything that was not checked: faults, properties and sub-checks. */
    skipped: judgement.skipped.map(skipToJson),
    coverage: judgement.coverage,
    ...(plan.scenarios && { scenarios: scenarioOutcomes(judgement.facts) }),
    /** The faults and events that the nodes went through. */
    survived: survivedIn(judgement.facts),
    /** Successful operations per second during the fault phase. */
    okPerSecond: workedSeconds > 0 ? Math.round(succeeded.length / workedSeconds) : 0,
    latencyMs: latencyByKind(operations),
    durationsMs: info.durationsMs,
    plan: {
      durationMs: plan.durationMs,
      nodes: plan.nodes,
      voters: plan.voters,
      workload: plan.workload,
      /** The number of scheduled faults of each kind. */
      faults: Object.fromEntries(
        Map.groupBy(plannedFaults(plan), ({ kind }) => kind)
          .entries()
          .map(([kind, steps]) => [kind, steps.length]),
      ),
    },
    notes,
    /** The note that estimates how many bugs the run detects. It is replaced when the run is checked again. */
    powerEstimate: notes.find((note) => note === estimate) ?? null,
    /** The command that replays the plan, or null if there is none. */
    replay: info.replay ?? null,
    /** The minimal steps that reproduce the failure on a single node, or null if none were found. */
    smallTest: info.reproducer ?? null,
    /** How the failures compare with the user's file of expected failures, or null without such a file. */
    expectedFailures: judgement.comparison ?? null,
    ...(simViolation && { simViolation }),
    ...(info.shrunkScenario && { shrunkScenario: info.shrunkScenario }),
    ...(info.source && { source: sourceStory.parse(info.source) }),
    ...(info.search && { search: info.search }),
  };
}

function summarizeCause({
  cause,
}: Judgement): Pick<NonNullable<Judgement['cause']>, 'rule' | 'says' | 'proof'> | null {
  return cause === undefined ? null : { rule: cause.rule, says: cause.says, proof: cause.proof };
}

/** The count and the latency percentiles of successful operations, in milliseconds. */
type LatencyMs = Readonly<Record<'count' | 'p50' | 'p90' | 'p99' | 'max', number>>;

const kinds = ['read', 'write', 'cas', 'append'] as const;

function latencyByKind(operations: readonly Operation[]): Partial<Record<Operation['f'], LatencyMs>> {
  const succeeded = operations.filter(({ outcome }) => outcome === 'ok');
  return Object.fromEntries(
    kinds.flatMap((kind) => {
      const sorted = succeeded
        .filter(({ f }) => f === kind)
        .map(({ startNs, endNs }) => Math.round((endNs - startNs) / 1_000) / 1_000)
        .toSorted((a, b) => a - b);
      const count = sorted.length;
      const at = (percent: number): number => sorted[Math.ceil((count * percent) / 100) - 1] ?? 0;
      return count === 0 ? [] : [[kind, { count, p50: at(50), p90: at(90), p99: at(99), max: at(100) }]];
    }),
  );
}
