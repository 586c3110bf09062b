/** `raft-lab sim`: tests the reference core in the deterministic simulator, with one run per seed. */
import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { usage } from '../support/lab-error.ts';
import { simDefaults } from '../sim/sim-plan.ts';
import { numberOption, rateOption, seedMax } from './option-values.ts';
import { msPerSecond, type SimCommandOptions } from './sim-options.ts';

export function defineSim(command: Command, finish: (exitCode: number) => void): void {
  command
    .addOption(numberOption('--seeds <count>', 'number of runs', [1, 10_000_000], 100))
    .addOption(numberOption('--first-seed <number>', 'the seed of the first run', [0, seedMax], 1))
    .addOption(numberOption('--seed <number>', 'run only this seed, and write its report', [0, seedMax]))
    .option('--mutant <name>', 'test the reference node with this deliberate bug (docs/mutants.md)')
    .option('--variant <names>', 'test the reference node with these legal behaviours (docs/variants.md)')
    .option('--mutants', 'run every mutant until it is caught, with at most --seeds seeds', false)
    .option(
      '--resume',
      'with --mutants, --power or --variants: keep the earlier results, and run only the rest',
      false,
    )
    .option('--power', 'measure which mutants a default black-box run catches, with --seeds runs each', false)
    .option('--rules', 'run the conformance tests against every mutant, or --mutant (docs/rules.md)', false)
    .option(
      '--variants',
      'run the conformance tests against --seeds random combinations of variants, or against --variant',
      false,
    )
    .addOption(
      numberOption(
        '--sample <count>',
        'with --variants: run only this many test cases for each seed, in rotation',
        [1, 10_000],
      ),
    )
    .option('--only <name>', 'with --variants: run only this test case, or "steps" for the generated steps')
    .option(
      '--mine',
      'search --seeds runs for faults that make the bug of --mutant visible to clients',
      false,
    )
    .option('--table <file>', 'write the results of --mutants, --power or --rules as a Markdown page')
    .option('--figures <file>', 'write the results of --power as the JSON data that reports use')
    .addOption(numberOption('--nodes <count>', 'number of nodes', [1, 9], simDefaults.nodes))
    .addOption(
      numberOption(
        '--time <seconds>',
        'duration of the workload and faults, in virtual time',
        [1, 3_600],
        simDefaults.durationMs / msPerSecond,
      ),
    )
    .addOption(rateOption(10_000, simDefaults.rate))
    .addOption(
      numberOption('--workers <count>', 'number of threads', [1, 256]).default(
        Math.max(1, availableParallelism()),
        'one per CPU',
      ),
    )
    .option('--out <directory>', 'where results are stored', 'store')
    .option('--json', 'print the results on standard output, and progress on standard error', false)
    .action(async (options: SimCommandOptions) => finish(await sim(options)));
}

async function sim(options: SimCommandOptions): Promise<number> {
  rejectUnusedFlags(options);
  // Loaded lazily, because the simulator is slow to load.
  if (options.seed !== undefined) return (await import('./sim-replay.ts')).replay(options, options.seed);
  return (await import('./sim-campaign.ts')).campaign(options);
}

/** Rejects flags that the chosen mode would silently ignore. */
function rejectUnusedFlags({
  variants,
  sample,
  only,
  seed,
  mutant,
  variant,
  mutants,
  power,
  rules,
  mine,
}: SimCommandOptions): void {
  const [mutantMode] = Object.entries({ mutants, power, rules, mine }).find(([, isOn]) => isOn) ?? [];
  if ((variants || variant !== undefined) && mutantMode !== undefined)
    throw usage(`--${mutantMode} tests mutants, not variants. Use --variants or --variant without it.`);
  if (variants && mutant !== undefined) throw usage('--variants tests correct nodes. Omit --mutant.');
  if (variants && seed !== undefined)
    throw usage(`With --variants, select one seed with --first-seed ${seed} --seeds 1.`);
  if (!variants && (sample ?? only) !== undefined) throw usage('--sample and --only need --variants.');
}
