/** Tells how many known mistakes a run like this one shows, if runs of its kind were measured. */
import { isDeepStrictEqual } from 'node:util';
import { features, type Feature } from '../../history/features.ts';
import { drawPlan } from '../../plan/draw-plan.ts';
import { faultKinds, type Plan } from '../../plan/plan.ts';
import type { Facts } from '../facts/facts.ts';
import { chanceWithin } from './chance.ts';
import figures from './measured-power.json' with { type: 'json' };

/** By mutant, after how many seconds a default run caught it, if it did, with each seed. `make power` writes them. */
export const measuredPower: readonly (readonly [mutant: string, caughtAfter: readonly (number | null)[]])[] =
  Object.entries(figures);
const votersMeasured = 5;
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

export function worthOf({ plan, features: listed, endNs }: Facts): string | undefined {
  if (
    measuredPower.length === 0 ||
    !isDrawnByDefault(plan) ||
    !features.every((one) => ofNoMatter.includes(one) || listed.has(one))
  )
    return undefined;
  const mistakesExpected = Math.round(expectedShown(1, endNs / 1e9));
  return `Of ${measuredPower.length} known mistakes a run like this one shows about ${mistakesExpected} (docs/power.md). --thorough looks for more.`;
}

function isDrawnByDefault(plan: Plan): boolean {
  const { seed, durationMs, workload, voters } = plan;
  if (voters.length !== votersMeasured) return false;
  const drawn = drawPlan({ seed, nodes: votersMeasured, durationMs, kinds: faultKinds, rate: workload.rate });
  return isDeepStrictEqual(drawn, plan);
}
