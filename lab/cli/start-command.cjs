#!/usr/bin/env node
/** The command `raft-lab-exec` of the installed package. It runs a test runner on a Node.js that the lab supports. */
'use strict';
require('./exit-on-crash.cjs');
const { runWithSupportedNode } = require('./start-node.cjs');

const usageExitCode = 64;
const usage = `Usage: raft-lab-exec COMMAND [ARGUMENTS...]

Runs a command, such as "jest" or "npm test", with a Node that raft-lab supports.
If this Node is too old, the first call downloads one with npm.
`;

const [command, ...args] = process.argv.slice(2);
if (command === '--help' || command === '-h') process.stdout.write(usage);
else if (!command || command.startsWith('-')) {
  process.stderr.write(usage);
  process.exitCode = usageExitCode;
} else runWithSupportedNode(command, args);
