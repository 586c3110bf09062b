import type { Command, Option } from 'commander';
import { usage } from '../support/lab-error.ts';

export function optionsNamed({ options }: Command, flags: readonly string[]): Option[] {
  return options.filter(({ long = '' }) => flags.includes(long));
}

/** Throws a usage error if the user passed one of `flags`. */
export function rejectFlags(command: Command, flags: readonly string[], reason: string): void {
  const given = optionsNamed(command, flags).find(
    (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
  );
  if (given !== undefined) throw usage(`${given.long} ${reason}. Remove the flag.`);
}
