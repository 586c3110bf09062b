import type { CreateCluster } from './cluster.ts';

/**
 * Creates a cluster of containers from `options.source.image`, started by Testcontainers and connected
 * through Toxiproxy. Rejects with a `LabError`: `engine`, `image`, `links`, `environment`, or `usage` if the
 * source is not an image.
 */
export const createDockerCluster: CreateCluster = async (options) => {
  // Testcontainers takes half a second to load, so import it only when needed.
  const docker = await import('./docker/docker-cluster.ts');
  return docker.createDockerCluster(options);
};
