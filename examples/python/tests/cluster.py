"""A small deterministic simulation: nodes of the core, disks that lose unflushed writes, and a network that loses, delays and cuts.

Messages travel as the lines of docs/rpc.md. Everything is drawn from one seed, so that a failing seed fails again. The properties of Raft's figure 3
are asserted after every step.
"""

import json
import random
from typing import Any, Optional

from calls import Calls, read_request, write_answer
from raft import Raft, Recovered, Timing
from registers import Registers
from storage import recovered_from

TIMING = Timing(heartbeat=3, election_min=10, election_max=20, catch_up=200)


class Disk:
    def __init__(self, voters: list[str]):
        first = ["entry", 1, 0, {"do": "config", "voters": voters, "learners": [], "outgoing": []}]
        self.log: list[list] = [["state", 0, None, 1], first] if voters else []
        self.snapshot: Optional[dict[str, Any]] = None

    def write(self, effects: Any, dies_at_snapshot: bool = False) -> None:
        """A node may die after it has saved a snapshot, and before the log file begins anew."""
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
        self.name, self.seed, self.lives = name, seed, 0
        self.disk = Disk(voters)
        self.start()

    def start(self) -> None:
        self.lives += 1
        recovered = self.disk.recover()
        self.raft = Raft(self.name, recovered, TIMING, random.Random(f"{self.seed}/{self.name}/{self.lives}"))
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
        self.calls: dict[tuple[str, str], Calls] = {}  # of each node for each of its peers
        self.loss = 0.0
        self.flight: list[tuple[int, int, str, str, str]] = []
        self.now = self.sent = 0
        self.snapshot_every = 15
        self.flush_chance = self.random.choice([0.1, 0.8])  # a slow disk, or a fast one
        self.leaders: dict[int, str] = {}
        self.committed: dict[int, tuple[int, str]] = {}  # index -> (term, data)
        self.committed_in: dict[int, int] = {}  # index -> a term in which it was committed at the latest
        self.answers: dict[Any, Any] = {}
        self.served: list[tuple[Any, str, int, Any]] = []  # (read, node, applied, value)
        self.refused: set[Any] = set()
        self.outcomes: dict[Any, str] = {}

    # ---- Calls of a test.

    def step(self) -> None:
        """One tick of every living node, in a drawn order; messages arrive, and disks flush, when chance wills."""
        self.now += 1
        arriving = [item for item in self.flight if item[0] <= self.now]
        self.flight = [item for item in self.flight if item[0] > self.now]
        for _, _, sender, to, text in sorted(arriving):
            node = self.nodes[to]
            if node.alive and (sender, to) not in self.cuts:
                line = json.loads(text)
                message = self.calls_of(to, sender).read_answer(line) if "re" in line else read_request(line)
                if message is not None:
                    node.raft.receive(sender, message)
                if self.random.random() < 0.5:
                    self.carry_out(node)
        for node in self.random.sample(list(self.nodes.values()), len(self.nodes)):
            if node.alive:
                node.raft.tick()
                self.carry_out(node)
                if self.random.random() < self.flush_chance:
                    self.flush(node)

    def run(self, ticks: int) -> None:
        for _ in range(ticks):
            self.step()

    def leader(self) -> Optional[Node]:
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
        place = node.raft.propose(data)
        if place is not None:
            node.waiting[place[0]] = (place[1], name)
        return place is not None

    def kill(self, name: str) -> None:
        """Unflushed writes are gone, or a part of them is not: a disk writes in order, and may have got anywhere."""
        node = self.nodes[name]
        node.alive = False
        # Its connections end, and all messages on their way are lost.
        for ends, calls in self.calls.items():
            if name in ends:
                calls.asked.clear()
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

    # ---- The driver's part.

    def carry_out(self, node: Node) -> None:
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
                f"{node.name} applied another entry at {entry.index} than another node before it (State Machine Safety)"
            )
            answer = node.registers.apply(entry)
            term, name = node.waiting.pop(entry.index, (None, None))
            if name is not None and term == entry.term:
                self.answers[name] = answer

    def flush(self, node: Node) -> None:
        batch, node.unflushed = node.unflushed, []
        for effects in batch:
            node.disk.write(effects)
            for to, message in effects.after:
                self.deliver(node.name, to, message)
        if batch:
            node.raft.persisted(batch[-1].mark)
            self.carry_out(node)

    def deliver(self, sender: str, to: str, message: dict[str, Any]) -> None:
        if to not in self.nodes:
            return
        line = write_answer(message) if "request" in message else self.calls_of(sender, to).write_request(message)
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
