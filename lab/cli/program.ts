import { Command } from 'commander';
import { labCommand } from '../support/lab-command.ts';
import { labVersion } from '../support/lab-version.ts';
import { commands } from './commands.ts';
import { examplesOf, readableOptions } from './help.ts';
import { keepRepeatedFlags } from './repeated-flags.ts';

const exitCodes = `
Exit codes: 0 pass, 1 violation, 2 no progress, 3 inconclusive,
4 the lab or its environment failed, 64 usage error.

Start in the folder of your Raft with: ${labCommand} verify
To learn Raft, open the tutorial with: ${labCommand} playground tutorial`;

/** Builds the program. Only the command that `argv` names gets its options and its action. */
export async function buildProgram(
  argv: readonly string[],
  finish: (exitCode: number) => void,
): Promise<Command> {
  const program = new Command('raft-lab')
    .description('Tests Raft implementations the way Jepsen tests databases.')
    .version(labVersion(), '--version', 'print the version of the lab')
    .configureHelp(readableOptions)
    .helpCommand('help [command]', 'show the options and examples of a command')
    .exitOverride()
    .showHelpAfterError(`(see ${labCommand} --help)`)
    .addHelpText('after', exitCodes);
  const called = argv.find((word) => commands.some(({ name }) => name === word));
  for (const { name, usage = '[options]', summary, description, load } of commands) {
    const command = program.command(name).usage(usage).description(description);
    command.summary(summary);
    command.addHelpText('after', examplesOf(name)).showHelpAfterError(`(see ${labCommand} ${name} --help)`);
    if (name === called) (await load())(command, finish);
  }
  keepRepeatedFlags(program);
  return program;
}
