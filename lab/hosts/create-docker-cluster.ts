import type { CreateCluster } from '../cluster/cluster.ts';

/**
 * Creates a cluster of containers from `options.source.image`, started by Testcontainers and connected
 * through Toxiproxy. If the source is not an image, rejects with `LabError('usage')`. Other failures are a
 * `LabError` with the code `engine`, `image`, `links` or `environment`.
 */
export const createDockerCluster: CreateCluster = async (options) => {
  // Testcontainers takes half a second to load, so import it only when needed.
  const docker = await import('./docker/docker-cluster.ts');
  return docker.createDockerCluster(options);
};
