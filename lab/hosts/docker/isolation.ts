/** Detects container engines that accept the lab's limits but do not enforce them. */
import type Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';
import type { ShowLine } from './images/pull-image.ts';
import { VolumeSizes } from './volume-sizes.ts';

/**
 * Warns if the container engine does not isolate nodes.
 * @param isUntrusted whether the node is untrusted code. If true, this function throws `LabError('engine')`
 * instead of warning, and also requires that the engine reports the nodes' disk usage.
 */
export async function requireIsolation(
  engine: Docker,
  isUntrusted: boolean,
  progress: ShowLine,
): Promise<void> {
  const gap = (await whyNotIsolated(engine)) ?? (isUntrusted ? await whyNotLimited(engine) : undefined);
  if (gap === undefined) return;
  if (isUntrusted)
    throw new LabError('engine', `${gap} Grade with Docker, because submissions are untrusted code.`);
  progress(`${gap} Run only nodes that you trust.`);
}

/**
 * Returns a message if the container engine is Podman. Podman ignores the network options `inhibit_ipv4` and
 * `enable_ip_masquerade` (`CreateNetwork` in its pkg/api/handlers/compat/networks.go). So the host keeps an
 * address on each node's network, and nodes can connect to the host.
 */
async function whyNotIsolated(engine: Docker): Promise<string | undefined> {
  const { Components: components } = await engine.version();
  return components.some(({ Name }) => Name === 'Podman Engine')
    ? 'The container engine is Podman, which does not isolate nodes: they can reach the services of this machine.'
    : undefined;
}

async function whyNotLimited(engine: Docker): Promise<string | undefined> {
  return (await new VolumeSizes(engine).areAvailable())
    ? undefined
    : "The container engine does not report volume sizes, so the lab cannot limit a node's disk usage.";
}
