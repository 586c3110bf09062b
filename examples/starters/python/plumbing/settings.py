"""The settings that the lab passes in the environment (docs/reference/contract.md)."""

import os


def address_of(text: str) -> tuple[str, int]:
    host, port = text.rsplit(":", 1)
    return host, int(port)


ME = os.environ["RAFT_ID"]
# The initial voters, including this node. Empty for a node that waits to be added.
VOTERS = [name for name in os.environ.get("RAFT_VOTERS", "").split(",") if name]
HEARTBEAT_MS = int(os.environ.get("RAFT_HEARTBEAT_MS", "50"))
ELECTION_MIN_MS, ELECTION_MAX_MS = map(int, os.environ.get("RAFT_ELECTION_MS", "150-300").split("-"))
SNAPSHOT_ENTRIES = int(os.environ.get("RAFT_SNAPSHOT_ENTRIES", "100"))

# Every node that may ever join, with the address at which this node dials it.
ADDRESSES = dict(part.split("=", 1) for part in os.environ["RAFT_PEERS"].split(","))
LISTEN_PEER = os.environ["RAFT_LISTEN_PEER"]
LISTEN_CLIENT = os.environ["RAFT_LISTEN_CLIENT"]
DATA = os.environ["RAFT_DATA"]
CLUSTER_TOKEN = os.environ.get("RAFT_CLUSTER_TOKEN", "")
IS_TRACING = os.environ.get("RAFT_TRACE") == "on"
