import type { ClusterOptions } from '../../cluster/cluster.ts';

type Own = 'runId' | 'source' | 'logDirectory';

/** Returns the cluster options that most tests share. All nodes are voters. */
export function optionsOf(...nodes: readonly string[]): Omit<ClusterOptions, Own> {
  return {
    nodes,
    voters: nodes,
    env: {},
    heartbeatMs: 50,
    electionMs: [150, 300],
    snapshotEntries: 100,
    readyTimeoutMs: 60_000,
  };
}
