/**
 * Container images that are built from the lab's source checkout, such as the image of the reference node.
 */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type Docker from 'dockerode';
import { tolerate } from '../engine.ts';
import { prepareBaseImage, requireWorkspace } from './base-image.ts';
import { buildImage } from './build-image.ts';
import { hasImage, type ShowLine } from './pull-image.ts';
import { referenceNodeDirectory, nodePrograms } from '../../reference-node.ts';

const imagesKept = 4;

/**
 * Builds the reference node's image if necessary, and returns its name. The image also contains the mutants,
 * in `/app/node`, so running a mutant needs only a different command. Rejects with `LabError('image')`.
 */
export async function prepareNodeImage(engine: Docker, progress: ShowLine): Promise<string> {
  const { workspace, folder } = await referenceCheckout();
  const files = nodePrograms.map((name) => join(folder, `${name}.cjs`));
  const dockerfile = 'docker/node.Dockerfile';
  const image = { repository: 'raft-lab/node', workspace, dockerfile, files };
  return prepareCheckoutImage(engine, image, progress);
}

/**
 * Returns the checkout, and the folder of the reference node's programs in it. Rejects with `LabError('image')`
 * if the lab runs from an installed package.
 */
export async function referenceCheckout(): Promise<{ readonly workspace: string; readonly folder: string }> {
  const programs = await referenceNodeDirectory();
  // Search for the checkout upwards from the reference node's folder, not from this file, because the lab's
  // modules may be symlinked from another checkout.
  const workspace = requireWorkspace(
    "The reference node's image can be built only in a checkout of Raft Lab. Specify your own node with --image.",
    programs,
  );
  return { workspace, folder: relative(workspace, programs) };
}

/**
 * An image that adds files of this source checkout to the Node.js base image. The tag is a hash of those
 * files and of the base's ID, so the image is rebuilt exactly when one of them changes.
 */
interface CheckoutImage {
  /** The image's name without a tag, such as `raft-lab/node`. */
  readonly repository: string;
  readonly workspace: string;
  readonly dockerfile: string;
  readonly files: readonly string[];
}

/** Builds the image if necessary, and returns its name. Rejects with `LabError('image')`. */
export async function prepareCheckoutImage(
  engine: Docker,
  { repository, workspace, dockerfile, files }: CheckoutImage,
  progress?: ShowLine,
): Promise<string> {
  const base = await prepareBaseImage(engine, workspace, progress);
  const hash = createHash('sha256').update((await engine.getImage(base).inspect()).Id);
  for (const file of [dockerfile, ...files]) hash.update(await readFile(join(workspace, file)));
  const tag = `${repository}:${hash.digest('hex').slice(0, 12)}`;
  if (await hasImage(engine, tag)) return tag;
  progress?.(`building ${tag} on ${base}`);
  await buildImage(engine, { tag, context: workspace, dockerfile, files, buildArguments: { BASE: base } });
  await engine.getImage(tag).tag({ repo: repository, tag: 'latest' });
  await removeOldImages(engine, repository);
  return tag;
}

/**
 * Removes old images, which would pile up because every source change creates a new one. The newest few are
 * kept, because a concurrent run may still need them.
 */
async function removeOldImages(engine: Docker, repository: string): Promise<void> {
  const images = await engine.listImages({ filters: { reference: [repository] } });
  const old = images.toSorted((one, other) => other.Created - one.Created).slice(imagesKept);
  for (const { Id } of old) {
    // The container engine refuses (409) to remove an image that a container still uses.
    await tolerate(engine.getImage(Id).remove(), 404, 409);
  }
}
