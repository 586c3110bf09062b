/**
 * Links the pinned Node into a checkout's `node_modules/.bin`. Where the pinned one is unavailable, as on Alpine,
 * the system's Node takes its place if it is new enough.
 */
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeFailedDownload, isNodeSupported, pinnedNodeFolder } from '../lab/cli/pinned-node.cjs';

const modules = fileURLToPath(new URL('../node_modules', import.meta.url));
const link = join(modules, '.bin/node');

function linkTarget() {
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
