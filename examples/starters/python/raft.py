"""Your Raft. The plumbing calls one method at a time, so you need no threads and no locks.

A method must return promptly: never sleep, and never wait for a response.
"""

from plumbing import VOTERS, Client, Json


class Raft:
    # The lab tests only the features that you list. Labs 5 and 6 add to them.
    FEATURES = ["rpc"]

    def __init__(self) -> None:
        self.current_term = 0
        self.role = "follower"
        self.leader: str | None = None

    def status(self) -> Json:
        """Serves GET /status."""
        return {"role": self.role, "term": self.current_term, "leader": self.leader}

    def tick(self) -> None:
        """Called every 10 ms."""

    # Elections (lab 1)

    def on_request_vote(self, request: Json) -> Json:
        """The request has from, term, lastLogIndex and lastLogTerm."""
        return {"term": self.current_term, "voteGranted": False}

    # Heartbeats (lab 1) and replication (lab 2)

    def on_write(self, command: Json, client: Client) -> None:
        """A client asks for a write or a compare-and-set."""
        client.not_leader(None)

    def on_append_entries(self, request: Json) -> Json:
        """The request has from, term, prevLogIndex, prevLogTerm, entries and leaderCommit."""
        return {"term": self.current_term, "success": False}

    # Reads (labs 2 and 4)

    def on_read(self, key: str, client: Client) -> None:
        """A client asks for the value of a key."""
        client.not_leader(None)

    # Retries and snapshots (lab 5)

    def take_snapshot(self) -> None:
        """Called for POST /snapshot."""

    def on_install_snapshot(self, request: Json) -> Json:
        """The request has from, term, lastIncludedIndex, lastIncludedTerm, offset, data and done."""
        return {"term": self.current_term}

    # Membership changes (lab 6)

    def membership(self) -> Json:
        """Serves GET /membership."""
        return {"index": 0, "voters": VOTERS, "learners": []}

    def on_change(self, members: Json, expected_index: int, client: Client) -> None:
        """An operator wants to replace the configuration at expected_index. members has voters and learners."""
        client.reject("unsupported")
