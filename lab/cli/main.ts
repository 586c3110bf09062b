#!/usr/bin/env node
/**
 * The entry point of the command line. Each command has its own file; docs/results.md defines the exit codes.
 */
import { Command, CommanderError } from 'commander';
import { firstCause, LabError } from '../support/lab-error.ts';
import { labVersion } from '../support/lab-version.ts';
import { labCommand, commandLineWith } from '../support/lab-command.ts';
import { commands } from './commands.ts';
import { examplesOf, readableOptions } from './help.ts';
import { logLine } from './log-line.ts';

const usageExitCode = 64;
const labExitCode = 4;
const exitGraceMs = 2_000;

const exitCodes = `
Exit codes: 0 pass, 1 violation, 2 did not recover, 3 inconclusive,
4 the lab or its environment failed, 64 usage error.

Start in the folder of your Raft with: ${labCommand} verify`;

/** Builds the program. Only the command that `argv` names gets its options and its action. */
async function buildProgram(argv: readonly string[], finish: (exitCode: number) => void): Promise<Command> {
  const program = new Command('raft-lab')
    .description('Tests Raft implementations the way Jepsen tests databases.')
    .version(labVersion(), '--version', 'print the version of the lab')
    .configureHelp(readableOptions)
    .commandsGroup(commands.at(-1)?.group ?? '')
    .helpCommand('help [command]', 'show the options and examples of a command')
    .exitOverride()
    .showHelpAfterError(`(see ${labCommand} --help)`)
    .addHelpText('after', exitCodes);
  const called = argv.find((word) => commands.some(({ name }) => name === word));
  for (const { name, usage = '[options]', group, summary, description, hidden = false, load } of commands) {
    const command = program.command(name, { hidden }).usage(usage).description(description);
    command.helpGroup(group).summary(summary);
    command.addHelpText('after', examplesOf(name)).showHelpAfterError(`(see ${labCommand} ${name} --help)`);
    if (name === called) (await load())(command, finish);
  }
  return program;
}

async function main(argv: readonly string[]): Promise<number> {
  let exitCode = 0;
  try {
    const program = await buildProgram(argv, (code) => (exitCode = code));
    await program.parseAsync([...argv], { from: 'user' });
    return exitCode;
  } catch (thrown) {
    const error = firstCause(thrown);
    // Commander has already printed the message. It also throws for --help and --version, with exit code 0.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : usageExitCode;
    if (error instanceof LabError) {
      logLine(`raft-lab: ${error.message}`);
      if (Object.keys(error.fixedBy).length > 0) logLine(`\n  ${commandLineWith(error.fixedBy)}\n`);
      return error.code === 'usage' ? usageExitCode : labExitCode;
    }
    logLine(
      `raft-lab: internal error; please report this.\n${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
    );
    return labExitCode;
  }
}

// Ignore EPIPE, which occurs if a reader such as `head` closes the pipe early. The run then continues, and
// still writes its files and sets its exit code.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error;
  });

process.exitCode = await main(process.argv.slice(2));
// Force the exit after a grace period. Otherwise a pending request to a busy container engine could keep this
// process alive for minutes. If that request later creates a container, the watchdog process removes the
// container.
setTimeout(() => process.exit(), exitGraceMs).unref();
