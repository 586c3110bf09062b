"""The state of one node and its outputs: the base class of the five chapters (see core.py)."""

import random as random_module
from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from typing import Any, Optional

from .configuration import Config, settled
from .log import Entry, Log
from .progress import Progress

Message = dict[str, Any]


@dataclass
class Timing:
    """In ticks of the driver's clock."""

    heartbeat: int
    election_min: int
    election_max: int
    catch_up: int  # how long a new voter may take to catch up


@dataclass
class Recovered:
    """The state on disk."""

    term: int
    vote: Optional[str]
    commit: int
    snapshot: Optional[dict[str, Any]]  # {"index", "term", "config_index", "config", "data"}
    entries: list[Entry]


@dataclass
class Effects:
    """The effects of one turn: print `lines` before all else, write `records` to disk in this order, send `now` at once and `after` when
    everything written so far is on disk. Then tell the machine, with `persisted(mark)`."""

    lines: list[tuple[str, dict[str, Any]]] = field(default_factory=list)  # of docs/trace.md: (kind, fields)
    now: list[tuple[str, Message]] = field(default_factory=list)
    after: list[tuple[str, Message]] = field(default_factory=list)
    # ["state", term, vote, commit], ["entry", index, term, data], ["truncate", index], and ["compact", snapshot, rest, installed]: save the
    # snapshot, and then begin the log file anew with the rest.
    records: list[list] = field(default_factory=list)
    mark: tuple[int, int, int, int] = (
        0,
        0,
        0,
        0,
    )  # the state that they lead to: (term, last index, last term, snapshot index)
    reads: list[Any] = field(default_factory=list)  # these may be answered from the applied state
    refused_reads: list[Any] = field(default_factory=list)
    changes: list[tuple[Any, str]] = field(default_factory=list)  # (request, "done" | "not-caught-up" | "given-up")
    restore: Optional[dict[str, Any]] = None  # the state machine begins anew from this snapshot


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
        # The configurations of the log, oldest first: one for each entry that changes it. The last one counts (thesis §4.1).
        self.configs = [(snapshot["config_index"], snapshot["config"])] if snapshot else [(0, settled([], []))]
        for entry in recovered.entries:
            self.log.append(entry)
            self.notice_config(entry)
        self.snapshot = snapshot

        # The part of it that is certainly on disk. Nothing else is promised to anyone.
        self.durable_term = self.term
        self.durable_index = self.log.last_index
        self.durable_snapshot = self.log.base_index

        # Volatile state.
        self.commit = max(recovered.commit, self.log.base_index)
        self.role = "follower"
        self.leader: Optional[str] = None
        self.elections_started = 0
        self.snapshots_installed = 0

        # As a follower.
        self.election_elapsed = 0
        self.election_timeout = 0
        self.leader_silence = 0  # ticks since the leader was heard
        self.verified = 0  # up to where this log is known to be the leader's
        self.leader_commit = 0
        self.incoming: Optional[dict[str, Any]] = None  # a snapshot of which chunks have come
        self.installing: Optional[dict[str, Any]] = None  # a whole one on its way to disk
        self.last_chunk: Message = {}  # of it, to be answered then
        self.votes: dict[str, bool] = {}  # as a candidate

        # As a leader.
        self.progress: dict[str, Progress] = {}
        self.heartbeat_elapsed = 0
        self.quorum_elapsed = 0
        self.first_index = 0  # of the leader's own term: its no-op entry
        self.round = 0  # of heartbeats
        self.waiting_reads: list[Any] = []
        self.asked_reads: list[Any] = []  # answered when a majority has answered the heartbeats of `read_round`
        self.read_round = 0
        self.change: Optional[dict[str, Any]] = None
        self.transfer: Optional[dict[str, Any]] = None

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
        """For messages that promise something about the disk: a vote, an acknowledgement (Raft, figure 2)."""
        self.effects.after.append((to, message))

    def answer(self, sender: str, request: Message, **fields: Any) -> None:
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

    # ---- The methods that one chapter calls in another.

    # core.py
    @abstractmethod
    def become_follower(self, term: int, leader: Optional[str]) -> None: ...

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
    def heed_leader(self, sender: str, message: dict[str, Any]) -> bool: ...

    @abstractmethod
    def cut_log_from(self, index: int) -> None: ...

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
    def meet_members(self) -> None: ...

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
    def on_chunk_answer(self, sender: str, request: dict[str, Any], answer: dict[str, Any]) -> None: ...
