/**
 * Provides a Node.js that the installed lab supports. If the system's is too old, the pinned version is
 * downloaded on first use. It is not a dependency of the package, because npm would link it into
 * `node_modules/.bin`, where it would replace the Node.js of all the user's scripts.
 */
'use strict';
const { execFileSync, spawn, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const { constants, homedir } = require('node:os');
const { delimiter, dirname, join } = require('node:path');
const { optionalDependencies: pinnedNodes } = require('../../tools/runtime/package.json');

const oldestNode = 24;
const labExitCode = 4;
const notStartedExitCode = 127;

const isNodeSupported = Number.parseInt(process.versions.node, 10) >= oldestNode;

/** Runs a command with a supported `node` first on its PATH, and ends this process with the command's exit code. */
function runWithSupportedNode(command, args, env = {}) {
  const path = isNodeSupported ? process.env.PATH : `${pinnedNodeFolder()}${delimiter}${process.env.PATH}`;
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

/** Returns the folder that contains the pinned `node`, and downloads it if necessary. */
function pinnedNodeFolder() {
  const problem = `Node ${oldestNode} or newer is required, but this is ${process.version}`;
  try {
    const name = Object.keys(pinnedNodes).find((each) =>
      each.endsWith(`-${process.platform}-${process.arch}`),
    );
    if (name === undefined) throw new Error(`There is none for ${process.platform} on ${process.arch}.`);
    const release = `${name}@${pinnedNodes[name]}`;
    // The user's cache serves installations that the user cannot write to, such as a global one.
    const userCache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'raft-lab');
    const folders = [join(__dirname, '../../.cache'), userCache].map((cache) => join(cache, release));
    const downloaded = folders.find((folder) => fs.existsSync(join(folder, 'node')));
    if (downloaded !== undefined) return downloaded;
    const folder = folders.find(canCreate);
    if (folder === undefined) throw new Error(`Neither ${folders.join(' nor ')} is writable.`);
    process.stderr.write(`raft-lab: ${problem}. Downloading ${release} with npm into ${folder}\n`);
    download(release, join(folder, 'node'));
    return folder;
  } catch (error) {
    return fail(
      `${problem}, and the lab could not download one.\n${error.message.trim()}\nInstall Node ${oldestNode} or newer (https://nodejs.org; on Alpine: apk add nodejs).`,
      labExitCode,
    );
  }
}

function canCreate(folder) {
  try {
    fs.mkdirSync(folder, { recursive: true });
    fs.accessSync(folder, fs.constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** The program is renamed into place last, so an interrupted or concurrent download leaves no partial file there. */
function download(release, target) {
  const temporary = fs.mkdtempSync(join(dirname(target), 'download-'));
  try {
    // npm runs in the user's working directory, so that it uses the project's registry settings.
    const pack = ['pack', release, '--pack-destination', temporary, '--prefer-offline', '--loglevel=error'];
    execFileSync('npm', pack, { stdio: 'pipe' });
    const [tarball] = fs.readdirSync(temporary);
    execFileSync('tar', ['-xzf', tarball, 'package/bin/node'], { cwd: temporary, stdio: 'pipe' });
    const node = join(temporary, 'package/bin/node');
    if (spawnSync(node, ['--version']).status !== 0)
      throw new Error(`${release} does not run on this system.`);
    fs.renameSync(node, target);
  } finally {
    fs.rmSync(temporary, { recursive: true, force: true });
  }
}

function fail(message, exitCode) {
  fs.writeSync(process.stderr.fd, `raft-lab: ${message}\n`);
  process.exit(exitCode);
}

module.exports = { isNodeSupported, runWithSupportedNode };
