/**
 * Node exits with code 1 after an uncaught exception or an unhandled rejection, and that code means a safety
 * violation here. Each entry point loads this file before anything that can fail. The watchdog removes the cluster.
 */
'use strict';
const { writeSync } = require('node:fs');

const labExitCode = 4;

process.on('uncaughtException', (error) => {
  try {
    writeSync(process.stderr.fd, `raft-lab: internal error; please report this.\n${error?.stack ?? error}\n`);
  } finally {
    process.exit(labExitCode);
  }
});
