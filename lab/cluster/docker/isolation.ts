/** Detects engines that accept the lab's limits but do not enforce them. */
import type Docker from 'dockerode';
import { LabError } from '../../support/lab-error.ts';
import type { ShowLine } from './images/pull-image.ts';
import { VolumeSizes } from './volume-sizes.ts';

/**
 * Warns if the engine does not isolate nodes.
 * @param isUntrusted whether the node is untrusted code. If so, this also requires disk limits, and rejects
 * with `LabError('engine')` instead of warning.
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
 * Podman ignores the network options `inhibit_ipv4` and `enable_ip_masquerade` with only a warning
 * (`CreateNetwork` in its pkg/api/handlers/compat/networks.go), so the host keeps an address on a node's
 * network.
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
