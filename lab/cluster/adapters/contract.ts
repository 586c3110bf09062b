/** Nodes that keep `docs/contract.md` need no adapter. Their environment has their addresses. */
import type { Launch, LaunchSettings } from './adapter.ts';

export function launchByContract(seat: LaunchSettings): Launch {
  const { id, peers, members, listenPeer, listenClient, data, token } = seat;
  return {
    environment: {
      RAFT_ID: id,
      RAFT_PEERS: [...peers].map(([peer, address]) => `${peer}=${address}`).join(','),
      RAFT_VOTERS: members.join(','),
      RAFT_LISTEN_PEER: listenPeer,
      RAFT_LISTEN_CLIENT: listenClient,
      RAFT_DATA: data,
      RAFT_HEARTBEAT_MS: String(seat.heartbeatMs),
      RAFT_ELECTION_MS: seat.electionMs.join('-'),
      RAFT_SNAPSHOT_ENTRIES: String(seat.snapshotEntries),
      RAFT_CLUSTER_TOKEN: token,
    },
  };
}
