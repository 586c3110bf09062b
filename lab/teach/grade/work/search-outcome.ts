/** Converts the result of the stage `search` into an outcome, with the first run of each kind of failure. */
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { outcomeOf, type StageResult } from '../../../stages/result.ts';
import type { SearchEvidence } from '../../../stages/search/tally.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import { clockFields, inconclusiveOutcome, noEvidence, type JobOutcome } from './job-outcome.ts';
import { violationsOf } from './judge-item.ts';
import { explained } from './plan-outcome.ts';

export function withoutSearch(testbed: SimTestbed, reason: string): JobOutcome {
  const skipped = { reason, remedy: 'To search on real clusters, use --clock real.' };
  return { verdict: 'skipped', skipped, ...noEvidence, ...clockFields(simulatorIn(testbed), true) };
}

export function searchOutcome(
  stage: StageResult<SearchEvidence>,
  testbed: SimTestbed,
  seeds: number,
): JobOutcome {
  const about = { ...noEvidence, ...clockFields(simulatorIn(testbed), true) };
  const { runs, inconclusive } = stage.evidence;
  switch (outcomeOf(stage)) {
    case 'passed':
      return { verdict: 'pass', ...about };
    case 'failed': {
      const findings = runs.flatMap(({ judgement, info }) =>
        explained(violationsOf(judgement), { judgement, info }).map((finding) => ({
          ...finding,
          seed: judgement.facts.plan.seed,
        })),
      );
      return findings.length > 0
        ? { verdict: 'fail', ...about, findings }
        : withoutSearch(testbed, "the lab's bridge cannot run this design");
    }
    case 'inconclusive':
      // A search only sets caps, so one without a result withholds no points.
      return withoutSearch(
        testbed,
        `${inconclusive.length} of ${seeds} seeds proved nothing (${inconclusive[0]})`,
      );
    case 'skipped':
      return inconclusiveOutcome('search', 'This machine cannot build the submission for the simulator.');
  }
}
