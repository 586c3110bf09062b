import type Docker from 'dockerode';
import { prepareNodeImage, referenceCheckout } from './lab-images.ts';
import { prepareProxyImage } from './proxy-image.ts';
import type { ShowLine } from './pull-image.ts';

/** Prepares the images of the reference node and the proxy in parallel. Rejects with `LabError('image')`. */
export async function prepareReferenceImages(
  engine: Docker,
  progress: ShowLine,
): Promise<{ readonly node: string; readonly proxy: string }> {
  // An installed package cannot build the node's image. It should fail before it starts to pull the proxy's.
  await referenceCheckout();
  const [node, proxy] = await Promise.all([
    prepareNodeImage(engine, progress),
    prepareProxyImage(engine, progress),
  ]);
  return { node, proxy: proxy.image };
}
