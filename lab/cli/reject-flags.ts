import type { Command, Option } from 'commander';
import { usage } from '../support/lab-error.ts';

export function optionsNamed({ options }: Command, flags: readonly string[]): Option[] {
  return options.filter(({ long = '' }) => flags.includes(long));
}

/** Returns those of `flags` that the user passed. */
export function givenOptions(command: Command, flags: readonly string[]): Option[] {
  return optionsNamed(command, flags).filter(
    (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
  );
}

/** Throws a usage error if the user passed one of `flags`. */
export function rejectFlags(command: Command, flags: readonly string[], reason: string): void {
  const [given] = givenOptions(command, flags);
  if (given !== undefined) throw usage(`${given.long} ${reason}. Remove the flag.`);
}
