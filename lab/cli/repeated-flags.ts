/** Commander keeps only the last value of a repeated flag, so a result would omit something that was asked for. */
import type { Command, Option } from 'commander';
import { usage } from '../support/lab-error.ts';

/** The flags with these placeholders take a comma-separated list. */
const takesList = /<(?:ids|kinds|names|parts|steps)>/;

const collectsItself = ({ variadic, long }: Option): boolean => variadic || long === '--env';

/** Joins the values of a repeated flag that takes a list. Any other flag may only repeat its value. */
export function keepRepeatedFlags(command: Command): void {
  for (const option of command.options.filter((each) => !collectsItself(each))) {
    const parse = option.parseArg?.bind(option) ?? ((text: string): unknown => text);
    let given: string | undefined;
    if (option.required || option.optional)
      option.argParser((text, previous: unknown) => {
        given = given === undefined || given === text ? text : joined(option, given, text);
        return parse(given, previous);
      });
  }
  for (const subcommand of command.commands) keepRepeatedFlags(subcommand);
}

function joined({ flags, long }: Option, before: string, text: string): string {
  if (takesList.test(flags)) return [...new Set([...before.split(','), ...text.split(',')])].join(',');
  throw usage(`${long} takes one value, but got "${before}" and "${text}". Remove one of them.`);
}
