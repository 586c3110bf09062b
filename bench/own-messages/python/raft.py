"""Raft with pre-vote, a quorum check and ReadIndex. The caller runs one method at a time."""

import random
import time
from collections import deque
from collections.abc import Callable

from registers import Registers, Request, Response, problem
from state import BATCH_BYTES, BATCH_ENTRIES, Config, Progress
from storage import Entry, Json, Storage


class Raft:
    def __init__(self, config: Config, storage: Storage, send: Callable[[str, Json], None]) -> None:
        self.config = config
        self.storage = storage
        self.transmit = send
        self.registers = Registers()
        self.peers = [name for name in config.voters if name != config.id]
        self.majority = len(config.voters) // 2 + 1
        self.role = "follower"
        self.leader: str | None = None
        self.leader_heard_at = 0.0
        self.commit_index = 0
        self.elections_started = 0
        self.pre_votes: set[str] = set()  # Empty unless a pre-vote is under way.
        self.votes: set[str] = set()
        # The remaining fields matter only to a leader.
        self.progress: dict[str, Progress] = {}
        self.noop_index = 0
        self.round = 0
        self.heartbeat_at = 0.0
        self.writes: dict[int, Request] = {}  # By log index.
        self.reads: deque[tuple[int, int, Request]] = deque()  # Round, read index and request.
        self.reset_election_timer()

    @property
    def term(self) -> int:
        return self.storage.term

    def status(self) -> Json:
        return {
            "id": self.config.id,
            "role": self.role,
            "term": self.term,
            "leader": self.leader,
            "features": [],
            "commitIndex": self.commit_index,
            "appliedIndex": self.registers.applied_index,
            "appliedHash": self.registers.applied_hash,
            "lastLogIndex": self.storage.last_index,
            "snapshotIndex": 0,
            "snapshotsInstalled": 0,
            "electionsStarted": self.elections_started,
        }

    def send(self, peer: str, kind: str, **fields: object) -> None:
        self.transmit(peer, {"type": kind, "from": self.config.id, "term": self.term, **fields})

    def tick(self) -> None:
        now = time.monotonic()
        if self.role != "leader":
            if now >= self.election_at:
                self.start_pre_vote()
            return
        in_touch = 1 + sum(now - p.heard_at < 2 * self.config.election_max for p in self.progress.values())
        if in_touch < self.majority:
            self.become_follower()
        elif now >= self.heartbeat_at:
            self.broadcast()

    def receive(self, message: Json) -> None:
        if message["from"] not in self.peers:
            return
        if message["term"] > self.term:
            self.storage.save_state(message["term"], None)
            self.become_follower()
        handlers = {
            "pre-vote": self.on_pre_vote,
            "pre-vote-reply": self.on_pre_vote_reply,
            "vote": self.on_vote,
            "vote-reply": self.on_vote_reply,
            "append": self.on_append,
            "append-reply": self.on_append_reply,
        }
        handlers[message["type"]](message["from"], message)

    # Elections

    def reset_election_timer(self) -> None:
        self.election_at = time.monotonic() + random.uniform(self.config.election_min, self.config.election_max)

    def become_follower(self) -> None:
        if self.role == "leader":
            self.reset_election_timer()
        self.role, self.leader = "follower", None
        self.pre_votes.clear()
        for request in self.writes.values():
            request.finish(problem(504, "maybe"))
        for _, _, request in self.reads:
            request.finish(self.not_leader())
        self.writes.clear()
        self.reads.clear()

    def log_position(self) -> list[int]:
        """Return a key that orders logs from least to most up to date."""
        return [self.storage.term_at(self.storage.last_index), self.storage.last_index]

    def start_pre_vote(self) -> None:
        """Ask whether an election could succeed, without raising the term."""
        self.become_follower()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, "pre-vote", position=self.log_position())
        self.count_pre_vote(self.config.id)

    def on_pre_vote(self, peer: str, message: Json) -> None:
        heard_recently = time.monotonic() - self.leader_heard_at < self.config.election_min
        has_leader = self.role == "leader" or (self.leader is not None and heard_recently)
        granted = message["term"] == self.term and not has_leader and message["position"] >= self.log_position()
        self.send(peer, "pre-vote-reply", granted=granted)

    def on_pre_vote_reply(self, peer: str, message: Json) -> None:
        if self.pre_votes and message["term"] == self.term and message["granted"]:
            self.count_pre_vote(peer)

    def count_pre_vote(self, voter: str) -> None:
        self.pre_votes.add(voter)
        if len(self.pre_votes) >= self.majority:
            self.start_election()

    def start_election(self) -> None:
        self.storage.save_state(self.term + 1, self.config.id)
        self.role = "candidate"
        self.elections_started += 1
        self.pre_votes.clear()
        self.votes.clear()
        self.reset_election_timer()
        for peer in self.peers:
            self.send(peer, "vote", position=self.log_position())
        self.count_vote(self.config.id)

    def on_vote(self, peer: str, message: Json) -> None:
        free = self.storage.vote in (None, peer)
        granted = message["term"] == self.term and free and message["position"] >= self.log_position()
        if granted:
            self.storage.save_state(self.term, peer)
            self.pre_votes.clear()
            self.reset_election_timer()
        self.send(peer, "vote-reply", granted=granted)

    def on_vote_reply(self, peer: str, message: Json) -> None:
        if self.role == "candidate" and message["term"] == self.term and message["granted"]:
            self.count_vote(peer)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) >= self.majority:
            self.become_leader()

    def become_leader(self) -> None:
        self.role, self.leader = "leader", self.config.id
        self.storage.append([Entry(self.term, None)])
        self.noop_index = self.storage.last_index
        self.progress = {peer: Progress(self.noop_index, time.monotonic()) for peer in self.peers}
        self.broadcast()
        self.advance_commit()

    # Replication

    def broadcast(self) -> None:
        self.round += 1
        self.heartbeat_at = time.monotonic() + self.config.heartbeat
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer: str) -> None:
        """Send the next batch without waiting for earlier ones. A later rejection reveals any loss."""
        progress = self.progress[peer]
        index = progress.next_index - 1
        entries = self.storage.batch(index + 1, BATCH_ENTRIES, BATCH_BYTES)
        progress.next_index += len(entries)
        previous = [index, self.storage.term_at(index)]
        self.send(peer, "append", previous=previous, entries=entries, commit=self.commit_index, round=self.round)

    def on_append(self, peer: str, message: Json) -> None:
        if message["term"] < self.term:
            self.send(peer, "append-reply", success=False, index=0, round=None)
            return
        self.become_follower()
        self.leader, self.leader_heard_at = peer, time.monotonic()
        index, term = message["previous"]
        success = index <= self.storage.last_index and self.storage.term_at(index) == term
        if success:
            self.merge(index + 1, [Entry(*entry) for entry in message["entries"]])
            index += len(message["entries"])
            self.commit(min(message["commit"], index))
        else:
            index = self.retry_point(index)
        self.reset_election_timer()
        self.send(peer, "append-reply", success=success, index=index, round=message["round"])

    def merge(self, start: int, entries: list[Entry]) -> None:
        """Store the entries that the log lacks, and remove old ones only on a conflict."""
        for index, entry in enumerate(entries, start):
            if index <= self.storage.last_index:
                if self.storage.term_at(index) == entry.term:
                    continue
                self.storage.truncate(index)
            self.storage.append(entries[index - start :])
            return

    def retry_point(self, index: int) -> int:
        """Suggest an earlier index at which the logs may match, skipping a whole term at a time."""
        if index > self.storage.last_index:
            return self.storage.last_index
        term = self.storage.term_at(index)
        while index > self.commit_index and self.storage.term_at(index) == term:
            index -= 1
        return index

    def on_append_reply(self, peer: str, message: Json) -> None:
        # A reply without a round answers a request from an earlier term.
        if self.role != "leader" or message["term"] != self.term or message["round"] is None:
            return
        progress = self.progress[peer]
        progress.heard_at = time.monotonic()
        progress.round = max(progress.round, message["round"])
        if message["success"]:
            progress.match_index = max(progress.match_index, message["index"])
        else:
            progress.next_index = min(progress.next_index, message["index"] + 1)
        progress.next_index = max(progress.next_index, progress.match_index + 1)
        self.advance_commit()
        self.answer_reads()
        if progress.next_index <= self.storage.last_index:
            self.replicate(peer)

    def advance_commit(self) -> None:
        matches = [self.storage.last_index, *(p.match_index for p in self.progress.values())]
        index = sorted(matches, reverse=True)[self.majority - 1]
        if self.storage.term_at(index) == self.term:
            self.commit(index)

    def commit(self, index: int) -> None:
        while self.commit_index < index:
            self.commit_index += 1
            body = self.registers.apply(self.storage.entries[self.commit_index])
            if request := self.writes.pop(self.commit_index, None):
                request.finish((200, body))

    # Clients

    def not_leader(self) -> Response:
        return problem(503, "not-leader", leader=self.leader)

    def submit(self, requests: list[Request]) -> None:
        """Start a batch of requests, which share one fsync and one broadcast."""
        entries: list[Entry] = []
        for request in requests:
            if self.role != "leader":
                request.finish(self.not_leader())
            elif request.command["op"] == "read":
                self.reads.append((self.round + 1, max(self.commit_index, self.noop_index), request))
            else:
                entries.append(Entry(self.term, request.command))
                self.writes[self.storage.last_index + len(entries)] = request
        if entries:
            self.storage.append(entries)
        if self.role == "leader":
            self.broadcast()
            self.advance_commit()
            self.answer_reads()

    def answer_reads(self) -> None:
        while self.reads:
            needed_round, read_index, request = self.reads[0]
            confirmations = 1 + sum(p.round >= needed_round for p in self.progress.values())
            if confirmations < self.majority or self.commit_index < read_index:
                return
            self.reads.popleft()
            request.finish((200, self.registers.read(request.command["key"])))
