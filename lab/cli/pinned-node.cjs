/**
 * Downloads the Node.js version in pinned-node.json, for a checkout and for the installed package. It is not an
 * npm dependency for two reasons. npm would link it into the user's `node_modules/.bin`, where it would replace
 * the Node.js of all the user's scripts. And npm takes much longer than tar to unpack it.
 */
'use strict';
const { execFileSync, spawnSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const fs = require('node:fs');
const { join } = require('node:path');
const pinnedNodes = require('./pinned-node.json');

const oldestNode = 26;
const isNodeSupported = Number.parseInt(process.versions.node, 10) >= oldestNode;
const platform = `${process.platform}-${process.arch}`;
const pinned = pinnedNodes[platform];

/** Whether the running Node.js is the pinned release, or a later one with the same major version. */
function isNodeAsNewAsPinned() {
  if (pinned === undefined) return false;
  const [running, wanted] = [process.versions.node, pinned.release.split('@')[1]];
  const isSameMajor = running.split('.')[0] === wanted.split('.')[0];
  return isSameMajor && running.localeCompare(wanted, 'en', { numeric: true }) >= 0;
}

/**
 * Returns the folder that contains the pinned `node`. If none of the `caches` has it, it is downloaded into the
 * first one that is writable.
 */
function pinnedNodeFolder(caches) {
  if (pinned === undefined) throw new Error(`There is none for ${platform}.`);
  const folders = caches.map((cache) => join(cache, pinned.release));
  const downloaded = folders.find((folder) => fs.existsSync(join(folder, 'node')));
  if (downloaded !== undefined) {
    requireRunnable(join(downloaded, 'node'));
    return downloaded;
  }
  const folder = folders.find(canCreate);
  if (folder === undefined) throw new Error(`It cannot write to ${folders.join(' or ')}.`);
  process.stderr.write(`raft-lab: downloading ${pinned.release} with npm into ${folder}\n`);
  download(pinned, folder);
  return folder;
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
function download({ release, integrity }, folder) {
  const temporary = fs.mkdtempSync(join(folder, 'download-'));
  try {
    // npm runs in the user's working directory, so that it uses the project's registry settings.
    const pack = ['pack', release, '--pack-destination', temporary, '--prefer-offline', '--loglevel=error'];
    execFileSync('npm', pack, { stdio: 'pipe' });
    const tarball = join(temporary, fs.readdirSync(temporary)[0]);
    const actual = `sha512-${createHash('sha512').update(fs.readFileSync(tarball)).digest('base64')}`;
    if (actual !== integrity)
      throw new Error(`The checksum of ${release} is ${actual}, expected ${integrity}.`);
    execFileSync('tar', ['-xzf', tarball, '--no-same-owner', 'package/bin/node'], {
      cwd: temporary,
      stdio: 'pipe',
    });
    const node = join(temporary, 'package/bin/node');
    requireRunnable(node);
    fs.renameSync(node, join(folder, 'node'));
  } finally {
    fs.rmSync(temporary, { recursive: true, force: true });
  }
}

function requireRunnable(node) {
  const { status, signal, stderr, error } = spawnSync(node, ['--version'], { encoding: 'utf8' });
  if (status === 0) return;
  const cause = error?.message ?? (stderr.trim() || `it exited with ${signal ?? `code ${status}`}`);
  throw new Error(`${pinned.release} does not run on this system: ${cause}`);
}

/** Returns the message for an error of `pinnedNodeFolder` when the running Node.js is too old. */
function describeFailedDownload({ message }) {
  return [
    `Node ${oldestNode} or newer is required, but this is ${process.version}, and the lab could not get one.`,
    message.trim(),
    message.includes('libatomic')
      ? `Node ${oldestNode} needs that library. Install the package libatomic1 (Debian, Ubuntu) or libatomic (Fedora, RHEL).`
      : `Install Node ${oldestNode} or newer (https://nodejs.org; on Alpine: apk add nodejs).`,
  ].join('\n');
}

module.exports = { describeFailedDownload, isNodeAsNewAsPinned, isNodeSupported, pinnedNodeFolder };
