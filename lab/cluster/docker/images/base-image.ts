/**
 * The base of images that run on Node: pulled from a registry, or made of the host's own files without one.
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
import { hasImage, pullImage, type ShowLine } from './pull-image.ts';

const run = promisify(execFile);
const rootBytesMax = 2 ** 30;
const pulledBase = 'node:24-bookworm-slim';
/** A checkout is not nested deeper than this. */
const levelsMax = 8;

/**
 * The checkout that holds `docker/`. An installed lab has none.
 * @param whyNeeded the message of the `LabError('image')` that is thrown then
 */
export function requireWorkspace(whyNeeded: string, from: string = import.meta.dirname): string {
  let directory = from;
  for (let level = 0; level < levelsMax; level++) {
    if (existsSync(join(directory, 'docker', 'node.Dockerfile'))) return directory;
    directory = dirname(directory);
  }
  throw new LabError('image', whyNeeded);
}

/** The name of a base image that the engine holds when this resolves. Rejects with `LabError('image')`. */
export async function prepareBaseImage(
  engine: Docker,
  workspace: string,
  progress?: ShowLine,
): Promise<string> {
  if (await hasImage(engine, pulledBase)) return pulledBase;
  const script = join(workspace, 'docker', 'offline', 'base-root.sh');
  // The tag changes with the contents of the image: this Node, and the script.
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
        `${pulledBase} cannot be pulled (${messageOf(error)}), and a base image can be made offline on Linux only. Make a registry reachable, or use --cluster process.`,
      );
    progress?.(
      `${pulledBase} cannot be pulled; making a base image of this machine's Node ${process.version}`,
    );
    await importRoot(engine, offlineBase, script, process.execPath);
    return offlineBase;
  }
}

/** Makes an image of the root file system that a program writes to its standard output, as a tar. */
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
    throw new LabError('image', `${image} could not be made: ${messageOf(error)}`, { cause: error });
  }
}
