"""Chapter 1: elections (Raft §5.2, §5.4.1), with PreVote (thesis §9.6) and CheckQuorum (thesis §6.2)."""

from typing import Any

from .configuration import has_quorum, voters_of
from .state import State


class Elections(State):
    def reset_election_timer(self) -> None:
        """Timeouts are drawn, so that one node is first and wins before the others wake (Raft §5.2)."""
        self.election_elapsed = 0
        self.election_timeout = self.random.randint(self.timing.election_min, self.timing.election_max)

    def tick_election(self) -> None:
        self.leader_silence += 1
        self.election_elapsed += 1
        if self.election_elapsed >= self.election_timeout:
            self.reset_election_timer()
            if self.may_campaign():
                self.ask_before_election()

    def ask_before_election(self) -> None:
        """PreVote: asks the others whether they would vote for this node, and changes no term. So a node that was cut off, or removed,
        does not disturb them."""
        self.role, self.leader = "pre-candidate", None
        self.votes = {self.me: True}
        self.ask_for_votes(pre=True, ordered=False)
        self.count_votes()

    def begin_election(self, ordered: bool = False) -> None:
        """`ordered`: the leader itself asked for it, so that the voters need not defend that leader."""
        self.elections_started += 1
        self.term, self.vote = self.term + 1, self.me
        self.save_state()
        self.role, self.leader = "candidate", None
        self.votes = {}  # its own vote counts in persisted()
        self.reset_election_timer()
        self.ask_for_votes(pre=False, ordered=ordered)

    def ask_for_votes(self, pre: bool, ordered: bool) -> None:
        last = {"lastLogIndex": self.log.last_index, "lastLogTerm": self.log.last_term}
        request = {"type": "RequestVote", "term": self.term, "preVote": pre, "transfer": ordered, **last}
        for peer in voters_of(self.config):
            if peer != self.me:
                self.send_when_durable(peer, request)

    def hears_leader(self) -> bool:
        return self.role == "leader" or (self.leader is not None and self.leader_silence < self.timing.election_min)

    def on_vote_request(self, sender: str, message: dict[str, Any]) -> None:
        """Whether the sender may vote is not asked, nor whether this node is a voter: either may know an older configuration than the
        other, and the candidate counts only the voters of its own (thesis §4.2.2)."""
        pre = message.get("preVote", False)
        if self.hears_leader() and not message.get("transfer", False):
            return  # there is a leader; a candidate that does not hear it may have been removed (thesis §4.2.3)
        if message["term"] > self.term and not pre:
            self.become_follower(message["term"], None)
        # Its log must hold all that may be committed (Raft §5.4.1).
        up_to_date = (message["lastLogTerm"], message["lastLogIndex"]) >= (self.log.last_term, self.log.last_index)
        free = pre or self.vote in (None, sender)  # a pre-vote is about the next term, in which nobody has voted yet
        granted = message["term"] >= self.term and free and up_to_date
        if granted and not pre:
            self.vote = sender
            self.save_state()
            self.reset_election_timer()
        self.answer(sender, message, voteGranted=granted)

    def on_vote(self, sender: str, request: dict[str, Any], answer: dict[str, Any]) -> None:
        # A pre-vote does not bind the voter, and elects nobody.
        if self.role == ("pre-candidate" if request["preVote"] else "candidate"):
            self.votes[sender] = answer.get("voteGranted") is True
            self.count_votes()

    def count_votes(self) -> None:
        if has_quorum(self.config, lambda voter: self.votes.get(voter) is True):
            if self.role == "pre-candidate":
                self.begin_election()
            else:
                self.become_leader()
        elif not has_quorum(self.config, lambda voter: self.votes.get(voter) is not False):  # it cannot be won any more
            self.become_follower(self.term, None)

    def on_timeout_now(self, sender: str, message: dict[str, Any]) -> None:
        """The leader wants this node to lead in its place (thesis §3.10)."""
        if message["term"] == self.term and self.leader == sender and self.may_campaign():
            self.begin_election(ordered=True)
