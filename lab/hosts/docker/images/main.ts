/**
 * Prepares all images for a container run, so that later runs need neither a registry nor Go:
 * `node --conditions=raft-lab:source lab/hosts/docker/images/main.ts`
 */
import { LabError } from '../../../support/lab-error.ts';
import { requireEngine } from '../engine.ts';
import { prepareReferenceImages } from './reference-images.ts';

const labFailed = 4;

try {
  const engine = await requireEngine();
  const progress = (line: string): void => console.error(line);
  const { proxy, node } = await prepareReferenceImages(engine, progress);
  console.log(`${proxy}\n${node}`);
} catch (error) {
  if (!(error instanceof LabError)) throw error;
  console.error(error.message);
  process.exitCode = labFailed;
}
