#!/usr/bin/env python3
"""Connects your Raft (raft.py) to the network and the clock. You need not change this file."""

import os
import signal
import sys
import time

from plumbing.events import event
from plumbing.http_api import serve_clients
from plumbing.rpc import serve_peers
from raft import Raft

TICK_S = 0.01

# The lab kills nodes, which would lose the prints that are still in the buffer.
sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))

raft = Raft()
serve_peers(
    {
        "RequestVote": raft.on_request_vote,
        "AppendEntries": raft.on_append_entries,
        "InstallSnapshot": raft.on_install_snapshot,
    }
)
serve_clients(raft)
while True:
    time.sleep(TICK_S)
    event(raft.tick)
