#!/usr/bin/env node
/** Entry point of the `porcupine-ts` command. */
import { exitFailed, failure, run } from './run.ts';

// By default, Node.js exits with code 1 on an uncaught exception. But code 1 means "not linearizable" here.
process.on('uncaughtException', (error) => {
  process.stderr.write(failure(error));
  process.exit(exitFailed);
});

process.exitCode = await run(process.argv.slice(2), {
  standardInput: process.stdin,
  print: (output) => process.stdout.write(output),
  complain: (output) => process.stderr.write(output),
});
