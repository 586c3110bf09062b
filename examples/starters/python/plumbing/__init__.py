"""Everything in a node that is not Raft. README.md describes the names that raft.py imports."""

from .client import Client
from .events import Json, now, trace
from .journal import Journal
from .registers import Registers
from .rpc import batch, send
from .settings import ELECTION_MAX_MS, ELECTION_MIN_MS, HEARTBEAT_MS, ME, SNAPSHOT_ENTRIES, VOTERS

__all__ = [
    "ELECTION_MAX_MS",
    "ELECTION_MIN_MS",
    "HEARTBEAT_MS",
    "ME",
    "SNAPSHOT_ENTRIES",
    "VOTERS",
    "Client",
    "Journal",
    "Json",
    "Registers",
    "batch",
    "now",
    "send",
    "trace",
]
