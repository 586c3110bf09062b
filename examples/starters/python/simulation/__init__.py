"""Plumbing that does no I/O, for the lab's virtual time (docs/reference/simulation-protocol.md). You need not change it."""

import os

# The real plumbing needs these settings when it is imported. Each start of a node replaces them.
os.environ.update(RAFT_ID="", RAFT_PEERS="=", RAFT_LISTEN_PEER="", RAFT_LISTEN_CLIENT="", RAFT_DATA="")
