"""One node of Raft, and the four things that can happen to it (time, a message, a request, news of its disk).

The class is told in five chapters, one file each: elections.py (Raft §5.2, §5.4.1), replication.py (§5.3, §5.4.2), reads.py (thesis §6.4),
membership.py (thesis §4) and snapshots.py (Raft §7). Each is a mixin: a part of this one class. They share the state in state.py.
"""

from random import Random
from typing import Any, Optional

from .elections import Elections
from .membership import Membership
from .reads import Reads
from .replication import Replication
from .snapshots import Snapshots
from .state import Effects, Message, Recovered, Timing


class Raft(Elections, Replication, Reads, Membership, Snapshots):
    def __init__(self, me: str, recovered: Recovered, timing: Timing, random: Random):
        super().__init__(me, recovered, timing, random)
        self.reset_election_timer()
        if self.commit > 0:
            self.trace_commit()

    # ---- Inputs.

    def tick(self, missed: int = 0) -> None:
        """One tick of time. Of ticks that the process slept through, `missed` counts for heartbeats, which are overdue, and not for the
        leader's silence: it may well have sent something while this process slept."""
        if self.role == "leader":
            self.tick_leader(1 + missed)
        else:
            self.tick_election()

    def receive(self, sender: str, message: Message) -> None:
        """A request, or an answer to one. They have the fields of docs/rpc.md, and an answer also has its `request`."""
        request = message.get("request")
        if request is None:
            handlers = {
                "RequestVote": self.on_vote_request,
                "AppendEntries": self.on_append,
                "InstallSnapshot": self.on_snapshot_chunk,
                "TimeoutNow": self.on_timeout_now,
            }
            handlers[message["type"]](sender, message)
        elif message["term"] > self.term:
            self.become_follower(message["term"], None)
        elif request["term"] < self.term:
            pass  # it tells of a log that may have changed since
        elif request["type"] == "RequestVote":
            self.on_vote(sender, request, message)
        elif sender in self.progress:
            self.on_peer_answer(sender, request, message)

    def propose(self, data: dict[str, Any]) -> Optional[tuple[int, int]]:
        """Appends a command, and returns its place: (index, term). None if this node does not lead; then nothing was appended."""
        if self.role != "leader" or self.transfer is not None:
            return None
        entry = self.append_entry(data)
        return entry.index, entry.term

    def persisted(self, mark: tuple[int, int, int, int]) -> None:
        """Everything is on disk that was to be written when `mark` was taken."""
        term, index, index_term, snapshot_index = mark
        self.durable_term = max(self.durable_term, term)
        if self.log.term_at(index) == index_term:  # it may have been cut off meanwhile, by a newer leader
            self.durable_index = max(self.durable_index, index)
        self.durable_snapshot = max(self.durable_snapshot, snapshot_index)
        if self.installing is not None and self.durable_snapshot == self.installing["index"]:
            self.install(self.installing)
        if self.role == "candidate" and self.durable_term == self.term:
            self.votes[self.me] = True  # one's own vote counts when it is on disk, like everyone's
            self.count_votes()
        self.advance_commit()

    def end_turn(self) -> Effects:
        """Does the work that many inputs can share, and returns the effects of all of them."""
        if self.role == "leader":
            self.advance_change()
        if self.role == "leader":
            for peer in list(self.progress):
                self.replicate(peer)
            self.begin_read_round()
        effects, self.effects = self.effects, Effects()
        snapshot_index = self.log.base_index if self.installing is None else self.installing["index"]
        effects.mark = (self.term, self.log.last_index, self.log.last_term, snapshot_index)
        return effects

    # ---- Changes of role.

    def become_follower(self, term: int, leader: Optional[str]) -> None:
        """A new term, or someone else leads in this one. The vote of a term does not change: there is one in a term (Raft §5.2)."""
        assert term >= self.term
        if term > self.term:
            self.term, self.vote = term, None
            self.save_state()
        self.effects.refused_reads += self.abandon_reads()
        if self.change is not None:
            self.effects.changes.append((self.change["request"], "given-up"))
        self.change = self.transfer = None
        self.progress = {}
        self.role, self.leader = "follower", leader
        self.verified = self.leader_commit = 0
        self.incoming = None
        self.leader_silence = 0
        self.reset_election_timer()
