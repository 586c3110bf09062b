"""Chapter 3: linearizable reads without the log (thesis §6.4).

A leader may have been deposed without knowing it yet. So it notes its commit index, asks a majority, in a round of heartbeats that begins
after the read came, whether it still leads, and then answers from its applied state.
"""

from typing import Any

from .configuration import has_quorum
from .state import State


class Reads(State):
    def read(self, request: Any) -> bool:
        """Asks for a read. False if this node does not lead; else the request comes back in Effects.reads or Effects.refused_reads."""
        if self.role != "leader":
            return False
        self.waiting_reads.append(request)
        return True

    def begin_read_round(self) -> None:
        """One round at a time: reads that come meanwhile share the next one."""
        # Until an entry of its own term is committed, a leader may not know of everything that is (Raft §8).
        if not self.waiting_reads or self.asked_reads or self.commit < self.first_index:
            return
        self.asked_reads, self.waiting_reads = self.waiting_reads, []
        self.broadcast_heartbeat()
        # Rounds are numbered: the answer to an earlier one says nothing of the time after the read came (etcd#20418).
        self.read_round = self.round
        self.confirm_reads()

    def confirm_reads(self) -> None:
        """The driver applies all committed entries before it answers these reads."""
        if has_quorum(
            self.config, lambda voter: voter == self.me or self.progress[voter].acked_round >= self.read_round
        ):
            self.effects.reads += self.asked_reads
            self.asked_reads = []

    def abandon_reads(self) -> list[Any]:
        open_reads = self.waiting_reads + self.asked_reads
        self.waiting_reads, self.asked_reads = [], []
        return open_reads
