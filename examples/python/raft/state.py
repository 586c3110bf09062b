"""The state and the outputs of a node. State is the base class of the five mixins (see core.py)."""

import random as random_module
from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from typing import Any

from .configuration import Config, settled
from .log import Entry, Log
from .progress import Progress

Message = dict[str, Any]


@dataclass
class Timing:
    """Timeouts, in ticks of the driver's clock."""

    heartbeat: int
    election_min: int
    election_max: int
    catch_up: int  # how long a new voter may take to catch up


@dataclass
class Recovered:
    """The persistent state, as read from disk at startup."""

    term: int
    vote: str | None
    commit: int
    snapshot: dict[str, Any] | None  # {"index", "term", "config_index", "config", "data"}
    entries: list[Entry]


@dataclass
class Effects:
    """The outputs of one batch of inputs. The driver first prints the trace events in `lines`. Then
    it writes `records` to disk in order, and sends the messages in `now` without waiting for the
    disk. Once the records are on disk, the driver sends the messages in `after` and calls
    `persisted(mark)`.
    """

    lines: list[tuple[str, dict[str, Any]]] = field(default_factory=list)  # trace lines: (kind, fields)
    now: list[tuple[str, Message]] = field(default_factory=list)
    after: list[tuple[str, Message]] = field(default_factory=list)
    # The records to write to disk. Each is ["state", term, vote, commit], ["entry", index, term,
    # data], ["truncate", index] or ["compact", snapshot, rest, installed]. The last kind saves the
    # snapshot, and then replaces the log file with the records in `rest`.
    records: list[list] = field(default_factory=list)
    # The state on disk once the records are written: (term, last index, last term, snapshot index).
    mark: tuple[int, int, int, int] = (0, 0, 0, 0)
    reads: list[Any] = field(default_factory=list)  # confirmed reads, to serve from the applied state
    refused_reads: list[Any] = field(default_factory=list)
    changes: list[tuple[Any, str]] = field(default_factory=list)  # (request, "done" | "not-caught-up" | "given-up")
    restore: dict[str, Any] | None = None  # a snapshot to load into the state machine


class State(ABC):
    def __init__(self, me: str, recovered: Recovered, timing: Timing, random: random_module.Random):
        self.me = me
        self.timing = timing
        self.random = random

        # Persistent state (Raft, figure 2).
        self.term = recovered.term
        self.vote = recovered.vote
        snapshot = recovered.snapshot
        self.log = Log(snapshot["index"], snapshot["term"]) if snapshot else Log()
        # The configurations in the log, oldest first, as (index, config). The latest one is in
        # effect, even if it is not committed (thesis §4.1).
        self.configs = [(snapshot["config_index"], snapshot["config"])] if snapshot else [(0, settled([], []))]
        for entry in recovered.entries:
            self.log.append(entry)
            self.notice_config(entry)
        self.snapshot = snapshot

        # How much of the persistent state has been flushed. The node must not acknowledge anything
        # beyond this.
        self.durable_term = self.term
        self.durable_index = self.log.last_index
        self.durable_snapshot = self.log.base_index

        # Volatile state.
        self.commit = max(recovered.commit, self.log.base_index)
        self.role = "follower"
        self.leader: str | None = None
        self.elections_started = 0
        self.snapshots_installed = 0

        # Follower and candidate state.
        self.election_elapsed = 0
        self.election_timeout = 0
        self.leader_silence = 0  # ticks since the last message from the leader
        self.verified = 0  # the log is known to match the leader's up to this index
        self.leader_commit = 0
        self.incoming: dict[str, Any] | None = None  # a partly received snapshot
        self.installing: dict[str, Any] | None = None  # a complete snapshot that is being written to disk
        self.last_chunk: Message = {}  # the request with the last chunk; acknowledged after the snapshot is written
        self.votes: dict[str, bool] = {}  # the votes that a candidate has received

        # Leader state.
        self.progress: dict[str, Progress] = {}
        self.heartbeat_elapsed = 0
        self.quorum_elapsed = 0
        self.first_index = 0  # the index of the no-op that starts the leader's term
        self.round = 0  # the number of the latest heartbeat round
        self.waiting_reads: list[Any] = []
        self.confirming_reads: list[Any] = []  # reads that wait for a quorum to acknowledge `read_round`
        self.read_round = 0
        self.change: dict[str, Any] | None = None
        self.transfer: dict[str, Any] | None = None

        self.effects = Effects()

    @property
    def config(self) -> Config:
        return self.configs[-1][1]

    @property
    def config_index(self) -> int:
        return self.configs[-1][0]

    # ---- Outputs.

    def send(self, to: str, message: Message) -> None:
        self.effects.now.append((to, message))

    def send_when_durable(self, to: str, message: Message) -> None:
        """Sends a message after the pending writes are on disk, as votes and acknowledgements
        require (Figure 2).
        """
        self.effects.after.append((to, message))

    def respond(self, sender: str, request: Message, **fields: Any) -> None:
        self.send_when_durable(sender, {"request": request, "term": self.term, **fields})

    def trace(self, kind: str, **fields: Any) -> None:
        self.effects.lines.append((kind, fields))

    def trace_commit(self) -> None:
        self.trace("commit", term=self.term, index=self.commit, entryTerm=self.log.term_at(self.commit))

    def save_state(self) -> None:
        self.effects.records.append(self.state_record())

    def state_record(self) -> list:
        return ["state", self.term, self.vote, self.commit]

    def append_entry(self, data: dict[str, Any]) -> Entry:
        entry = Entry(self.log.last_index + 1, self.term, data)
        self.add_to_log(entry)
        return entry

    def add_to_log(self, entry: Entry) -> None:
        self.log.append(entry)
        self.notice_config(entry)
        self.effects.records.append(["entry", *entry])

    # ---- Methods that one mixin calls in another.

    # core.py
    @abstractmethod
    def become_follower(self, term: int, leader: str | None) -> None: ...

    # replication.py
    @abstractmethod
    def become_leader(self) -> None: ...

    @abstractmethod
    def broadcast_heartbeat(self) -> None: ...

    @abstractmethod
    def send_append(self, peer: str, first: int, count: int) -> int: ...

    @abstractmethod
    def on_accepted(self, progress: Progress, match: int) -> None: ...

    @abstractmethod
    def advance_commit(self) -> None: ...

    @abstractmethod
    def accept_leader(self, sender: str, message: dict[str, Any]) -> bool: ...

    @abstractmethod
    def truncate_log_from(self, index: int) -> None: ...

    # reads.py
    @abstractmethod
    def confirm_reads(self) -> None: ...

    # membership.py
    @abstractmethod
    def config_at(self, index: int) -> tuple[int, Config]: ...

    @abstractmethod
    def notice_config(self, entry: Entry) -> None: ...

    @abstractmethod
    def forget_configs_from(self, index: int) -> None: ...

    @abstractmethod
    def may_campaign(self) -> bool: ...

    @abstractmethod
    def track_members(self) -> None: ...

    @abstractmethod
    def tick_change(self) -> None: ...

    @abstractmethod
    def on_committed(self, before: int) -> None: ...

    # snapshots.py
    @abstractmethod
    def begin_snapshot(self, peer: str, progress: Progress) -> None: ...

    @abstractmethod
    def send_chunk(self, peer: str, progress: Progress) -> None: ...

    @abstractmethod
    def on_chunk_response(self, sender: str, request: dict[str, Any], response: dict[str, Any]) -> None: ...
