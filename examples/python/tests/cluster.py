"""A small deterministic simulator: Raft cores, disks that lose unflushed writes, and a network that
drops, delays and partitions.

Messages are encoded as in docs/reference/rpc.md. All randomness comes from one seed, so failures are
reproducible. The properties of Figure 3 of the paper are asserted after every step.
"""

import json
import random
from typing import Any

from calls import Calls, read_request, write_response
from raft import Raft, Recovered, Timing
from registers import Registers
from storage import recovered_from

TIMING = Timing(heartbeat=3, election_min=10, election_max=20, catch_up=200)


class Disk:
    def __init__(self, voters: list[str]):
        first = ["entry", 1, 0, {"do": "config", "voters": voters, "learners": [], "outgoing": []}]
        self.log: list[list] = [["state", 0, None, 1], first] if voters else []
        self.snapshot: dict[str, Any] | None = None

    def write(self, effects: Any, dies_at_snapshot: bool = False) -> None:
        """Writes the records. `dies_at_snapshot` simulates a crash between saving a snapshot and
        rewriting the log.
        """
        for record in effects.records:
            if record[0] == "compact":
                _, self.snapshot, rest, _ = record
                if dies_at_snapshot:
                    return
                self.log = json.loads(json.dumps(rest))
            elif record[0] != "truncate":
                self.log.append(json.loads(json.dumps(record)))

    def recover(self) -> Recovered:
        found = recovered_from(self.log, self.snapshot)
        self.log = [["state", found.term, found.vote, found.commit], *(["entry", *entry] for entry in found.entries)]
        return found


class Node:
    def __init__(self, name: str, voters: list[str], seed: int):
        self.name, self.seed, self.incarnation = name, seed, 0
        self.disk = Disk(voters)
        self.start()

    def start(self) -> None:
        self.incarnation += 1
        recovered = self.disk.recover()
        self.raft = Raft(self.name, recovered, TIMING, random.Random(f"{self.seed}/{self.name}/{self.incarnation}"))
        self.registers = Registers()
        if recovered.snapshot:
            self.registers.load(recovered.snapshot["data"])
        self.alive = True
        self.unflushed: list[Any] = []
        self.waiting: dict[int, tuple[int, Any]] = {}


class Cluster:
    def __init__(self, seed: int, voters: list[str], others: tuple[str, ...] = ()):
        self.random = random.Random(seed)
        self.nodes = {name: Node(name, voters if name in voters else [], seed) for name in [*voters, *others]}
        self.cuts: set[tuple[str, str]] = set()
        self.calls: dict[tuple[str, str], Calls] = {}  # by (sender, receiver)
        self.loss = 0.0
        self.flight: list[tuple[int, int, str, str, str]] = []
        self.now = self.sent = 0
        self.snapshot_every = 15
        self.flush_chance = self.random.choice([0.1, 0.8])  # a slow disk, or a fast one
        self.leaders: dict[int, str] = {}
        self.committed: dict[int, tuple[int, str]] = {}  # index -> (term, data)
        self.committed_in: dict[int, int] = {}  # index -> the term that committed it, or a later term
        self.responses: dict[Any, Any] = {}
        self.served: list[tuple[Any, str, int, Any]] = []  # (read, node, applied, value)
        self.refused: set[Any] = set()
        self.outcomes: dict[Any, str] = {}

    # ---- The API for tests.

    def step(self) -> None:
        """Delivers the due messages, ticks every running node in random order, and flushes some
        disks.
        """
        self.now += 1
        arriving = [item for item in self.flight if item[0] <= self.now]
        self.flight = [item for item in self.flight if item[0] > self.now]
        for _, _, sender, to, text in sorted(arriving):
            node = self.nodes[to]
            if node.alive and (sender, to) not in self.cuts:
                line = json.loads(text)
                message = self.calls_of(to, sender).read_response(line) if "re" in line else read_request(line)
                if message is not None:
                    node.raft.receive(sender, message)
                if self.random.random() < 0.5:
                    self.execute(node)
        for node in self.random.sample(list(self.nodes.values()), len(self.nodes)):
            if node.alive:
                node.raft.tick()
                self.execute(node)
                if self.random.random() < self.flush_chance:
                    self.flush(node)

    def run(self, ticks: int) -> None:
        for _ in range(ticks):
            self.step()

    def leader(self) -> Node | None:
        leading = [node for node in self.nodes.values() if node.alive and node.raft.role == "leader"]
        return max(leading, key=lambda node: node.raft.term, default=None)

    def until_leader(self, ticks: int = 400) -> Node:
        for _ in range(ticks):
            leader = self.leader()
            if leader is not None and leader.raft.commit >= leader.raft.first_index:
                return leader
            self.step()
        raise AssertionError(
            f"no leader within {ticks} ticks: {[(n.name, n.raft.role, n.raft.term) for n in self.nodes.values()]}"
        )

    def propose(self, node: Node, data: dict[str, Any], name: Any = None) -> bool:
        position = node.raft.propose(data)
        if position is not None:
            node.waiting[position[0]] = (position[1], name)
        return position is not None

    def kill(self, name: str) -> None:
        """Crashes a node. A random prefix of its unflushed writes survives, because the disk writes
        in order.
        """
        node = self.nodes[name]
        node.alive = False
        # The node's connections close, so all messages in flight to or from it are lost.
        for ends, calls in self.calls.items():
            if name in ends:
                calls.pending.clear()
        self.flight = [item for item in self.flight if name not in item[2:4]]
        written = self.random.randint(0, len(node.unflushed))
        for effects in node.unflushed[:written]:
            node.disk.write(effects)
        for effects in node.unflushed[written : written + self.random.randint(0, 1)]:
            node.disk.write(effects, dies_at_snapshot=True)

    def restart(self, name: str) -> None:
        self.nodes[name].start()
        self.check(self.nodes[name])

    def cut(self, one: str, other: str) -> None:
        self.cuts |= {(one, other), (other, one)}

    def isolate(self, name: str) -> None:
        for other in self.nodes:
            if other != name:
                self.cut(name, other)

    def heal(self) -> None:
        self.cuts, self.loss = set(), 0.0

    # ---- The equivalent of driver.py.

    def execute(self, node: Node) -> None:
        if node.raft.compactable(node.registers.applied_index) >= self.snapshot_every:
            node.raft.compact(node.registers.applied_index, node.registers.snapshot())
        effects = node.raft.end_turn()
        if effects.restore is not None:
            node.registers = Registers()
            node.registers.load(effects.restore["data"])
        for to, message in effects.now:
            self.deliver(node.name, to, message)
        node.unflushed.append(effects)
        self.apply(node)
        for read in effects.reads:
            self.served.append((read, node.name, node.registers.applied_index, dict(node.registers.values)))
        self.refused |= set(effects.refused_reads)
        for request, outcome in effects.changes:
            self.outcomes[request] = outcome
        self.check(node)

    def apply(self, node: Node) -> None:
        while node.registers.applied_index < node.raft.commit:
            entry = node.raft.log.entry(node.registers.applied_index + 1)
            text = (entry.term, json.dumps(entry.data, sort_keys=True))
            known = self.committed.setdefault(entry.index, text)
            self.committed_in.setdefault(entry.index, node.raft.term)
            assert known == text, (
                f"{node.name} and another node applied different entries at {entry.index} (State Machine Safety)"
            )
            response = node.registers.apply(entry)
            term, name = node.waiting.pop(entry.index, (None, None))
            if name is not None and term == entry.term:
                self.responses[name] = response

    def flush(self, node: Node) -> None:
        batch, node.unflushed = node.unflushed, []
        for effects in batch:
            node.disk.write(effects)
            for to, message in effects.after:
                self.deliver(node.name, to, message)
        if batch:
            node.raft.persisted(batch[-1].mark)
            self.execute(node)

    def deliver(self, sender: str, to: str, message: dict[str, Any]) -> None:
        if to not in self.nodes:
            return
        line = write_response(message) if "request" in message else self.calls_of(sender, to).write_request(message)
        if self.random.random() >= self.loss:
            self.sent += 1
            delay = self.random.choice([1, 1, 1, 2, 2, 3])
            self.flight.append((self.now + delay, self.sent, sender, to, json.dumps(line)))

    def calls_of(self, me: str, peer: str) -> Calls:
        return self.calls.setdefault((me, peer), Calls(me))

    def check(self, node: Node) -> None:
        raft = node.raft
        if raft.role == "leader":
            first = self.leaders.setdefault(raft.term, node.name)
            assert first == node.name, f"{first} and {node.name} both lead term {raft.term} (Election Safety)"
            for index, (term, _) in self.committed.items():
                if self.committed_in[index] < raft.term and index > raft.log.base_index:
                    assert raft.log.term_at(index) == term, (
                        f"{node.name} leads term {raft.term} without entry {index} (Leader Completeness)"
                    )
        assert (
            raft.log.base_index
            <= node.registers.applied_index
            <= raft.commit
            <= raft.durable_index
            <= raft.log.last_index
        )
