"""Chapter 1: elections (Raft §5.2, §5.4.1), with PreVote (thesis §9.6) and CheckQuorum (thesis §6.2)."""

from typing import Any

from .configuration import has_quorum, voters_of
from .state import State


class Elections(State):
    def reset_election_timer(self) -> None:
        """Picks a random timeout, so that one node usually wins before the others time out (Raft
        §5.2).
        """
        self.election_elapsed = 0
        self.election_timeout = self.random.randint(self.timing.election_min, self.timing.election_max)

    def tick_election(self) -> None:
        self.leader_silence += 1
        self.election_elapsed += 1
        if self.election_elapsed >= self.election_timeout:
            self.reset_election_timer()
            if self.may_campaign():
                self.begin_pre_vote()

    def begin_pre_vote(self) -> None:
        """Asks the voters whether they would vote for this node, without changing any term
        (PreVote). This keeps an isolated or removed node from disrupting the cluster.
        """
        self.role, self.leader = "pre-candidate", None
        self.votes = {self.me: True}
        self.request_votes(pre=True, transfer=False)
        self.count_votes()

    def begin_election(self, transfer: bool = False) -> None:
        """Starts an election. `transfer` is true if the leader is handing over to this node. Voters
        then respond even if they consider the leader to be alive.
        """
        self.elections_started += 1
        self.term, self.vote = self.term + 1, self.me
        self.save_state()
        self.role, self.leader = "candidate", None
        self.votes = {}  # the candidate's own vote is added in persisted(), once it is on disk
        self.reset_election_timer()
        self.request_votes(pre=False, transfer=transfer)

    def request_votes(self, pre: bool, transfer: bool) -> None:
        last = {"lastLogIndex": self.log.last_index, "lastLogTerm": self.log.last_term}
        request = {"type": "RequestVote", "term": self.term, "preVote": pre, "transfer": transfer, **last}
        for peer in voters_of(self.config):
            if peer != self.me:
                self.send_when_durable(peer, request)

    def has_live_leader(self) -> bool:
        return self.role == "leader" or (self.leader is not None and self.leader_silence < self.timing.election_min)

    def on_vote_request(self, sender: str, message: dict[str, Any]) -> None:
        """Handles RequestVote. Cluster membership is deliberately not checked here, because this
        node's configuration or the candidate's could be outdated. Instead, the candidate ignores
        votes from nodes that it does not know as voters (thesis §4.2.2).
        """
        pre = message.get("preVote", False)
        if self.has_live_leader() and not message.get("transfer", False):
            return  # leader stickiness: the candidate could be a removed node (thesis §4.2.3)
        if message["term"] > self.term and not pre:
            self.become_follower(message["term"], None)
        # The candidate's log must be at least as up to date as this one (Raft §5.4.1).
        up_to_date = (message["lastLogTerm"], message["lastLogIndex"]) >= (self.log.last_term, self.log.last_index)
        free = pre or self.vote in (None, sender)  # a pre-vote is for the next term, which has no vote yet
        granted = message["term"] >= self.term and free and up_to_date
        if granted and not pre:
            self.vote = sender
            self.save_state()
            self.reset_election_timer()
        self.respond(sender, message, voteGranted=granted)

    def on_vote(self, sender: str, request: dict[str, Any], response: dict[str, Any]) -> None:
        # Pre-votes count only for a pre-candidate, and real votes only for a candidate.
        if self.role == ("pre-candidate" if request["preVote"] else "candidate"):
            self.votes[sender] = response.get("voteGranted") is True
            self.count_votes()

    def count_votes(self) -> None:
        if has_quorum(self.config, lambda voter: self.votes.get(voter) is True):
            if self.role == "pre-candidate":
                self.begin_election()
            else:
                self.become_leader()
        elif not has_quorum(self.config, lambda voter: self.votes.get(voter) is not False):  # the election is lost
            self.become_follower(self.term, None)

    def on_timeout_now(self, sender: str, message: dict[str, Any]) -> None:
        """Starts an election immediately, because the leader is transferring leadership (thesis
        §3.10).
        """
        if message["term"] == self.term and self.leader == sender and self.may_campaign():
            self.begin_election(transfer=True)
