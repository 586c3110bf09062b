"""A Raft node and its four inputs: clock ticks, messages, client requests and completed disk
writes.

The class consists of five mixins, one per file: elections.py (Raft §5.2, §5.4.1), replication.py
(§5.3, §5.4.2), reads.py (thesis §6.4), membership.py (thesis §4) and snapshots.py (Raft §7). They
share the state in state.py.
"""

from random import Random
from typing import Any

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
        """Advances the clock by one tick. `missed` is the number of ticks that were skipped while
        the process was stalled. Missed ticks count towards the heartbeat timer. They do not count
        towards the election timer, because the leader's messages could be waiting unread.
        """
        if self.role == "leader":
            self.tick_leader(1 + missed)
        else:
            self.tick_election()

    def receive(self, sender: str, message: Message) -> None:
        """Handles a request or a response (docs/reference/rpc.md). A response has its original request in the
        field `request`.
        """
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
            pass  # a response to a request of an earlier term is stale
        elif request["type"] == "RequestVote":
            self.on_vote(sender, request, message)
        elif sender in self.progress:
            self.on_peer_response(sender, request, message)

    def propose(self, data: dict[str, Any]) -> tuple[int, int] | None:
        """Appends a command and returns its (index, term). Returns None without appending if this
        node is not the leader, or is transferring leadership.
        """
        if self.role != "leader" or self.transfer is not None:
            return None
        entry = self.append_entry(data)
        return entry.index, entry.term

    def persisted(self, mark: tuple[int, int, int, int]) -> None:
        """Records that the log and term described by `mark` (see Effects.mark) are now on disk."""
        term, index, index_term, snapshot_index = mark
        self.durable_term = max(self.durable_term, term)
        if self.log.term_at(index) == index_term:  # otherwise a newer leader has since replaced that entry
            self.durable_index = max(self.durable_index, index)
        self.durable_snapshot = max(self.durable_snapshot, snapshot_index)
        if self.installing is not None and self.durable_snapshot == self.installing["index"]:
            self.install(self.installing)
        if self.role == "candidate" and self.durable_term == self.term:
            self.votes[self.me] = True  # like any vote, the candidate's own counts only once it is on disk
            self.count_votes()
        self.advance_commit()

    def end_turn(self) -> Effects:
        """Does the work that is batched across inputs, and returns the accumulated effects."""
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

    def become_follower(self, term: int, leader: str | None) -> None:
        """Becomes a follower. The vote is cleared only in a new term: a node votes once per term
        (Raft §5.2).
        """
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
