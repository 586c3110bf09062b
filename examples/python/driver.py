"""Connects the pure Raft core to the clock, the disk, the network and clients.

The driver runs on one thread. Each iteration of its loop (a "turn") feeds all pending events to the
core, and then executes the resulting effects together. Disk writes run on a second thread. While
one write is in progress, new records accumulate. They are then written with a single flush (group
commit).
"""

import asyncio
import os
import random
import sys
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from disk import Disk
from peers import Peers
from raft import Effects, Raft, Recovered, Timing
from registers import Registers
from settings import Settings
from storage import Storage
from trace_lines import trace, trace_entry

# The time limit for a client request. The lab's clients give up after 2 s, so this limit is
# shorter: a client then gets an "outcome unknown" response instead of no response.
RESPONSE_TIMEOUT_S = 1.5
CATCH_UP_S = 30.0
TICKS_IN_HEARTBEAT = 5


class NotLeader(Exception):
    """This node is not the leader, and definitely appended nothing."""

    def __init__(self, leader: str | None):
        super().__init__(leader)
        self.leader = leader


class Maybe(Exception):
    """The command may have been appended, so its outcome is unknown."""


def exit_on_error(call: Callable[..., None]) -> Callable[..., None]:
    """Wraps `call` so that any exception exits the process. After a failed assertion or a disk
    error, it is unsafe to continue.
    """

    def guarded(*arguments: Any) -> None:
        try:
            call(*arguments)
        except Exception:
            traceback.print_exc()
            sys.stderr.flush()
            os._exit(1)

    return guarded


class Driver:
    def __init__(self, settings: Settings, storage: Storage, recovered: Recovered):
        self.settings = settings
        self.disk = Disk(storage, recovered)
        self.disk_thread = ThreadPoolExecutor(max_workers=1)
        self.tick_s = settings.heartbeat_ms / TICKS_IN_HEARTBEAT / 1000
        ticks = lambda ms: max(1, round(ms / 1000 / self.tick_s))  # noqa: E731
        timing = Timing(
            heartbeat=TICKS_IN_HEARTBEAT,
            election_min=ticks(settings.election_ms[0]),
            election_max=ticks(settings.election_ms[1]),
            catch_up=ticks(CATCH_UP_S * 1000),
        )
        self.raft = Raft(settings.id, recovered, timing, random.Random())
        self.registers = Registers()
        if recovered.snapshot is not None:
            self.registers.load(recovered.snapshot["data"])
        self.peers = Peers(settings.id, settings.peers, self.receive)
        self.turn_is_due = False
        self.unflushed: list[Effects] = []
        self.flushing = False
        self.snapshot_wanted = 0  # the applied index when a snapshot was last requested
        # Pending client requests.
        self.writes: dict[int, tuple[int, asyncio.Future]] = {}  # index -> (term, future of the response)
        self.changes: dict[int, asyncio.Future] = {}
        self.change_number = 0
        self.logged_role = ("", 0)
        # The last traced values (docs/reference/trace.md), to avoid repeating lines.
        self.traced_config: Any = None
        self.traced_match = (0, 0)  # (term, match index)

    async def start(self) -> None:
        self.loop = asyncio.get_running_loop()
        self.last_tick = self.loop.time()
        await self.peers.start(*self.settings.listen_peer)
        self.on_tick()

    # ---- Events.

    @exit_on_error
    def on_tick(self) -> None:
        now = self.loop.time()
        missed = int((now - self.last_tick) / self.tick_s) - 1
        self.last_tick = now
        self.raft.tick(max(0, missed))
        self.turn()
        self.loop.call_later(self.tick_s, self.on_tick)

    @exit_on_error
    def receive(self, sender: str, message: dict[str, Any]) -> None:
        self.raft.receive(sender, message)
        self.take_turn_soon()

    async def write(self, data: dict[str, Any]) -> dict[str, Any] | None:
        """Returns the state machine's result, once the command is committed and applied."""
        position = self.raft.propose(data)
        if position is None:
            raise self.not_leader()
        index, term = position
        response = self.loop.create_future()
        self.writes[index] = (term, response)
        self.take_turn_soon()
        return await self.with_timeout(response, Maybe())

    async def read(self, key: str) -> str | None:
        response = self.loop.create_future()
        if not self.raft.read((key, response)):
            raise self.not_leader()
        self.take_turn_soon()
        return await self.with_timeout(response, NotLeader(None))  # a failed read never has an effect

    async def change(self, target: dict[str, list[str]], if_match: int) -> str:
        self.change_number += 1
        outcome = self.raft.change_config(self.change_number, target, if_match)
        if outcome == "not-leader":
            raise self.not_leader()
        if outcome != "begun":
            return outcome
        self.take_turn_soon()
        self.changes[self.change_number] = self.loop.create_future()
        return await self.changes[self.change_number]

    async def transfer(self, to: str) -> None:
        if not self.raft.transfer_to(to):
            raise self.not_leader()
        self.take_turn_soon()
        for _ in range(int(RESPONSE_TIMEOUT_S / self.tick_s)):
            if self.raft.leader == to:
                return
            await asyncio.sleep(self.tick_s)
        raise Maybe()

    def compact(self) -> None:
        self.snapshot_wanted = self.registers.applied_index
        self.take_turn_soon()

    def not_leader(self) -> NotLeader:
        return NotLeader(None if self.raft.role == "leader" else self.raft.leader)

    async def with_timeout(self, response: asyncio.Future, otherwise: Exception) -> Any:
        limit = self.loop.call_later(RESPONSE_TIMEOUT_S, fail, response, otherwise)
        try:
            return await response
        finally:
            limit.cancel()

    # ---- Effects.

    def take_turn_soon(self) -> None:
        """Schedules `turn` to run after the pending events, so that those events share one disk
        flush and one batch of messages.
        """
        if not self.turn_is_due:
            self.turn_is_due = True
            self.loop.call_soon(self.turn)

    @exit_on_error
    def turn(self) -> None:
        self.turn_is_due = False
        self.compact_if_due()
        effects = self.raft.end_turn()
        self.trace_turn(effects)
        if effects.restore is not None:
            self.registers.load(effects.restore["data"])
        self.send(effects.now)
        self.unflushed.append(effects)
        self.flush()
        self.apply_committed()
        for key, response in effects.reads:
            succeed(response, self.registers.values.get(key))
        for _, response in effects.refused_reads:
            fail(response, self.not_leader())
        for number, outcome in effects.changes:
            succeed(self.changes.pop(number, None), outcome)
        if self.raft.role != "leader" and self.writes:
            for _, response in self.writes.values():
                fail(response, Maybe())
            self.writes.clear()
        self.log_role()

    def send(self, messages: list[tuple[str, dict[str, Any]]]) -> None:
        for _, message in messages:
            if message.get("matchIndex", 0) > 0:
                self.trace_match(message["term"], message["matchIndex"])
        self.peers.send(messages)

    def apply_committed(self) -> None:
        while self.registers.applied_index < self.raft.commit:
            entry = self.raft.log.entry(self.registers.applied_index + 1)
            trace_entry("apply", entry)
            response = self.registers.apply(entry)
            term, waiting = self.writes.pop(entry.index, (0, None))
            if term == entry.term:
                succeed(waiting, response)
            elif waiting is not None:
                fail(waiting, Maybe())  # another leader's entry took the index of this write

    def compact_if_due(self) -> None:
        length = self.raft.compactable(self.registers.applied_index)
        wanted = self.snapshot_wanted > self.raft.log.base_index
        if length >= self.settings.snapshot_entries or (wanted and length > 0):
            self.raft.compact(self.registers.applied_index, self.registers.snapshot())

    def log_role(self) -> None:
        if self.logged_role != (self.raft.role, self.raft.term):
            self.logged_role = (self.raft.role, self.raft.term)
            print(f"term {self.raft.term}: {self.raft.role}, commit {self.raft.commit}", flush=True)

    def trace_turn(self, effects: Effects) -> None:
        """Prints the trace events of a batch of effects. Must be called before its messages are
        sent.
        """
        index, config = self.raft.configs[-1]
        if (index, config) != self.traced_config:
            self.traced_config = (index, config)
            trace("config", index=index, voters=config["voters"], outgoing=config["outgoing"])
        for kind, fields in effects.lines:
            trace(kind, **fields)

    def trace_match(self, term: int, match: int) -> None:
        """Traces this node's acknowledgement to the leader, but only if the term or match index has
        advanced. Otherwise every heartbeat response would be traced.
        """
        if (term, match) > self.traced_match:
            self.traced_match = (term, match)
            trace("ack", term=term, index=match)

    # ---- The disk.

    def flush(self) -> None:
        """Writes the accumulated records, unless a write is in progress. Each message in
        `Effects.after` is sent only once all records produced up to that message are on disk.
        """
        if self.flushing:
            return
        batch, self.unflushed = self.unflushed, []
        records = [record for effects in batch for record in effects.records]
        if records:
            self.flushing = True
            writing = self.loop.run_in_executor(self.disk_thread, exit_on_error(self.disk.write), records)
            writing.add_done_callback(lambda _: self.on_flushed(batch))
        else:
            self.send([message for effects in batch for message in effects.after])

    @exit_on_error
    def on_flushed(self, batch: list[Effects]) -> None:
        self.flushing = False
        self.send([message for effects in batch for message in effects.after])
        self.raft.persisted(batch[-1].mark)
        self.turn()


def succeed(future: asyncio.Future | None, value: Any) -> None:
    if future is not None and not future.done():
        future.set_result(value)


def fail(future: asyncio.Future, error: Exception) -> None:
    if not future.done():
        future.set_exception(error)
