"""Chapter 3: linearizable reads without the log (thesis §6.4).

A leader may have been deposed without knowing it. So it confirms its leadership with a majority, in
a round of heartbeats that starts after the read arrived. Then it serves the read from its applied
state.
"""

from typing import Any

from .configuration import has_quorum
from .state import State


class Reads(State):
    def read(self, request: Any) -> bool:
        """Queues a read, or returns False if this node is not the leader. A queued request later
        appears in Effects.reads or Effects.refused_reads.
        """
        if self.role != "leader":
            return False
        self.waiting_reads.append(request)
        return True

    def begin_read_round(self) -> None:
        """Starts a heartbeat round for the waiting reads. Reads that arrive during a round share
        the next one.
        """
        # Until it commits an entry of its own term, a leader's commit index may be out of date
        # (Raft §8).
        if not self.waiting_reads or self.confirming_reads or self.commit < self.first_index:
            return
        self.confirming_reads, self.waiting_reads = self.waiting_reads, []
        self.broadcast_heartbeat()
        # Remember this round's number. A response to an earlier round could have been sent before
        # the read arrived, so it must not confirm the read (etcd#20418).
        self.read_round = self.round
        self.confirm_reads()

    def confirm_reads(self) -> None:
        """Marks the reads as ready once a quorum has acknowledged their heartbeat round. The driver
        applies all committed entries before it serves the reads.
        """
        if has_quorum(
            self.config, lambda voter: voter == self.me or self.progress[voter].acked_round >= self.read_round
        ):
            self.effects.reads += self.confirming_reads
            self.confirming_reads = []

    def abandon_reads(self) -> list[Any]:
        open_reads = self.waiting_reads + self.confirming_reads
        self.waiting_reads, self.confirming_reads = [], []
        return open_reads
