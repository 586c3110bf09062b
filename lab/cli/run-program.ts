import { CommanderError } from 'commander';
import { explainShortage } from '../os/limits/shortage-watch.ts';
import { firstCause, LabError } from '../support/lab-error.ts';
import { commandLineWith } from '../support/lab-command.ts';
import { holdFailures } from './last-screen.ts';
import { eraseProgress, logLine } from './log-line.ts';
import { removeOldPassesFor, removePartialPass } from './old-passes.ts';
import { buildProgram } from './program.ts';
import { redact } from '../support/secrets.ts';

const usageExitCode = 64;
const labExitCode = 4;

/** Runs a command, prints its error if it has one, and returns the exit code. */
export async function runProgram(argv: readonly string[]): Promise<number> {
  const folders = await removeOldPassesFor(argv);
  let exitCode: number | undefined;
  try {
    return (exitCode = await runCommand(argv));
  } finally {
    if (exitCode !== 0) await removePartialPass(folders);
  }
}

async function runCommand(argv: readonly string[]): Promise<number> {
  let exitCode = 0;
  try {
    using _ = holdFailures();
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
    const shortage = explainShortage(error);
    if (shortage !== undefined) {
      logLine(`raft-lab: ${shortage.message}`);
      return labExitCode;
    }
    // `exit-on-crash.cjs` reports an internal error.
    eraseProgress();
    if (error instanceof Error && error.stack !== undefined) error.stack = redact(error.stack);
    throw error;
  }
}
