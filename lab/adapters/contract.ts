/**
 * Launches nodes that implement `docs/reference/contract.md`. They get all their settings from environment variables.
 */
import type { Launch, LaunchSettings } from './adapter.ts';

export function launchByContract(settings: LaunchSettings): Launch {
  const { id, peers, members, listenPeer, listenClient, data, token } = settings;
  return {
    environment: {
      RAFT_ID: id,
      RAFT_PEERS: [...peers].map(([peer, address]) => `${peer}=${address}`).join(','),
      RAFT_VOTERS: members.join(','),
      RAFT_LISTEN_PEER: listenPeer,
      RAFT_LISTEN_CLIENT: listenClient,
      RAFT_DATA: data,
      RAFT_HEARTBEAT_MS: String(settings.heartbeatMs),
      RAFT_ELECTION_MS: settings.electionMs.join('-'),
      RAFT_SNAPSHOT_ENTRIES: String(settings.snapshotEntries),
      RAFT_CLUSTER_TOKEN: token,
    },
  };
}
