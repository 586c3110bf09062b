/** Runs a command in place of this process, which passes on its signals and ends with its exit code. */
'use strict';
const { spawn } = require('node:child_process');
const { writeSync } = require('node:fs');
const { constants } = require('node:os');
const { isatty } = require('node:tty');

const notStartedExitCode = 127;
const parentPollIntervalMs = 500;

/**
 * With `survivesLogout`, this process ignores SIGHUP, and the command gets a session of its own. A handler in the
 * command would not do: a shell signals a job's whole process group, and Node restores the default action of SIGHUP,
 * both in itself and in every tool that it starts.
 */
function relay(command, args, { env, survivesLogout }) {
  // In a terminal, Ctrl-C already reaches a child of the same session. That child would treat a forwarded SIGINT
  // as a second Ctrl-C, and exit without a clean shutdown.
  const getsCtrlC = !survivesLogout && [0, 1, 2].some(isatty);
  process.on('SIGINT', (name) => getsCtrlC || child.kill(name));
  process.on('SIGTERM', (name) => child.kill(name));
  process.on('SIGHUP', (name) => survivesLogout || child.kill(name));
  const options = { stdio: 'inherit', env: { ...process.env, ...env }, detached: survivesLogout };
  const child = spawn(command, args, options);
  // The child has this variable too, and so stops when this process has exited.
  if (process.env.RAFT_LAB_STOP_WITH_PARENT === '1') exitWithParent();
  child.on('error', ({ code }) => {
    const message = `cannot start ${command} (${code}). Check that it is installed and on the PATH.`;
    writeSync(process.stderr.fd, `raft-lab: ${message}\n`);
    process.exit(notStartedExitCode);
  });
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? 128 + constants.signals[signal];
  });
}

function exitWithParent() {
  const parent = process.ppid;
  setInterval(() => {
    if (process.ppid !== parent) process.exit(128 + constants.signals.SIGHUP);
  }, parentPollIntervalMs).unref();
}

module.exports = { relay };
