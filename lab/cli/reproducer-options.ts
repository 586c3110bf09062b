/** The flags for reproducers. The help needs them without loading the test cases. */
import type { Command } from 'commander';
import { defaultReplays } from '../stages/saved-failures.ts';
import { numberOption } from './option-values.ts';
import { verboseOption } from './print-failure.ts';

export const shrinkDefaults = { out: 'my-bug.json', timeLimit: 120_000 };

export function addReproducerOptions(command: Command): Command {
  return command
    .addOption(
      numberOption(
        '--times <count>',
        'how many parallel replays a list of actions on a single node gets',
        [1, 100],
        defaultReplays,
      ),
    )
    .option('--junit <file>', 'also write the results of the reproducers as JUnit XML')
    .addOption(verboseOption());
}
