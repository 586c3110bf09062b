/** Starts the processes of the installed package on a Node.js that the lab supports. */
'use strict';
const { spawn } = require('node:child_process');
const { writeSync } = require('node:fs');
const { constants, homedir } = require('node:os');
const { delimiter, join } = require('node:path');
const { describeFailedDownload, isNodeSupported, pinnedNodeFolder } = require('./pinned-node.cjs');

const labExitCode = 4;
const notStartedExitCode = 127;

/** Runs a command with a supported `node` first on its PATH, and ends this process with the command's exit code. */
function runWithSupportedNode(command, args, env = {}) {
  const path = isNodeSupported ? process.env.PATH : `${nodeFolder()}${delimiter}${process.env.PATH}`;
  const child = spawn(command, args, { stdio: 'inherit', env: { ...process.env, ...env, PATH: path } });
  // In a terminal, SIGINT is not forwarded, because Ctrl-C already reaches both processes. The child would
  // treat the forwarded signal as a second Ctrl-C, and exit without a clean shutdown.
  const isTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY;
  process.on('SIGINT', () => isTerminal || child.kill('SIGINT'));
  for (const name of ['SIGTERM', 'SIGHUP']) process.on(name, () => child.kill(name));
  child.on('error', ({ code }) =>
    fail(
      `cannot start ${command} (${code}). Check that it is installed and on the PATH.`,
      notStartedExitCode,
    ),
  );
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? 128 + constants.signals[signal];
  });
}

function nodeFolder() {
  // The user's cache serves installations that the user cannot write to, such as a global one.
  const userCache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'raft-lab');
  try {
    return pinnedNodeFolder([join(__dirname, '../../.cache'), userCache]);
  } catch (error) {
    return fail(describeFailedDownload(error), labExitCode);
  }
}

function fail(message, exitCode) {
  writeSync(process.stderr.fd, `raft-lab: ${message}\n`);
  process.exit(exitCode);
}

module.exports = { runWithSupportedNode };
