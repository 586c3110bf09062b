from typing import Any


class Progress:
    """The leader's replication state for one peer."""

    def __init__(self, next_index: int):
        self.match = 0  # matchIndex: the peer has persisted the leader's log up to here
        self.next = next_index  # nextIndex: the next entry to send
        self.probing = True  # until the logs' matching index is found, send one append at a time
        self.probe_sent = False  # a probing append is in flight
        self.recently_active = True  # the peer has responded since the last quorum check
        self.silence = 0  # ticks since the peer's last response
        self.acked_round = 0  # the latest heartbeat round that the peer acknowledged
        self.snapshot: dict[str, Any] | None = None  # the snapshot that is being sent to the peer
        self.stored = 0  # the number of characters of that snapshot that the peer has received
