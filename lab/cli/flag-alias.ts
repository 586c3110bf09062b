import { Option, type Command } from 'commander';

/**
 * Keeps a renamed flag working under its old name, which the help does not show. Both names set the same option value.
 * @param flag the current name, such as `--adapter`; `command` must already have it
 */
export function addFlagAlias(command: Command, flag: string, oldFlag: string): Command {
  const option = command.options.find(({ long }) => long === flag);
  if (option === undefined) throw new TypeError(`${command.name()} has no flag ${flag}`);
  const alias = new Option(option.flags.replace(flag, oldFlag)).hideHelp();
  alias.attributeName = () => option.attributeName();
  if (option.parseArg !== undefined) alias.parseArg = option.parseArg.bind(option);
  return command.addOption(alias);
}
