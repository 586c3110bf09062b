/**
 * Looks for false accusations by the default plan and workload, in virtual time. Each seed runs a few seconds of its
 * plan at a low request rate, on a random combination of variants. Consecutive seeds take consecutive excerpts.
 *
 *     node --conditions=raft-lab:source bench/soundness/default-plan-variants.ts [FIRST_SEED] [SEEDS]
 */
import { scenarioOutcomes } from '../../lab/check/facts/scenarios.ts';
import { withVariants } from '../../lab/sim/reference/changed-node.ts';
import { generateSimRun, simDefaults } from '../../lab/sim/sim-plan.ts';
import { simulateReference } from '../../lab/sim/sim-run.ts';
import { randomVariants } from '../../lab/support/variants.ts';

const rate = 30;
const roundsPerRun = 2;

const [firstSeed = 1, seeds = 1_000] = process.argv.slice(2).map(Number);
const verdicts = { pass: 0, fail: 0, undecided: 0, error: 0 };
const outcomes = { reached: 0, unconfirmed: 0, missed: 0, unfinished: 0, skipped: 0 };
for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
  const setup = generateSimRun({ ...simDefaults, seed, rate, isDefaultRun: true });
  const { scenarios: all = [] } = setup.plan;
  const excerpt = all.slice(seed % all.length).slice(0, roundsPerRun);
  // Only the core runs beyond the plan's duration.
  const scenarios = excerpt.map((scenario) => ({ ...scenario, isCore: true as const }));
  // At this rate, the default threshold would give no snapshots.
  const plan = { ...setup.plan, schedule: [], scenarios, durationMs: 1, snapshotEntries: 10, coverage: [] };
  const variants = randomVariants(seed);
  const { verdict, finding, history } = await simulateReference(withVariants(variants), { ...setup, plan });
  verdicts[verdict] += 1;
  for (const { outcome } of scenarioOutcomes({ plan, history })) outcomes[outcome] += 1;
  if (finding !== undefined)
    console.log(
      `seed ${seed}, from ${scenarios[0]?.name}, ${variants.join()}: ${verdict}, ${finding.property}: ${finding.message}`,
    );
}
console.log(verdicts, outcomes);
process.exitCode = verdicts.fail > 0 ? 1 : 0;
