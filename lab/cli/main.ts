#!/usr/bin/env node
/**
 * The entry point of the command line. Each command has its own file; docs/reference/results.md defines the exit codes.
 */
import './exit-on-crash.cjs';
import { registerHooks } from 'node:module';
import { resolveOwnModules } from './resolve-own-modules.ts';

/** Lets pending output drain before an open handle is ignored. */
const exitGraceMs = 2_000;

// EPIPE occurs if a reader such as `head` closes the pipe early, and EIO if the terminal has closed. The command
// must still write its files and set its exit code.
for (const stream of [process.stdout, process.stderr])
  stream.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  });

if (import.meta.url.endsWith('.ts')) registerHooks({ resolve: resolveOwnModules });

// A static import that fails would end the process before `exit-on-crash.cjs` has run.
const { runProgram } = await import('./run-program.ts');
process.exitCode = await runProgram(process.argv.slice(2));
// Force the exit after a grace period. Otherwise a pending request to a busy container engine could keep this
// process alive for minutes. If that request later creates a container, the watchdog process removes the
// container.
setTimeout(() => process.exit(), exitGraceMs).unref();
