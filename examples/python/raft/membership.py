"""Chapter 4: membership changes (Raft §6, thesis §4).

A configuration is a log entry. A node uses the latest configuration in its log, without waiting for
that entry to commit. So two successive configurations can be in use at once, and their quorums must
overlap. They do overlap if the configurations differ by one voter. A larger change goes through a
joint configuration, which needs a majority of both the old and the new voters.
"""

from typing import Any

from .configuration import Config, has_quorum, may_follow, members, same, settled, voters_changed, voters_of
from .log import Entry
from .progress import Progress
from .state import State

# A learner within this many entries of the leader counts as caught up. An exact match is not
# required, because under load some entries are always in flight.
CAUGHT_UP_WITHIN = 256


class Membership(State):
    # ---- Configurations in the log.

    def config_at(self, index: int) -> tuple[int, Config]:
        """Returns the configuration in effect at a log index, as (index of its entry,
        configuration).
        """
        return [pair for pair in self.configs if pair[0] <= index][-1]

    def notice_config(self, entry: Entry) -> None:
        if entry.data["do"] == "config":
            config = {part: entry.data[part] for part in ("voters", "learners", "outgoing")}
            self.configs.append((entry.index, config))

    def forget_configs_from(self, index: int) -> None:
        """Discards the configurations at `index` and later, because their log entries were
        truncated.
        """
        self.configs = [pair for pair in self.configs if pair[0] < index]

    def may_campaign(self) -> bool:
        """Returns whether this node is allowed to start an election. A removed voter can still
        start one until the removal is committed, because the cluster could need that node as leader
        (thesis §4.2.2). A node never starts an election while it installs a snapshot.
        """
        known_committed = self.config_at(self.commit)[1]
        return self.installing is None and self.me in voters_of(self.config) + voters_of(known_committed)

    # ---- The leader.

    def track_members(self) -> None:
        for peer in members(self.config):
            if peer != self.me and peer not in self.progress:
                self.progress[peer] = Progress(self.log.last_index + 1)

    def change_config(self, request: Any, target: Config, if_match: int) -> str:
        """Starts a membership change. Returns "begun", or the reason why the change was not
        started. The final outcome appears later in Effects.changes.
        """
        if self.role != "leader":
            return "not-leader"
        # Allow only one change at a time, and no change until the leader has committed an entry of
        # its own term. Otherwise two leaders could make concurrent changes whose quorums do not
        # overlap (the bug in single-server changes that was found in 2015).
        busy = self.change is not None or self.transfer is not None or bool(self.config["outgoing"])
        if busy or self.config_index > self.commit or self.commit < self.first_index:
            return "in-progress"
        if if_match != self.config_index:
            return "stale"
        if same(self.config, target):
            return "done"
        self.change = {
            "request": request,
            "target": target,
            "before": self.config,
            "stage": "catching-up",
            "ticks_left": self.timing.catch_up,
        }
        # A new voter first catches up as a learner, so that it does not delay commits (thesis
        # §4.2.1).
        new_voters = [node for node in target["voters"] if node not in members(self.config)]
        if new_voters:
            self.propose_config(settled(self.config["voters"], self.config["learners"] + new_voters))
        return "begun"

    def propose_config(self, config: Config) -> None:
        assert may_follow(self.config, config), "the quorums of consecutive configurations overlap"
        self.append_entry({"do": "config", **config})
        self.track_members()

    def tick_change(self) -> None:
        if self.change is not None:
            self.change["ticks_left"] -= 1
        if self.transfer is not None:
            self.transfer["ticks_left"] -= 1
            if self.transfer["ticks_left"] <= 0:
                self.transfer = None  # the transfer timed out, so this node remains the leader

    def advance_change(self) -> None:
        """Advances the pending membership change or leadership transfer, if possible."""
        self.advance_transfer()
        if self.config_index > self.commit or self.commit < self.first_index:
            return
        if self.config["outgoing"]:
            # The joint configuration is committed, so leave it, even if an earlier leader started
            # the change.
            self.propose_config(settled(self.config["voters"], self.config["learners"]))
            return
        if self.change is not None:
            self.advance_stage(self.change)
        if self.me not in voters_of(self.config) and self.config_index <= self.commit:
            self.retire()

    def advance_stage(self, change: dict[str, Any]) -> None:
        if change["stage"] == "catching-up":
            if self.is_ready_for(change["target"]):
                change["stage"] = "changing"
                self.propose_config(self.towards(change["target"]))
            elif change["ticks_left"] <= 0:
                change["stage"] = "going-back"
                if not same(self.config, change["before"]):
                    self.propose_config(change["before"])
        elif change["stage"] == "changing":
            self.finish_change(change, "done")
        elif change["stage"] == "going-back":
            self.finish_change(change, "not-caught-up")

    def towards(self, target: Config) -> Config:
        """Returns the next configuration: the target, or a joint configuration if several voters
        change.
        """
        if voters_changed(self.config, target) <= 1:
            return target
        return {**target, "outgoing": self.config["voters"]}

    def finish_change(self, change: dict[str, Any], outcome: str) -> None:
        self.effects.changes.append((change["request"], outcome))
        self.change = None

    def is_ready_for(self, target: Config) -> bool:
        """Returns whether the new voters have caught up, and a quorum of the next configuration is
        responsive.
        """
        new_voters = [node for node in target["voters"] if node not in self.config["voters"]]
        if not all(self.has_caught_up(node) for node in new_voters):
            return False
        return has_quorum(self.towards(target), lambda voter: voter == self.me or self.is_responsive(voter))

    def is_responsive(self, peer: str) -> bool:
        return peer in self.progress and self.progress[peer].silence < self.timing.election_max

    def has_caught_up(self, peer: str) -> bool:
        progress = self.progress.get(peer)
        if progress is None or progress.probing or progress.snapshot is not None:
            return False
        return progress.match + CAUGHT_UP_WITHIN >= self.log.last_index

    def on_committed(self, before: int) -> None:
        """Acts on the latest configuration entry if that entry has just been committed. `before` is
        the previous commit index.
        """
        if not before < self.config_index <= self.commit:
            return
        self.save_state()  # persist the commit index, so a removed node still knows of its removal after a restart
        if self.role != "leader":
            return
        for peer in [peer for peer in self.progress if peer not in members(self.config)]:
            # Send a last heartbeat, so that the removed node learns that its removal is committed.
            if self.log.term_at(self.progress[peer].next - 1) is not None:
                self.send_append(peer, self.progress[peer].next, 0)
            del self.progress[peer]

    def retire(self) -> None:
        """Hands over leadership and steps down, once the leader's own removal is committed (thesis
        §4.2.2).
        """
        self.broadcast_heartbeat()
        successor = self.most_advanced()
        if successor is not None:
            self.send(successor, {"type": "TimeoutNow", "term": self.term})
        self.become_follower(self.term, None)

    def most_advanced(self) -> Any:
        voters = [voter for voter in self.config["voters"] if voter != self.me and self.is_responsive(voter)]
        return max(voters, key=lambda voter: self.progress[voter].match, default=None)

    # ---- Leadership transfer (thesis §3.10).

    def transfer_to(self, peer: str) -> bool:
        """Starts transferring leadership to `peer`, and returns False if that is not possible now."""
        if (
            self.role != "leader"
            or self.transfer is not None
            or self.change is not None
            or peer not in self.config["voters"]
        ):
            return False
        if peer != self.me:
            self.transfer = {"to": peer, "timeout_now_sent": False, "ticks_left": self.timing.election_max}
        return True

    def advance_transfer(self) -> None:
        transfer = self.transfer
        if transfer is None or transfer["timeout_now_sent"]:
            return
        if self.progress[transfer["to"]].match == self.log.last_index:  # a lagging target could lose the election
            transfer["timeout_now_sent"] = True
            self.send(transfer["to"], {"type": "TimeoutNow", "term": self.term})
