/** `play`, the former name of `test --manual`. */
import type { Command } from 'commander';
import { clusterOption, numberOption, rateOption } from '../option-values.ts';
import { addFolderArgument, addRunOptions } from '../run-options.ts';
import { manualDefaults, manualLimits, testManually, type ManualOptions } from '../test-manually.ts';

export function definePlay(command: Command, finish: (exitCode: number) => void): void {
  addFolderArgument(command)
    .addOption(clusterOption())
    .addOption(
      numberOption(
        '--nodes <count>',
        `number of nodes; one more can be added later (default: ${manualDefaults.nodes})`,
        [1, manualLimits.nodes],
      ),
    )
    .addOption(rateOption(manualLimits.rate, manualDefaults.rate));
  addRunOptions(command).action(async (folder: string | undefined, options: ManualOptions) =>
    finish(await testManually({ ...options, folder })),
  );
}
