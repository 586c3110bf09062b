/**
 * The base image for containers that run Node.js. It is pulled, or built from this machine's files if no
 * registry is reachable.
 */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { followImage } from './image-stream.ts';
import pinnedImages from './pinned-images.json' with { type: 'json' };
import { hasImage, pullImage, requireImage, type ShowLine } from './pull-image.ts';

const run = promisify(execFile);
const rootBytesMax = 2 ** 30;
const pulledBase = pinnedImages.node;
/** How many parent directories to search for the root of the checkout. */
const levelsMax = 8;

/**
 * Returns the root of the lab's source checkout, which contains `docker/`. Throws a `LabError('image')` if
 * the lab runs from an installed package instead.
 * @param whyNeeded the message of that error
 */
export function requireWorkspace(whyNeeded: string, from: string = import.meta.dirname): string {
  const workspace = workspaceAbove(from);
  if (workspace === undefined) throw new LabError('image', whyNeeded);
  return workspace;
}

function workspaceAbove(from: string): string | undefined {
  let directory = from;
  for (let level = 0; level < levelsMax; level++) {
    if (existsSync(join(directory, 'docker', 'node.Dockerfile'))) return directory;
    directory = dirname(directory);
  }
  return undefined;
}

/** Like `prepareBaseImage`, but also in an installed package, where the image can only be pulled. */
export async function nodeImage(engine: Docker): Promise<string> {
  const workspace = workspaceAbove(import.meta.dirname);
  if (workspace !== undefined) return prepareBaseImage(engine, workspace);
  await requireImage(engine, pulledBase);
  return pulledBase;
}

/** Pulls or builds the base image if necessary, and returns its name. Rejects with `LabError('image')`. */
export async function prepareBaseImage(
  engine: Docker,
  workspace: string,
  progress?: ShowLine,
): Promise<string> {
  if (await hasImage(engine, pulledBase)) return pulledBase;
  const script = join(workspace, 'docker', 'offline', 'base-root.sh');
  // The tag depends on everything that determines the image's contents: the Node version and the script.
  const scriptHash = hash('sha256', await readFile(script)).slice(0, 12);
  const offlineBase = `raft-lab/offline-base:${process.versions.node}-${process.arch}-${scriptHash}`;
  if (await hasImage(engine, offlineBase)) return offlineBase;
  try {
    progress?.(`pulling ${pulledBase}`);
    await pullImage(engine, pulledBase);
    return pulledBase;
  } catch (error) {
    if (process.platform !== 'linux')
      throw new LabError(
        'image',
        `${pulledBase} cannot be pulled (${messageOf(error)}), and a base image can be built offline only on Linux. Connect to an image registry, or use --cluster process.`,
      );
    progress?.(`building a base image from this machine's Node ${process.version} instead (first run only)`);
    await importRoot(engine, offlineBase, script, process.execPath);
    return offlineBase;
  }
}

/**
 * Runs `program`, which must print a root file system as a tar archive, and imports that archive as `image`.
 */
export async function importRoot(
  engine: Docker,
  image: string,
  program: string,
  ...parameters: readonly string[]
): Promise<void> {
  const [repo, tag] = image.split(':');
  try {
    const { stdout } = await run(program, parameters, { encoding: 'buffer', maxBuffer: rootBytesMax });
    await followImage(engine, await engine.importImage(Readable.from([stdout]), { repo, tag }));
  } catch (error) {
    throw new LabError('image', `${image} could not be created: ${messageOf(error)}`, { cause: error });
  }
}
