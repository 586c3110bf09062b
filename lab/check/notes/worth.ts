/** Tells how many known mistakes a run like this one shows, if runs of its kind were measured. */
import { isDeepStrictEqual } from 'node:util';
import { features, type Feature } from '../../formats/history/features.ts';
import { drawPlan } from '../../formats/plan/draw-plan.ts';
import { faultKinds, type Plan } from '../../formats/plan/plan.ts';
import type { Facts } from '../facts/facts.ts';
import { responseTimesDuringFaults, starvation } from '../starvation.ts';
import { chanceWithin } from './chance.ts';
import figures from './measured-power.json' with { type: 'json' };

/** By mutant, after how many seconds a default run caught it, if it did, with each seed. `make power` writes them. */
export const measuredPower: readonly (readonly [mutant: string, caughtAfter: readonly (number | null)[]])[] =
  Object.entries(figures);
const votersMeasured = 5;
/** A third of the rate of requests in the measured runs. Faults cost even a healthy cluster almost half. */
const responsesPerSecondMin = 400 / 3;
/** In the measured runs, starting the nodes and the checks after the faults take this long at most. */
const overheadSeconds = 10;
/** These features change the reports, and not the mistakes that a run shows. */
const ofNoMatter: readonly Feature[] = ['trace', 'rpc'];
/** A further run is worth its minute if it shows this many more mistakes. */
const worthwhile = 1;

/** The average number of known mistakes that `runs` runs of this length show. */
export function expectedShown(runs: number, seconds: number): number {
  return measuredPower.reduce((sum, [, caughtAfter]) => {
    const caught = caughtAfter.filter((after) => after !== null && after <= seconds).length;
    return sum + chanceWithin(runs, caught, caughtAfter.length);
  }, 0);
}

/** The number of runs after which another one shows next to nothing more, as far as was measured. */
export function worthwhileRuns(): number {
  const measured = Math.min(...measuredPower.map(([, caughtAfter]) => caughtAfter.length));
  let runs = 1;
  while (runs < measured && expectedShown(runs + 1, Infinity) - expectedShown(runs, Infinity) >= worthwhile)
    runs += 1;
  return runs;
}

export function worthOf(facts: Facts): string | undefined {
  const { plan, features: listed, endNs } = facts;
  if (
    measuredPower.length === 0 ||
    !isDrawnByDefault(plan) ||
    !features.every((one) => ofNoMatter.includes(one) || listed.has(one))
  )
    return undefined;
  const weakness = weaknessOf(facts);
  if (weakness !== undefined) return `This run finds fewer bugs than docs/power.md reports: ${weakness}.`;
  // A run that took longer than planned has injected no more faults.
  const mistakesExpected = Math.round(
    expectedShown(1, Math.min(endNs / 1e9, plan.durationMs / 1_000 + overheadSeconds)),
  );
  return `Of ${measuredPower.length} known mistakes a run like this one shows about ${mistakesExpected} (docs/power.md). --thorough looks for more.`;
}

/** Whether a stored note is an estimate of detection power. Judging the run again replaces it. */
export function isPowerEstimate(note: string): boolean {
  return /^(Of \d+ known mistakes|This run finds fewer bugs) /.test(note);
}

/** Why the measured figures do not apply to this run. */
function weaknessOf(facts: Facts): string | undefined {
  const { fromNs, toNs } = facts.phases.get('faults') ?? { fromNs: 0, toNs: 0 };
  const seconds = Math.max((toNs - fromNs) / 1e9, facts.plan.durationMs / 1_000);
  const rate = responseTimesDuringFaults(facts).length / seconds;
  if (rate < responsesPerSecondMin)
    return `only ${Math.round(rate)} operations a second succeeded during the faults`;
  if (starvation(facts) !== undefined) return 'the cluster was unavailable for most of the faults';
  return facts.skippedDiskFaults && 'without disk faults it cannot show, for example, a missing fsync';
}

function isDrawnByDefault(plan: Plan): boolean {
  const { seed, durationMs, workload, voters } = plan;
  if (voters.length !== votersMeasured) return false;
  const drawn = drawPlan({ seed, nodes: votersMeasured, durationMs, kinds: faultKinds, rate: workload.rate });
  return isDeepStrictEqual(drawn, plan);
}
