"""Chapter 5: snapshots (Raft §7). Each node takes its own snapshots. If a follower needs an entry
that was compacted, the leader sends a snapshot in chunks.

A snapshot is {"index", "term", "config_index", "config", "data"}. `index` and `term` identify the
last entry covered. `config` is the configuration as of that entry; a later one could be
uncommitted. `data` is the serialised state machine, including the client sessions.
"""

from typing import Any

from .progress import Progress
from .state import State

# The size of a snapshot chunk. It is small enough not to delay the heartbeats queued after it.
CHUNK_CHARACTERS = 256 * 1024


class Snapshots(State):
    # ---- Local snapshots.

    def compactable(self, applied: int) -> int:
        """Returns how many log entries a snapshot at index `applied` would replace, or 0 while
        another snapshot is being written.
        """
        is_writing = self.installing is not None or self.durable_snapshot < self.log.base_index
        return 0 if is_writing else applied - self.log.base_index

    def compact(self, applied: int, data: str) -> None:
        """Replaces the log up to index `applied` with a snapshot whose state is `data`."""
        config_index, config = self.config_at(applied)
        term = self.log.term_at(applied)
        self.begin_log_at(
            {"index": applied, "term": term, "config_index": config_index, "config": config, "data": data}
        )
        rest = [self.state_record()] + [["entry", *entry] for entry in self.log.entries]
        self.effects.records.append(["compact", self.snapshot, rest, False])

    def begin_log_at(self, snapshot: dict[str, Any]) -> None:
        self.snapshot = snapshot
        self.log.compact(snapshot["index"], snapshot["term"])
        later = [pair for pair in self.configs if snapshot["index"] < pair[0] <= self.log.last_index]
        self.configs = [(snapshot["config_index"], snapshot["config"]), *later]

    # ---- The leader.

    def begin_snapshot(self, peer: str, progress: Progress) -> None:
        progress.snapshot, progress.stored = self.snapshot, 0
        self.send_chunk(peer, progress)

    def send_chunk(self, peer: str, progress: Progress) -> None:
        snapshot = progress.snapshot
        assert snapshot is not None
        data = snapshot["data"][progress.stored : progress.stored + CHUNK_CHARACTERS]
        self.send(
            peer,
            {
                "type": "InstallSnapshot",
                "term": self.term,
                "lastIncludedIndex": snapshot["index"],
                "lastIncludedTerm": snapshot["term"],
                "config_index": snapshot["config_index"],
                "config": snapshot["config"],
                "offset": progress.stored,
                "data": data,
                "done": progress.stored + len(data) == len(snapshot["data"]),
            },
        )

    def on_chunk_response(self, sender: str, request: dict[str, Any], response: dict[str, Any]) -> None:
        progress = self.progress[sender]
        if request["done"] and "nextOffset" not in response:
            self.on_accepted(progress, request["lastIncludedIndex"])
            return
        if progress.snapshot is None or progress.snapshot["index"] != request["lastIncludedIndex"]:
            return
        stored = response.get("nextOffset", request["offset"] + len(request["data"]))
        if stored != progress.stored and stored < len(progress.snapshot["data"]):
            progress.stored = stored
            self.send_chunk(sender, progress)

    # ---- The follower.

    def on_snapshot_chunk(self, sender: str, message: dict[str, Any]) -> None:
        if not self.accept_leader(sender, message):
            return
        index, last_term = message["lastIncludedIndex"], message["lastIncludedTerm"]
        if index <= self.commit or self.log.term_at(index) == last_term:
            # The log already contains everything that the snapshot covers, so there is nothing to
            # install.
            self.verified = max(self.verified, index)
            self.leader_commit = max(self.leader_commit, index)
            self.advance_commit()
            self.respond(sender, message, matchIndex=index)
            return
        if self.installing is not None:
            return
        incoming = self.incoming
        if incoming is None or (incoming["index"], incoming["term"]) != (index, last_term):
            config = {key: message[key] for key in ("config_index", "config")}
            self.incoming = incoming = {"index": index, "term": last_term, **config, "data": ""}
        # Accept a chunk only at the expected offset. The response reports how much has been
        # received, so that the leader resumes from there.
        if message["offset"] == len(incoming["data"]):
            incoming["data"] += message["data"]
            if message["done"]:
                self.last_chunk = message
                self.begin_installing(incoming)
                return
        self.respond(sender, message, nextOffset=len(incoming["data"]))

    def begin_installing(self, snapshot: dict[str, Any]) -> None:
        """Starts writing the leader's snapshot. The old log stays in use until the snapshot is on
        disk.
        """
        self.incoming, self.installing = None, snapshot
        if snapshot["index"] < self.log.last_index:
            self.truncate_log_from(snapshot["index"] + 1)  # these entries conflict with the committed snapshot
        self.effects.records.append(["compact", snapshot, [self.state_record()], True])

    def install(self, snapshot: dict[str, Any]) -> None:
        """Replaces the log and the state machine with a snapshot that is now on disk."""
        self.installing = None
        self.begin_log_at(snapshot)
        self.snapshots_installed += 1
        self.durable_index = self.commit = snapshot["index"]
        self.trace_commit()
        self.effects.restore = snapshot
        self.verified = max(self.verified, self.commit)
        if self.leader is not None and self.last_chunk["term"] == self.term:
            self.respond(self.leader, self.last_chunk, matchIndex=self.commit)
