/**
 * Measures how slow this machine is by running the reference node, and derives a factor for all time limits.
 */
import * as z from 'zod';
import { calibratedFactor } from '../../../support/overload.ts';
import { generatePlan } from '../../../formats/plan/generate/generate-plan.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { Facts } from '../../../check/facts/facts.ts';

export const calibrationSchema = z.strictObject({
  /** The time until every node was ready. */
  startMs: z.number(),
  /** The longest time without an acknowledged write, in a run that kills one leader and isolates another. */
  silenceMs: z.number(),
  /** The longest stall of the lab's event loop. */
  lagMs: z.number(),
});
export type Calibration = z.infer<typeof calibrationSchema>;

/**
 * Upper bounds for the measurements on a machine with two idle cores. If a machine measures slower than this,
 * its time limits are extended in proportion.
 */
const baseline: Calibration = { startMs: 4_000, silenceMs: 1_500, lagMs: 250 };

export type Widening = ReturnType<typeof wideningFor>;

/** A plan in which the cluster loses its leader twice. */
export const calibrationPlan: Plan = {
  ...generatePlan({ seed: 1, nodes: 3, durationMs: 6_000, kinds: [], rate: 300 }),
  schedule: [
    { id: 'killed', afterMs: 1_000, fault: { kind: 'kill', target: 'leader' }, forMs: 1_000 },
    {
      id: 'cut-off',
      afterMs: 3_500,
      fault: { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'black-hole' },
      forMs: 2_000,
    },
  ],
};

export function calibrationOf({ phases, operations, lags }: Facts, startMs: number): Calibration {
  const working = phases.get('faults');
  const acceptedNs = operations
    .filter(({ f, outcome }) => f !== 'read' && outcome === 'ok')
    .map(({ endNs }) => endNs)
    .toSorted((a, b) => a - b);
  let silenceNs = 0;
  let beforeNs = working?.fromNs ?? 0;
  for (const endNs of [...acceptedNs, working?.toNs ?? beforeNs]) {
    silenceNs = Math.max(silenceNs, endNs - beforeNs);
    beforeNs = endNs;
  }
  const lagMs = Math.max(0, ...lags.map(({ fromNs, toNs }) => (toNs - fromNs) / 1e6));
  return { startMs, silenceMs: Math.round(silenceNs / 1e6), lagMs };
}

/** Returns the factor by which time limits are extended, based on the slowest of the calibration runs. */
export function wideningFor(calibrations: readonly Calibration[]) {
  const worst = (of: keyof Calibration): number =>
    Math.max(0, ...calibrations.map((calibration) => calibration[of]));
  const ratios = (['startMs', 'silenceMs', 'lagMs'] as const).map((what) => worst(what) / baseline[what]);
  const factor = calibratedFactor(Math.max(...ratios));
  const measured = `On this machine the reference node started in ${seconds(worst('startMs'))}, acknowledged no write for at most ${seconds(worst('silenceMs'))} after losing its leader, and the lab stalled for at most ${worst('lagMs')} ms`;
  return {
    /** All time limits are multiplied by this factor. It is 1 on a machine that is fast enough. */
    factor,
    /** A description for the reports. */
    says:
      factor === 1
        ? `${measured}. The standard time limits apply.`
        : `${measured}. Time limits are ${factor} times the standard ones.`,
  };
}

/** Returns the plan with `recoverWithinMs` extended. The fault schedule and client timeouts are unchanged. */
export function widenedPlan(plan: Plan, { factor }: Widening): Plan {
  return { ...plan, recoverWithinMs: Math.round(plan.recoverWithinMs * factor) };
}

function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
