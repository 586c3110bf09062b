"""Chapter 2: log replication (Raft §5.3) and the commit rule (Raft §5.4.2)."""

from typing import Any

from .configuration import has_quorum, quorum_index
from .progress import Progress
from .state import State

# The maximum number of entries per AppendEntries. Even this many of the largest entries fit into
# one message (docs/reference/rpc.md).
ENTRIES_IN_APPEND = 16
# The maximum number of unacknowledged entries per peer.
ENTRIES_IN_FLIGHT_MAX = 2048


class Replication(State):
    # ---- The leader.

    def become_leader(self) -> None:
        self.role, self.leader = "leader", self.me
        self.trace("leader", term=self.term)
        self.votes = {}
        self.round = self.heartbeat_elapsed = self.quorum_elapsed = 0
        self.progress = {}
        self.track_members()
        # Append a no-op. When the leader commits an entry of its own term, all earlier entries are
        # committed too (Raft §5.4.2, §8).
        self.first_index = self.append_entry({"do": "noop"}).index

    def tick_leader(self, ticks: int) -> None:
        self.heartbeat_elapsed += ticks
        self.quorum_elapsed += 1
        for progress in self.progress.values():
            progress.silence += 1
        self.tick_change()
        if self.quorum_elapsed >= self.timing.election_max:
            self.check_quorum()
        if self.role == "leader" and self.heartbeat_elapsed >= self.timing.heartbeat:
            self.broadcast_heartbeat()

    def check_quorum(self) -> None:
        """Steps down if no quorum has responded for an election timeout, because this leader then
        cannot commit anything (thesis §6.2).
        """
        self.quorum_elapsed = 0
        has_active_quorum = has_quorum(
            self.config, lambda voter: voter == self.me or self.progress[voter].recently_active
        )
        for progress in self.progress.values():
            progress.recently_active = False
        if not has_active_quorum:
            self.become_follower(self.term, None)

    def broadcast_heartbeat(self) -> None:
        self.heartbeat_elapsed = 0
        self.round += 1
        for peer, progress in self.progress.items():
            progress.probe_sent = False  # the probe may have been lost
            if progress.snapshot is not None:
                self.send_chunk(peer, progress)
                self.send_append(peer, 0, 0)
            elif self.log.term_at(progress.next - 1) is not None:
                self.send_append(peer, progress.next, 0)

    def send_append(self, peer: str, first: int, count: int) -> int:
        """Sends up to `count` entries starting at index `first`, and returns how many were sent.
        With `count` 0 this is a heartbeat. A heartbeat also carries prevLogIndex, so a follower
        that missed entries rejects it.
        """
        previous = max(first - 1, 0)
        entries = self.log.slice(first, count)
        position = {"prevLogIndex": previous, "prevLogTerm": self.log.term_at(previous) if previous > 0 else 0}
        request = {
            "type": "AppendEntries",
            "term": self.term,
            **position,
            "entries": entries,
            "leaderCommit": self.commit,
        }
        self.send(peer, {**request, "round": self.round})  # the heartbeat round, used by reads.py
        return len(entries)

    def replicate(self, peer: str) -> None:
        """Sends the entries that the peer is missing, without waiting for earlier responses
        (pipelining).
        """
        progress = self.progress[peer]
        if progress.snapshot is not None:
            return
        if self.log.term_at(progress.next - 1) is None:
            self.begin_snapshot(peer, progress)  # the entries that the peer needs were compacted
            return
        while progress.next <= self.log.last_index and progress.next <= progress.match + ENTRIES_IN_FLIGHT_MAX:
            if progress.probing and progress.probe_sent:
                return
            sent = self.send_append(peer, progress.next, ENTRIES_IN_APPEND)
            if progress.probing:
                progress.probe_sent = True
            else:
                progress.next += sent

    def on_peer_response(self, sender: str, request: dict[str, Any], response: dict[str, Any]) -> None:
        progress = self.progress[sender]
        progress.recently_active, progress.silence = True, 0
        progress.acked_round = max(progress.acked_round, request.get("round", 0))
        if request["type"] == "InstallSnapshot":
            self.on_chunk_response(sender, request, response)
        elif response.get("success") is True:
            last = request["prevLogIndex"] + len(request["entries"])
            self.on_accepted(progress, min(last, response.get("matchIndex", last)))
        else:
            # Without a hint, decrement nextIndex by one, as in the paper.
            self.on_rejected(progress, request["prevLogIndex"], response.get("nextIndex", request["prevLogIndex"]))
        self.confirm_reads()

    def on_accepted(self, progress: Progress, match: int) -> None:
        progress.match = max(progress.match, match)
        if progress.snapshot is not None:
            if progress.match < progress.snapshot["index"]:
                return
            progress.snapshot = None
        if progress.probing:
            progress.probing = False
            progress.next = progress.match + 1
        progress.next = max(progress.next, progress.match + 1)
        self.advance_commit()

    def on_rejected(self, progress: Progress, rejected: int, hint: int) -> None:
        # Ignore outdated rejections. While probing, only the rejection of the latest probe counts.
        # Otherwise, only a rejection above the known match index counts.
        stale = rejected != progress.next - 1 if progress.probing else rejected <= progress.match
        if stale or progress.snapshot is not None:
            return
        progress.probing, progress.probe_sent = True, False
        progress.next = max(progress.match + 1, min(hint, rejected))

    def advance_commit(self) -> None:
        """Advances the commit index, but never past the last entry on the local disk. Otherwise a
        restarted node could be missing entries that it had marked as committed.
        """
        if self.role == "leader":
            index = min(quorum_index(self.config, self.match_of), self.durable_index)
            # Only entries of the current term are committed by counting replicas (Raft §5.4.2,
            # Figure 8).
            if self.log.term_at(index) != self.term:
                return
        else:
            index = min(self.leader_commit, self.verified, self.durable_index)
        if index > self.commit:
            before = self.commit
            self.commit = index
            self.trace_commit()
            self.on_committed(before)

    def match_of(self, voter: str) -> int:
        return self.durable_index if voter == self.me else self.progress[voter].match

    # ---- The follower.

    def accept_leader(self, sender: str, message: dict[str, Any]) -> bool:
        """Follows the sender and returns True, unless the message is from an earlier term."""
        if message["term"] < self.term:
            # The term in the response makes the deposed leader step down.
            self.respond(sender, message, success=False)
            return False
        if message["term"] > self.term or self.leader != sender:
            assert self.role != "leader" or message["term"] > self.term, "there is one leader in a term"
            self.become_follower(message["term"], sender)
        self.election_elapsed = self.leader_silence = 0
        return True

    def on_append(self, sender: str, message: dict[str, Any]) -> None:
        if not self.accept_leader(sender, message):
            return
        previous, previous_term = message["prevLogIndex"], message["prevLogTerm"]
        entries = message["entries"]
        last = previous + len(entries)
        if self.installing is not None:
            # A snapshot is about to replace the log. Acknowledge only the committed entries, which
            # are certain to match the leader's.
            self.respond(sender, message, success=True, matchIndex=min(last, self.commit))
            return
        if previous < self.log.base_index:
            # Skip the entries that the snapshot covers. They are committed, so they match the
            # leader's log.
            entries = entries[self.log.base_index - previous :]
            previous, previous_term = self.log.base_index, self.log.base_term
            last = max(last, previous) if entries else min(last, previous)
        if self.log.term_at(previous) != previous_term:
            # Tell the leader where to retry. If this node's log is too short, retry at the end of
            # the log. Otherwise retry right after the commit index, where the two logs are certain
            # to match.
            short = previous > self.log.last_index
            hint = self.log.last_index + 1 if short else self.commit + 1
            self.respond(sender, message, success=False, nextIndex=hint)
            return
        for entry in entries:
            if self.log.term_at(entry.index) == entry.term:
                continue  # already stored; truncating here could delete acknowledged entries
            if entry.index <= self.log.last_index:
                self.truncate_log_from(entry.index)
            self.add_to_log(entry)
        self.verified = max(self.verified, last)
        self.leader_commit = max(self.leader_commit, message["leaderCommit"])
        self.advance_commit()
        if entries or self.durable_term != self.term:
            self.respond(sender, message, success=True, matchIndex=last)
        else:
            match = min(last, self.durable_index)
            self.send(sender, {"request": message, "term": self.term, "success": True, "matchIndex": match})

    def truncate_log_from(self, index: int) -> None:
        assert index > self.commit, "committed entries are never truncated"
        self.effects.records.append(["truncate", index])
        self.log.truncate_from(index)
        self.durable_index = min(self.durable_index, index - 1)
        self.forget_configs_from(index)
