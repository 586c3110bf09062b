/**
 * Links a Node into a checkout's `node_modules/.bin`: the system's, which runs this script, if it can stand in for
 * the pinned one, and otherwise a download. Where there is no download, as on Alpine, any supported Node will do.
 */
import { mkdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  describeFailedDownload,
  isNodeAsNewAsPinned,
  isNodeSupported,
  pinnedNodeFolder,
} from '../lab/cli/pinned-node.cjs';

const modules = fileURLToPath(new URL('../node_modules', import.meta.url));
const link = join(modules, '.bin/node');
const othersMayEnter = 0o001;

function isOpenToOthers(path) {
  const parent = dirname(path);
  return parent === path || ((statSync(parent).mode & othersMayEnter) !== 0 && isOpenToOthers(parent));
}

function linkTarget() {
  // Some distributions build Node without TypeScript. A Node in a private home would fail the checkout's other users.
  const isUsable =
    process.features.typescript && (isOpenToOthers(process.execPath) || !isOpenToOthers(modules));
  if (isUsable && isNodeAsNewAsPinned()) return process.execPath;
  try {
    // The link is relative, so that a copy of the checkout works too.
    return relative(dirname(link), join(pinnedNodeFolder([join(modules, '.node')]), 'node'));
  } catch (error) {
    if (isNodeSupported) {
      console.error(`raft-lab: using Node ${process.version} instead of the pinned one. ${error.message}`);
      return process.execPath;
    }
    console.error(`raft-lab: ${describeFailedDownload(error)}`);
    return process.exit(1);
  }
}

const target = linkTarget();
mkdirSync(dirname(link), { recursive: true });
rmSync(link, { force: true });
symlinkSync(target, link);
