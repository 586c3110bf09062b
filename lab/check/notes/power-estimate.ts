/** Estimates how many of the known bugs a run would detect. Only the default plan has been measured. */
import { isDeepStrictEqual } from 'node:util';
import { features, type Feature } from '../../formats/history/features.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { faultKinds, type Plan } from '../../formats/plan/plan.ts';
import type { Facts } from '../facts/facts.ts';
import { stepOrder } from '../facts/step-order.ts';
import { responseTimesDuringFaults, starvation } from '../starvation.ts';
import { chanceWithin } from './chance.ts';
import figures from './measured-power.json' with { type: 'json' };

/** Whether a run's messages were captured. Some bugs show only in them. */
type Capture = 'captured' | 'uncaptured';

/**
 * Measured detection times, written by `make power`. For each mutant (a node with a deliberate bug), it lists
 * one time per seed: the seconds until a default run detected the bug, or null if the run missed the bug.
 */
export const measuredPower: readonly (readonly [
  mutant: string,
  caughtAfter: Readonly<Record<Capture, readonly (number | null)[]>>,
])[] = Object.entries(figures);
const votersMeasured = 5;
/**
 * The minimum throughput at which the estimate is valid: a third of the request rate of the measured runs.
 * The limit is this low because even a correct cluster loses almost half of its throughput to the faults.
 */
const responsesPerSecondMin = 400 / 3;
/** Combined faults find bugs only if they overlap as planned, so few steps may lose their order. */
const overtakenShareMax = 0.15;
/** The most time that any measured run spent on starting the nodes and on the final checks. */
const overheadSeconds = 10;
/** The estimate does not need these features: traces only explain failures, and `Capture` accounts for `rpc`. */
const optionalFeatures: readonly Feature[] = ['trace', 'rpc'];
/**
 * One more run is worthwhile if it is expected to detect at least this many additional bugs. A run takes
 * about a minute.
 */
const extraBugsMin = 1;

/** Returns how many of the known bugs are expected to be detected in `runs` runs that last `seconds` each. */
export function expectedShown(runs: number, seconds: number, capture: Capture = 'captured'): number {
  return measuredPower.reduce((sum, [, { [capture]: caughtAfter }]) => {
    const caught = caughtAfter.filter((after) => after !== null && after <= seconds).length;
    return sum + chanceWithin(runs, caught, caughtAfter.length);
  }, 0);
}

/**
 * Returns how many runs are worthwhile. According to the measurements, further runs detect almost no new
 * bugs.
 */
export function worthwhileRuns(): number {
  const measured = Math.min(...measuredPower.map(([, { captured }]) => captured.length));
  let runs = 1;
  while (runs < measured && expectedShown(runs + 1, Infinity) - expectedShown(runs, Infinity) >= extraBugsMin)
    runs += 1;
  return runs;
}

export function powerEstimate(facts: Facts): string | undefined {
  const { plan, features: listed, endNs } = facts;
  if (
    measuredPower.length === 0 ||
    !isDefaultPlan(plan) ||
    !features.every((feature) => optionalFeatures.includes(feature) || listed.has(feature))
  )
    return undefined;
  const weakness = weaknessOf(facts);
  if (weakness !== undefined) return `This run finds fewer bugs than docs/power.md reports: ${weakness}.`;
  // A run that took longer than planned did not inject more faults, so the duration is capped.
  const seconds = Math.min(endNs / 1e9, plan.durationMs / 1_000 + overheadSeconds);
  const detected = (capture: Capture): number => Math.round(expectedShown(1, seconds, capture));
  const estimate = hasCompleteCapture(facts)
    ? `${detected('captured')}`
    : `${detected('uncaptured')}, and ${detected('captured')} if it could capture the messages between the nodes`;
  return `Of ${measuredPower.length} known bugs, a run like this one detects about ${estimate} (docs/power.md). Use --thorough to detect more.`;
}

function hasCompleteCapture({ features: listed, captureSkipped, messages = [] }: Facts): boolean {
  const hasGap = messages.some((line) => 'unheard' in line);
  return listed.has('rpc') && captureSkipped === undefined && messages.length > 0 && !hasGap;
}

/** Returns why the measured figures do not apply to this run, or undefined if they do. */
function weaknessOf(facts: Facts): string | undefined {
  const { fromNs, toNs } = facts.phases.get('faults') ?? { fromNs: 0, toNs: 0 };
  const seconds = Math.max((toNs - fromNs) / 1e9, facts.plan.durationMs / 1_000);
  const rate = responseTimesDuringFaults(facts).length / seconds;
  const last = facts.plan.schedule.at(-1);
  if (last !== undefined && toNs - fromNs < last.afterMs * 1e6) return 'it ended before its last fault';
  if (rate < responsesPerSecondMin)
    return `only ${Math.round(rate)} operations per second succeeded during the faults`;
  if (starvation(facts) !== undefined) return 'the cluster was unavailable for most of the faults';
  const { begun, overtaken } = stepOrder(facts);
  if (overtaken > overtakenShareMax * begun) return `${overtaken} of its ${begun} faults began out of order`;
  return facts.skippedDiskFaults && 'without disk faults it cannot detect, for example, a missing fsync';
}

function isDefaultPlan(plan: Plan): boolean {
  const { seed, durationMs, workload, voters } = plan;
  if (voters.length !== votersMeasured) return false;
  const generated = generatePlan({
    seed,
    nodes: votersMeasured,
    durationMs,
    kinds: faultKinds,
    rate: workload.rate,
  });
  const schedule = plan.schedule.filter(({ fault }) => fault.kind !== 'quiet');
  return isDeepStrictEqual(generated, { ...plan, schedule });
}
