#!/usr/bin/env node
/**
 * Starts the installed lab with the current Node.js if that is new enough, and otherwise with the Node.js
 * binary that was installed along with the lab.
 */
'use strict';
const { spawn } = require('node:child_process');
const { enableCompileCache } = require('node:module');
const { constants } = require('node:os');
const { dirname, join } = require('node:path');
const { pathToFileURL } = require('node:url');

const oldestNode = 24;
const labExitCode = 4;

if (Number.parseInt(process.versions.node, 10) >= oldestNode) {
  enableCompileCache();
  void import(pathToFileURL(join(__dirname, 'main.js')).href);
} else {
  const node = installedNode();
  if (node === undefined) {
    process.stderr.write(
      `raft-lab: Node ${oldestNode} or newer is required, but this is ${process.version}, and the bundled Node is missing. Reinstall raft-lab without --omit=optional, or use a newer Node.\n`,
    );
    process.exitCode = labExitCode;
  } else runOn(node);
}

/**
 * Returns the path of the bundled Node. npm installs it from an optional dependency that matches the
 * platform.
 */
function installedNode() {
  const platform = process.platform === 'win32' ? 'win' : process.platform;
  for (const prefix of ['node', 'node-bin']) {
    try {
      const manifest = require.resolve(`${prefix}-${platform}-${process.arch}/package.json`);
      return join(dirname(manifest), require(manifest).bin.node);
    } catch {
      // Not installed under this prefix; try the next one.
    }
  }
  return undefined;
}

function runOn(node) {
  const child = spawn(node, [__filename, ...process.argv.slice(2)], {
    stdio: 'inherit',
    env: { ...process.env, RAFT_LAB_STOP_WITH_PARENT: '1' },
  });
  // In a terminal, SIGINT is not forwarded, because Ctrl-C already reaches both processes. The child would
  // treat the forwarded signal as a second Ctrl-C, and exit without a clean shutdown.
  const isTerminal = process.stdin.isTTY || process.stdout.isTTY || process.stderr.isTTY;
  process.on('SIGINT', () => isTerminal || child.kill('SIGINT'));
  for (const name of ['SIGTERM', 'SIGHUP']) process.on(name, () => child.kill(name));
  child.on('exit', (code, signal) => {
    process.exitCode = code ?? 128 + constants.signals[signal];
  });
}
