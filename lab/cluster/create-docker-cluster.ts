import type { CreateCluster } from './cluster.ts';

/**
 * Nodes in containers of `options.source.image`, started by Testcontainers, with Toxiproxy between them. Rejects with a
 * `LabError`: `engine`, `image`, `links`, `environment`, or `usage` for a source that is not an image.
 */
export const createDockerCluster: CreateCluster = async (options) => {
  // Testcontainers takes half a second to load, which users of other clusters should not pay.
  const docker = await import('./docker/docker-cluster.ts');
  return docker.createDockerCluster(options);
};
