/** `shrink`, the former name of `replay --shrink`. */
import type { Command } from 'commander';
import { addFlagAlias } from '../flag-alias.ts';
import { clusterOption, durationOption } from '../option-values.ts';
import { addAdapterOption, addNodeOptions } from '../run-options.ts';
import { shrink, type ShrinkOptions } from '../shrink.ts';
import { shrinkDefaults } from '../reproducer-options.ts';

export function defineShrink(command: Command, finish: (exitCode: number) => void): void {
  command.argument(
    '<run>',
    'the folder of a failed run, such as store/latest, or of failed conformance tests',
  );
  addAdapterOption(addNodeOptions(command, 'shrink it with'))
    .addOption(clusterOption())
    .option('--out <file>', 'where to write the reproducer', shrinkDefaults.out)
    .addOption(
      durationOption('--time-limit', 'stop searching after this time: 30, 30s or 5m').default(
        shrinkDefaults.timeLimit,
        '2m',
      ),
    )
    .action(async (run: string, options: ShrinkOptions) => finish(await shrink(run, options)));
  addFlagAlias(command, '--time-limit', '--for');
}
