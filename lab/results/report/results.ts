/** `results.json`: the verdict and its numbers, for machines. `docs/results.md` is the prose. */
import type { Operation } from '../../formats/history/operations.ts';
import type { Cause } from '../../check/diagnosis/cause.ts';
import { responseTimesDuringFaults } from '../../check/starvation.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { RunInfo } from './run-info.ts';

export type Results = ReturnType<typeof renderResults>;

export function renderResults(judgement: Judgement, info: RunInfo) {
  const { plan, operations, phases } = judgement.facts;
  const count = (outcome: 'ok' | 'fail' | 'info'): number =>
    operations.filter((operation) => operation.outcome === outcome).length;
  const working = phases.get('faults');
  const workedSeconds = working === undefined ? 0 : (working.toNs - working.fromNs) / 1e9;
  const answered = responseTimesDuringFaults(judgement.facts);
  return {
    version: 1 as const,
    run: info.runId,
    verdict: judgement.verdict,
    exitCode: judgement.exitCode,
    seed: plan.seed,
    cluster: info.cluster,
    /** The proxy that injected the network faults; null in the simulator, and if the run did not record it. */
    proxy: judgement.facts.proxy ?? null,
    /** How many voters there were in the beginning. */
    nodes: plan.voters.length,
    node: info.node,
    operations: { ok: count('ok'), fail: count('fail'), info: count('info'), total: operations.length },
    properties: judgement.properties,
    /** The rule that was probably broken first; null if it is not known. */
    cause: causeInShort(judgement),
    notJudged: judgement.notJudged.map(({ name, notJudged, remedy, kind }) => ({
      name,
      reason: notJudged,
      remedy,
      kind,
    })),
    /** Everything that was not checked: faults, properties and sub-checks. */
    skipped: judgement.skipped,
    coverage: judgement.coverage,
    /** Answered operations a second, while clients and faults were at work. */
    okPerSecond: workedSeconds > 0 ? Math.round(answered.length / workedSeconds) : 0,
    latencyMs: latencyByKind(operations),
    durationsMs: info.durationsMs,
    plan: {
      durationMs: plan.durationMs,
      nodes: plan.nodes,
      voters: plan.voters,
      workload: plan.workload,
      /** How many steps of each kind the schedule holds. */
      faults: Object.fromEntries(
        Map.groupBy(plan.schedule, ({ fault }) => fault.kind)
          .entries()
          .map(([kind, steps]) => [kind, steps.length]),
      ),
    },
    notes: info.notes ?? [],
    /** The command that runs the plan again; null if there is none. */
    replay: info.replay ?? null,
    /** The failure as a test of one node; null if there is none. */
    smallTest: info.smallTest ?? null,
  };
}

function causeInShort({ cause }: Judgement): Pick<Cause, 'rule' | 'says' | 'proof'> | null {
  return cause === undefined ? null : { rule: cause.rule, says: cause.says, proof: cause.proof };
}

/** Milliseconds, of the operations that were answered. */
type LatencyMs = Readonly<Record<'count' | 'p50' | 'p90' | 'p99' | 'max', number>>;

const kinds = ['read', 'write', 'cas'] as const;

/** Times to an answer, by kind of operation. */
function latencyByKind(operations: readonly Operation[]): Partial<Record<Operation['f'], LatencyMs>> {
  const answered = operations.filter(({ outcome }) => outcome === 'ok');
  return Object.fromEntries(
    kinds.flatMap((kind) => {
      const sorted = answered
        .filter(({ f }) => f === kind)
        .map(({ startNs, endNs }) => Math.round((endNs - startNs) / 1_000) / 1_000)
        .toSorted((a, b) => a - b);
      const count = sorted.length;
      const at = (percent: number): number => sorted[Math.ceil((count * percent) / 100) - 1] ?? 0;
      return count === 0 ? [] : [[kind, { count, p50: at(50), p90: at(90), p99: at(99), max: at(100) }]];
    }),
  );
}
