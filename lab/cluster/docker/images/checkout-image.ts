/** Images of files of this checkout, on the base for Node. Each is named after its content, so that it is built once. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { tolerate } from '../engine.ts';
import { prepareBaseImage } from './base-image.ts';
import { buildImage } from './build-image.ts';
import { hasImage, type Progress } from './pull-image.ts';

const imagesKept = 4;

export interface CheckoutImage {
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
  progress: Progress = () => undefined,
): Promise<string> {
  const hash = createHash('sha256');
  for (const file of [dockerfile, ...files]) hash.update(await readFile(join(workspace, file)));
  const tag = `${repository}:${hash.digest('hex').slice(0, 12)}`;
  if (await hasImage(engine, tag)) return tag;
  const base = await prepareBaseImage(engine, workspace, progress);
  progress(`building ${tag} on ${base}`);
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
