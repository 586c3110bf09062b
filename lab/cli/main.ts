#!/usr/bin/env node
/**
 * The entry point of the command line. Each command has its own file; docs/reference/results.md defines the exit codes.
 */
import { CommanderError } from 'commander';
import { firstCause, LabError } from '../support/lab-error.ts';
import { commandLineWith } from '../support/lab-command.ts';
import { logLine } from './log-line.ts';
import { buildProgram } from './program.ts';

const usageExitCode = 64;
const labExitCode = 4;
const exitGraceMs = 2_000;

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
