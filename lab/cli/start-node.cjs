/** Starts the processes of the installed package on a Node.js that the lab supports. */
'use strict';
const { fstatSync, writeSync } = require('node:fs');
const { homedir } = require('node:os');
const { delimiter, join } = require('node:path');
const { isatty } = require('node:tty');
const { describeFailedDownload, isNodeSupported, pinnedNodeFolder } = require('./pinned-node.cjs');
const { relay } = require('./relay.cjs');

const labExitCode = 4;

/** Runs a command with a supported `node` first on its PATH, and ends this process with the command's exit code. */
function runWithSupportedNode(command, args, env = {}) {
  const path = isNodeSupported ? process.env.PATH : `${nodeFolder()}${delimiter}${process.env.PATH}`;
  relay(command, args, { env: { ...env, PATH: path }, survivesLogout: hasStreamsOfNohup() });
}

/**
 * Whether the standard streams are as nohup leaves them: none is a terminal, and the output goes to a file. That is
 * the only trace of nohup here, because Node, and npx before it, have already stopped ignoring SIGHUP.
 */
function hasStreamsOfNohup() {
  // The nohup of macOS leaves the input alone.
  const redirected = process.platform === 'darwin' ? [1, 2] : [0, 1, 2];
  if (process.platform === 'win32' || redirected.some(isatty)) return false;
  const output = fstatSync(1);
  return output.isFile() || output.isCharacterDevice();
}

function nodeFolder() {
  // The user's cache serves installations that the user cannot write to, such as a global one.
  const userCache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'raft-lab');
  try {
    return pinnedNodeFolder([join(__dirname, '../../.cache'), userCache]);
  } catch (error) {
    writeSync(process.stderr.fd, `raft-lab: ${describeFailedDownload(error)}\n`);
    return process.exit(labExitCode);
  }
}

module.exports = { hasStreamsOfNohup, runWithSupportedNode };
