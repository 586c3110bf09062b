/** The images that the lab itself needs: a proxy for the links, Testcontainers' reaper, and the reference node. */
import { join, relative } from 'node:path';
import type Docker from 'dockerode';
import { messageOf } from '../../../lab-error.ts';
import { bundle } from '../../bundle.ts';
import { reaperImage } from '../labels.ts';
import { prepareCheckoutImage } from './checkout-image.ts';
import { hasImage, pullImage, type Progress } from './pull-image.ts';
import { requireWorkspace } from './workspace.ts';
import { referenceNodeDirectory } from '../../reference-node.ts';

const toxiproxyImage = 'ghcr.io/shopify/toxiproxy:2.12.0';
const ownProxy = 'raft-lab/links';

/**
 * The name of the proxy's image, which the engine holds when this resolves: Toxiproxy, or the lab's own if no registry was in
 * reach. Rejects with `LabError('image')`.
 */
export async function prepareLabImages(
  engine: Docker,
  progress: Progress = () => undefined,
): Promise<string> {
  if (await hasImage(engine, toxiproxyImage)) return toxiproxyImage;
  // The registry was out of reach before: another try would cost every run its silence.
  if (await hasImage(engine, ownProxy)) return prepareOwnProxy(engine, progress);
  try {
    progress(`pulling ${toxiproxyImage}`);
    const reaper = pullImage(engine, reaperImage).catch(() => undefined);
    await pullImage(engine, toxiproxyImage);
    await reaper;
    return toxiproxyImage;
  } catch (error) {
    progress(`${toxiproxyImage} cannot be pulled (${messageOf(error)}); the lab's own proxy takes its place`);
    return prepareOwnProxy(engine, progress);
  }
}

async function prepareOwnProxy(engine: Docker, progress: Progress): Promise<string> {
  const workspace = requireWorkspace(
    `${toxiproxyImage} cannot be pulled, and the image of the lab's own proxy is built from a checkout of Raft Lab. Make a registry reachable, or use --cluster process.`,
  );
  const folder = '.cache/links-proxy';
  const sources = join(workspace, 'lab');
  await bundle({ main: join(sources, 'links/built-in/main.ts') }, sources, join(workspace, folder));
  const dockerfile = 'docker/offline/links.Dockerfile';
  const image = { repository: ownProxy, workspace, dockerfile, files: [`${folder}/main.cjs`] };
  return prepareCheckoutImage(engine, image, progress);
}

/**
 * The name of the reference node's image, which the engine holds when this resolves. The node's programs are
 * in `/app/node`, so that a mutant can be run with another command. Rejects with `LabError('image')`.
 */
export async function prepareNodeImage(engine: Docker, progress: Progress): Promise<string> {
  const programs = await referenceNodeDirectory();
  // The node's own checkout: the lab's modules may lie in another one, and be linked here.
  const workspace = requireWorkspace(
    "The reference node's image is built from a checkout of Raft Lab, and this is none. Name a node of your own with --image.",
    programs,
  );
  const folder = relative(workspace, programs);
  const files = ['main.cjs', 'mutants/run.cjs'].map((name) => join(folder, name));
  const dockerfile = 'docker/node.Dockerfile';
  return prepareCheckoutImage(
    engine,
    { repository: 'raft-lab/node', workspace, dockerfile, files },
    progress,
  );
}
