/** Images that are built from the files of a checkout, such as the reference node's. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type Docker from 'dockerode';
import { tolerate } from '../engine.ts';
import { prepareBaseImage, requireWorkspace } from './base-image.ts';
import { buildImage } from './build-image.ts';
import { hasImage, type ShowLine } from './pull-image.ts';
import { referenceNodeDirectory } from '../../reference-node.ts';

const imagesKept = 4;

/**
 * The name of the reference node's image, which the engine holds when this resolves. The node's programs are
 * in `/app/node`, so that a mutant can be run with another command. Rejects with `LabError('image')`.
 */
export async function prepareNodeImage(engine: Docker, progress: ShowLine): Promise<string> {
  const programs = await referenceNodeDirectory();
  // The node's own checkout: the lab's modules may lie in another one, and be linked here.
  const workspace = requireWorkspace(
    "The reference node's image is built from a checkout of Raft Lab, and this is none. Name a node of your own with --image.",
    programs,
  );
  const folder = relative(workspace, programs);
  const files = ['main.cjs', 'mutants/run.cjs'].map((name) => join(folder, name));
  const dockerfile = 'docker/node.Dockerfile';
  const image = { repository: 'raft-lab/node', workspace, dockerfile, files };
  return prepareCheckoutImage(engine, image, progress);
}

/** An image of files of this checkout, on the base for Node. It is named after its content, and so built once. */
interface CheckoutImage {
  /** Such as `raft-lab/node`. */
  readonly repository: string;
  readonly workspace: string;
  readonly dockerfile: string;
  readonly files: readonly string[];
}

/** The name of the image, which the engine holds when this resolves. Rejects with `LabError('image')`. */
export async function prepareCheckoutImage(
  engine: Docker,
  { repository, workspace, dockerfile, files }: CheckoutImage,
  progress?: ShowLine,
): Promise<string> {
  const hash = createHash('sha256');
  for (const file of [dockerfile, ...files]) hash.update(await readFile(join(workspace, file)));
  const tag = `${repository}:${hash.digest('hex').slice(0, 12)}`;
  if (await hasImage(engine, tag)) return tag;
  const base = await prepareBaseImage(engine, workspace, progress);
  progress?.(`building ${tag} on ${base}`);
  await buildImage(engine, { tag, context: workspace, dockerfile, files, buildArguments: { BASE: base } });
  await engine.getImage(tag).tag({ repo: repository, tag: 'latest' });
  await removeOldImages(engine, repository);
  return tag;
}

/** Every change of the files leaves an image behind. A concurrent run may need one of the last few. */
async function removeOldImages(engine: Docker, repository: string): Promise<void> {
  const images = await engine.listImages({ filters: { reference: [repository] } });
  const old = images.toSorted((one, other) => other.Created - one.Created).slice(imagesKept);
  for (const { Id } of old) {
    // The engine keeps those that a container still uses.
    await tolerate(engine.getImage(Id).remove(), 404, 409);
  }
}
