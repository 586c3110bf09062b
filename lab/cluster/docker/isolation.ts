/** Finds engines that accept the lab's limits and do not enforce them. */
import type Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';
import type { ShowLine } from './images/pull-image.ts';
import { VolumeSizes } from './volume-sizes.ts';

/**
 * Warns if an engine does not isolate nodes, or does not limit them.
 * @param isStrangers whether the user did not write the node. Then this rejects with `LabError('engine')`
 * instead.
 */
export async function requireIsolation(engine: Docker, isStrangers: boolean, say: ShowLine): Promise<void> {
  const gap = (await whyNotAlone(engine)) ?? (isStrangers ? await whyNotLimited(engine) : undefined);
  if (gap === undefined) return;
  if (isStrangers)
    throw new LabError('engine', `${gap} Grade with Docker, since submissions are strangers' code.`);
  say(`${gap} Run only nodes that you trust.`);
}

/**
 * Podman only warns that it ignores the options `inhibit_ipv4` and `enable_ip_masquerade` of a network
 * (`CreateNetwork` in its pkg/api/handlers/compat/networks.go), so this machine keeps an address there.
 */
async function whyNotAlone(engine: Docker): Promise<string | undefined> {
  const { Components: components } = await engine.version();
  return components.some(({ Name }) => Name === 'Podman Engine')
    ? 'The container engine is Podman, which does not isolate nodes: they can reach the services of this machine.'
    : undefined;
}

async function whyNotLimited(engine: Docker): Promise<string | undefined> {
  return (await new VolumeSizes(engine).areTold())
    ? undefined
    : 'The container engine does not tell the sizes of volumes, so nothing limits what a node writes to its disk.';
}
