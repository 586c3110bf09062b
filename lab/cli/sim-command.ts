/** `raft-lab sim`: the reference core in virtual time, seed after seed. */
import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { mutantNamed } from '../support/mutants.ts';
import { simDefaults } from '../sim/sim-plan.ts';
import { numberOption, rateOption, seedMax } from './option-values.ts';
import { msPerSecond, type SimCommandOptions } from './sim-options.ts';

export function defineSim(command: Command, finish: (exitCode: number) => void): void {
  command
    .addOption(numberOption('--seeds <count>', 'how many runs', [1, 10_000_000], 100))
    .addOption(numberOption('--first-seed <number>', 'the seed of the first run', [0, seedMax], 1))
    .addOption(numberOption('--seed <number>', 'this one run alone, with its report', [0, seedMax]))
    .option('--mutant <name>', 'test the reference node with one broken rule (docs/mutants.md)')
    .option('--mutants', 'run every mutant until it is caught, through --seeds seeds at most', false)
    .option(
      '--resume',
      'keep what an earlier run with --mutants or --power found, and run what it did not',
      false,
    )
    .option('--power', 'measure which mutants a default run catches from outside, --seeds runs each', false)
    .option('--rules', 'ask every mutant, or --mutant, the rules of Raft (docs/rules.md)', false)
    .option('--mine', 'look for faults after which --mutant is noticed from outside, in --seeds runs', false)
    .option('--table <file>', 'write what --mutants, --power or --rules found as a page to read')
    .option('--figures <file>', 'write what --power found as the figures that the lab reads')
    .addOption(numberOption('--nodes <count>', 'how many nodes', [1, 9], simDefaults.nodes))
    .addOption(
      numberOption(
        '--time <seconds>',
        'virtual time in which clients and faults are at work',
        [1, 3_600],
        simDefaults.durationMs / msPerSecond,
      ),
    )
    .addOption(rateOption(10_000, simDefaults.rate))
    .addOption(numberOption('--workers <count>', 'threads', [1, 256], Math.max(1, availableParallelism())))
    .option('--out <directory>', 'where results are kept', 'store')
    .option('--json', 'print the results on standard output, and progress on standard error', false)
    .action(async (options: SimCommandOptions) => finish(await sim(options)));
}

async function sim(options: SimCommandOptions): Promise<number> {
  // A name that does not exist is found before anything runs.
  if (options.mutant !== undefined) mutantNamed(options.mutant);
  // The simulator takes its time to load, and no other command needs it.
  if (options.seed !== undefined) return (await import('./sim-replay.ts')).replay(options, options.seed);
  return (await import('./sim-campaign.ts')).campaign(options);
}
