"""A right Raft node of another design than the other nodes of this repository, to see that the lab takes no habit for a rule.

- No PreVote. A voter that hears a leader ignores candidates, and so does a leader (thesis 4.2.3).
- No entry at the beginning of a term: the next request of a client brings the one that commits what is older.
- A configuration is in force as soon as it is in the log (thesis 4.1).
- A read is an entry of the log.
- Requests are collected for a moment, written and sent together, with one append at a time on its way to each peer.
- Answers to peers are late. A vote that is not given is silence, and a refused append carries no hint.
- One file holds a line for each change. The line is on the disk before the change is made.

Each word after its name gives it one more habit that a right node may have:

- `takes-one-entry`: it takes one entry of an append at a time, and says so.
- `votes-in-the-old-term`: an answer names the term in which the node was when it was asked.
- `commits-to-its-end`: it commits whatever its log has. This is harmless, since its appends name no commits beyond their own entries.

"Thesis" is Ongaro's "Consensus: Bridging Theory and Practice".
"""

import asyncio
import hashlib
import json
import os
import random
import re
import sys
import time
import urllib.parse

HABITS = set(sys.argv[1:])
assert HABITS <= {"takes-one-entry", "votes-in-the-old-term", "commits-to-its-end"}, HABITS
ME = os.environ["RAFT_ID"]
ADDRESSES = dict(peer.split("=") for peer in os.environ["RAFT_PEERS"].split(","))
TOKEN = os.environ.get("RAFT_CLUSTER_TOKEN", "")
HEARTBEAT = int(os.environ.get("RAFT_HEARTBEAT_MS", "50")) / 1000
ELECTION_MIN, ELECTION_MAX = (int(ms) / 1000 for ms in os.environ.get("RAFT_ELECTION_MS", "150-300").split("-"))
SNAPSHOT_ENTRIES = int(os.environ.get("RAFT_SNAPSHOT_ENTRIES", "1000"))
COLLECT = 0.02  # seconds for which requests are collected
ANSWER_DELAY = 0.01, 0.03
SILENCE = 1  # seconds without an answer after which a connection is made anew
CATCH_UP = 30
LINE = 16 << 20
APPEND_ENTRIES = 20  # With two values of 64 KiB each, all of it escaped, they still fit into a line.
PIECE = 1 << 20
VALUE = 64 << 10
BODY = 2 << 20


class Problem(Exception):
    """An answer that is an error. The outcomes are those of docs/contract.md."""

    def __init__(self, status, kind, **fields):
        self.status, self.body = status, {"type": kind, "status": status, **fields}


class Journal:
    """A file of changes, one a line. A change that could not be written is overwritten by the next one."""

    def __init__(self, folder):
        self.folder, self.path = os.open(folder, os.O_RDONLY), os.path.join(folder, "journal")

    def read(self):
        try:
            with open(self.path, "rb") as file:
                for line in file:
                    yield json.loads(line)
        except (FileNotFoundError, ValueError):
            return  # Only the last line can be broken: each was on the disk before the next one was written.

    def rewrite(self, changes):
        file = os.open(self.path + ".new", os.O_RDWR | os.O_CREAT | os.O_TRUNC)
        try:
            size = self.write(file, "".join(json.dumps(change) + "\n" for change in changes), 0)
            os.rename(self.path + ".new", self.path)
        except OSError:
            os.close(file)
            raise
        self.file, self.size, self.renamed = file, size, True

    def finish_rename(self):
        if self.renamed:
            os.fsync(self.folder)
            self.renamed = False

    def append(self, change):
        self.finish_rename()
        self.size = self.write(self.file, json.dumps(change) + "\n", self.size)

    def write(self, file, text, offset):
        data = text.encode()
        while data:
            written = os.pwrite(file, data, offset)
            data, offset = data[written:], offset + written
        os.fsync(file)
        return offset


class Peer:
    """Another node: the connection on which it is asked, and what a leader knows about it."""

    def __init__(self, name, answered):
        self.name, self.answered = name, answered
        self.writer, self.asked, self.number = None, {}, 0
        self.follows_from(1)

    def follows_from(self, index):
        self.next, self.match, self.step = index, 0, 1
        self.heard, self.sent = time.monotonic(), 0
        # the entries or the piece of a snapshot that wait for an answer, and since when
        self.open, self.opened = None, 0
        self.snapshot, self.offset = None, 0

    async def connect(self):
        host, port = ADDRESSES[self.name].rsplit(":", 1)
        while True:
            try:
                reader, self.writer = await asyncio.wait_for(
                    asyncio.open_connection(host, port, limit=LINE), SILENCE / 2
                )
                while await self.read(reader):
                    pass
            except (OSError, ValueError, asyncio.TimeoutError):
                pass
            if self.writer:
                self.writer.transport.abort()
            self.writer, self.open = None, None
            self.asked.clear()
            await asyncio.sleep(0.1)

    async def read(self, reader):
        try:
            line = await asyncio.wait_for(reader.readline(), SILENCE)
        except asyncio.TimeoutError:
            return not self.asked
        if line:
            answer = json.loads(line)
            request = self.asked.pop(answer["re"], None)
            if request:
                self.answered(self, request, answer)
        return line

    def takes_more(self):
        return self.writer and self.writer.transport.get_write_buffer_size() < PIECE

    def ask(self, request):
        if self.takes_more():
            self.number += 1
            self.asked[self.number] = request
            self.writer.write(json.dumps({"id": self.number, "from": ME, **request}).encode() + b"\n")


class Node:
    def __init__(self):
        self.role, self.leader, self.heard, self.elections, self.installed = "follower", None, -ELECTION_MAX, 0, 0
        self.peers = {name: Peer(name, self.answered) for name in ADDRESSES if name != ME}
        self.votes, self.queue, self.waiting, self.changing, self.guest = set(), [], {}, False, None
        self.incoming = None, ""
        self.wait_for_leader()
        self.term, self.vote = 0, None
        voters = [name for name in os.environ.get("RAFT_VOTERS", "").split(",") if name]
        first = {"voters": voters, "learners": [], "index": 0}
        self.change(
            {"snapshot": {"lastIncludedIndex": 0, "lastIncludedTerm": 0, "configuration": first, "data": '[{}, ""]'}}
        )
        self.journal = Journal(os.environ["RAFT_DATA"])
        for change in self.journal.read():
            self.change(change)
        self.store(self.snapshot, self.log[1:])

    # The state that survives. Each change is on the disk before it is made, and so before anybody is told.

    def remember(self, change):
        self.journal.append(change)
        self.change(change)

    def store(self, snapshot, entries):
        log = {"after": snapshot["lastIncludedIndex"], "entries": entries}
        changes = [{"snapshot": snapshot}, {"term": self.term, "vote": self.vote}, log, {"commit": self.commit}]
        self.journal.rewrite(changes)
        for change in changes:
            self.change(change)
        self.journal.finish_rename()

    def change(self, change):
        if "snapshot" in change:
            self.snapshot = change["snapshot"]
            self.start = self.commit = self.snapshot["lastIncludedIndex"]
            self.log = [{"term": self.snapshot["lastIncludedTerm"]}]  # then the entries after the snapshot
            self.registers, self.hash = json.loads(self.snapshot["data"])
            self.configurations = [self.snapshot["configuration"]]
        if "term" in change:
            self.term, self.vote = change["term"], change["vote"]
        if "entries" in change:
            after = change["after"]
            del self.log[after - self.start + 1 :]
            self.configurations = [known for known in self.configurations if known["index"] <= after]
            for entry in change["entries"]:
                self.log.append(entry)
                if "configuration" in entry:
                    members = {kind: entry["configuration"][kind] for kind in ("voters", "learners")}
                    self.configurations.append({**members, "index": self.last})
        if "commit" in change:
            self.advance(change["commit"])

    @property
    def last(self):
        return self.start + len(self.log) - 1

    @property
    def configuration(self):
        return self.configurations[-1]

    def term_at(self, index):
        return self.log[index - self.start]["term"]

    # What is committed is applied at once.

    def advance(self, commit):
        while self.commit < commit:
            self.commit += 1
            entry = self.log[self.commit - self.start]
            self.hash = hashlib.sha256((self.hash + json.dumps(entry, sort_keys=True)).encode()).hexdigest()[:16]
            result = self.apply(entry["command"]) if "command" in entry else None
            if self.commit in self.waiting:
                settle(self.waiting.pop(self.commit), result)

    def apply(self, command):
        key = command["key"]
        found = self.registers.get(key)
        if command["do"] == "read":
            return {"value": found}
        if command["do"] == "swap" and found != command["from"]:
            return {"swapped": False, "value": found}
        self.registers[key] = command["to"]
        return {"swapped": True} if command["do"] == "swap" else {}

    def learn_commit(self, commit):
        open_change = self.configuration["index"] > self.commit
        self.advance(commit)
        if open_change and self.configuration["index"] <= self.commit:
            if self.role == "leader" and ME not in self.configuration["voters"]:
                self.follow(None)
            # A removed node that is started again has to know that it was removed, or it would call elections.
            self.journal.append({"commit": self.commit})

    def compact(self):
        if self.commit > self.start:
            known = [configuration for configuration in self.configurations if configuration["index"] <= self.commit][
                -1
            ]
            snapshot = {
                "lastIncludedIndex": self.commit,
                "lastIncludedTerm": self.term_at(self.commit),
                "configuration": known,
            }
            self.store(
                {**snapshot, "data": json.dumps([self.registers, self.hash])}, self.log[self.commit - self.start + 1 :]
            )

    # Time

    async def run(self):
        while True:
            before = time.monotonic()
            await asyncio.sleep(COLLECT)
            if time.monotonic() > before + ELECTION_MIN / 2:
                self.wait_for_leader()  # This process stood still, and has not read yet what came meanwhile.
            try:
                self.tick()
            except OSError as error:
                print("the disk refuses:", error, flush=True)

    def tick(self):
        now = time.monotonic()
        if self.role == "leader":
            if self.reached_by_majority("heard", now) < now - ELECTION_MAX:
                return self.follow(None)
            self.append_requests()
            members = [name for known in self.configurations[-2:] for name in known["voters"] + known["learners"]]
            for name in {*members, self.guest} - {ME, None}:  # A removed node is told so.
                self.replicate(self.peers[name], now)
        elif now > self.deadline and self.may_lead():
            self.campaign()
        if self.commit - self.start >= SNAPSHOT_ENTRIES:
            self.compact()

    def wait_for_leader(self):
        self.deadline = time.monotonic() + random.uniform(ELECTION_MIN, ELECTION_MAX)

    def reached_by_majority(self, field, mine):
        voters = self.configuration["voters"]
        values = [mine if name == ME else getattr(self.peers[name], field) for name in voters]
        return sorted(values, reverse=True)[len(voters) // 2]

    # Elections

    def may_lead(self):
        """A voter may, and so may one whose removal is perhaps not committed (thesis 4.2.2)."""
        committed = max(known["index"] for known in self.configurations if known["index"] <= self.commit)
        return any(ME in known["voters"] for known in self.configurations if known["index"] >= committed)

    def campaign(self):
        self.remember({"term": self.term + 1, "vote": ME})
        self.role, self.leader, self.votes = "candidate", None, {ME}
        self.elections += 1
        self.wait_for_leader()
        for name in set(self.configuration["voters"]) - {ME}:
            self.peers[name].ask(
                {
                    "type": "RequestVote",
                    "term": self.term,
                    "lastLogIndex": self.last,
                    "lastLogTerm": self.term_at(self.last),
                }
            )
        self.count_votes()

    def count_votes(self):
        voters = set(self.configuration["voters"])
        if len(self.votes & voters) > len(voters) // 2:
            self.role, self.leader = "leader", ME
            print(f"leads in term {self.term}", flush=True)
            for peer in self.peers.values():
                peer.follows_from(self.last + 1)

    def follow(self, leader):
        led = self.role == "leader"
        self.role, self.leader = "follower", leader
        if led:
            self.wait_for_leader()
            for _, request in self.queue:
                settle(request, self.not_leader())
            for request in self.waiting.values():
                settle(request, Problem(504, "maybe", title="leadership was lost"))
            self.queue, self.waiting = [], {}

    def not_leader(self):
        return Problem(503, "not-leader", title=f"{ME} does not lead", leader=self.leader)

    def newer_term(self, term, vote=None):
        self.remember({"term": term, "vote": vote})
        self.follow(None)

    # Requests of peers. None is silence.

    def vote_for(self, request):
        hears = self.role == "leader" or time.monotonic() < self.heard + ELECTION_MIN
        if request["term"] < self.term or (hears and not request.get("transfer")):
            return None
        candidate, vote = request["from"], self.vote if request["term"] == self.term else None
        up_to_date = (request["lastLogTerm"], request["lastLogIndex"]) >= (self.term_at(self.last), self.last)
        granted = up_to_date and vote in (None, candidate)
        if request["term"] > self.term:
            self.newer_term(request["term"], candidate if granted else None)
        elif granted and vote is None:
            self.remember({"term": self.term, "vote": candidate})
        if granted:
            self.wait_for_leader()
            return {"voteGranted": True}

    def hear(self, request):
        if request["term"] > self.term:
            self.newer_term(request["term"])
        self.follow(request["from"])
        self.wait_for_leader()
        self.heard = time.monotonic()

    def append(self, request):
        if request["term"] < self.term:
            return {"success": False}
        self.hear(request)
        before, entries = request["prevLogIndex"], request["entries"][: 1 if "takes-one-entry" in HABITS else None]
        end = before + len(entries)
        if before > self.last or (before >= self.start and self.term_at(before) != request["prevLogTerm"]):
            return {"success": False}
        new = [
            index
            for index in range(max(before, self.start) + 1, end + 1)
            if index > self.last or self.term_at(index) != entries[index - before - 1]["term"]
        ]
        if new:
            assert new[0] > self.commit, "a committed entry is never replaced"
            self.remember({"after": new[0] - 1, "entries": entries[new[0] - before - 1 :]})
        self.learn_commit(min(request["leaderCommit"], self.last if "commits-to-its-end" in HABITS else end))
        return {"success": True, "matchIndex": end}

    def install(self, request):
        if request["term"] < self.term:
            return {}
        self.hear(request)
        index, term = request["lastIncludedIndex"], request["lastIncludedTerm"]
        if index <= self.commit:
            self.journal.finish_rename()
            return {}
        source, text = self.incoming if request["offset"] else ((request["term"], index), "")
        if source != (request["term"], index) or len(text) != request["offset"]:
            return {"nextOffset": len(text) if source == (request["term"], index) else 0}
        self.incoming = source, text + request["data"]
        if request["done"]:
            follows = index <= self.last and self.term_at(index) == term
            snapshot = {"lastIncludedIndex": index, "lastIncludedTerm": term, "configuration": request["configuration"]}
            self.store({**snapshot, "data": self.incoming[1]}, self.log[index - self.start + 1 :] if follows else [])
            self.incoming = None, ""
            self.installed += 1
        return {}

    async def serve_peer(self, reader, writer):
        handlers = {"RequestVote": self.vote_for, "AppendEntries": self.append, "InstallSnapshot": self.install}

        def send(answer):
            if not writer.is_closing():
                writer.write(json.dumps(answer).encode() + b"\n")

        try:
            while line := await reader.readline():
                request, term = json.loads(line), self.term
                try:
                    answer = handlers.get(request["type"], lambda _: None)(request)
                except OSError as error:
                    print("the disk refuses:", error, flush=True)
                    continue
                if answer is not None:
                    old = request["type"] == "RequestVote" and "votes-in-the-old-term" in HABITS
                    line = {"re": request["id"], "term": term if old else self.term, **answer}
                    asyncio.get_running_loop().call_later(random.uniform(*ANSWER_DELAY), send, line)
        except (ConnectionError, ValueError):
            pass
        finally:
            writer.close()

    # A leader and its followers

    def append_requests(self):
        if self.queue:
            requests, self.queue = self.queue, []
            try:
                self.remember({"after": self.last, "entries": [{"term": self.term, **entry} for entry, _ in requests]})
            except OSError as error:
                for _, request in requests:
                    settle(request, Problem(504, "maybe", title=f"the disk refuses: {error}"))
                return
            self.waiting.update(enumerate((request for _, request in requests), self.last - len(requests) + 1))
            self.count_copies()

    def replicate(self, peer, now):
        waits = peer.open and now < peer.opened + ELECTION_MAX
        news = peer.next <= self.last and not waits
        if not peer.takes_more() or (not news and now < peer.sent + HEARTBEAT):
            return
        if news and peer.next <= self.start:
            peer.snapshot = peer.snapshot or self.snapshot
            data, end = peer.snapshot["data"], peer.offset + PIECE
            piece = {"offset": peer.offset, "data": data[peer.offset : end], "done": end >= len(data)}
            request = {"type": "InstallSnapshot", "term": self.term, **peer.snapshot, **piece}
        else:
            before = max(peer.next - 1, self.start)
            entries = self.log[before - self.start + 1 :][:APPEND_ENTRIES] if news else []
            place = {"prevLogIndex": before, "prevLogTerm": self.term_at(before)}
            commit = min(self.commit, before + len(entries)) if "commits-to-its-end" in HABITS else self.commit
            request = {"type": "AppendEntries", "term": self.term, **place, "entries": entries, "leaderCommit": commit}
        peer.ask(request)
        peer.sent = now
        if news:
            peer.open, peer.opened = request, now

    def answered(self, peer, request, answer):
        """Takes an answer. One to a request of an earlier term tells nothing but its own term."""
        if answer["term"] > self.term:
            self.newer_term(answer["term"])
        elif request["term"] == self.term and self.role == "candidate" and answer.get("voteGranted"):
            self.votes.add(peer.name)
            self.count_votes()
        elif request["term"] == self.term and self.role == "leader" and request["type"] != "RequestVote":
            peer.heard = time.monotonic()
            if request is peer.open:
                peer.open = None
            if request["type"] == "InstallSnapshot":
                self.piece_taken(peer, request, answer)
            elif answer["success"]:
                self.has_entries(peer, answer.get("matchIndex", request["prevLogIndex"] + len(request["entries"])))
            elif request["prevLogIndex"] == peer.next - 1 > peer.match:
                # Twice as far back each time: what the follower has already does no harm.
                peer.next, peer.step = max(peer.next - peer.step, peer.match + 1), peer.step * 2

    def piece_taken(self, peer, request, answer):
        peer.offset = answer.get("nextOffset", request["offset"] + len(request["data"]))
        if request["done"] and "nextOffset" not in answer:
            peer.snapshot, peer.offset = None, 0
            self.has_entries(peer, request["lastIncludedIndex"])

    def has_entries(self, peer, index):
        peer.match = max(peer.match, min(index, self.last))
        peer.next, peer.step = peer.match + 1, 1
        self.count_copies()

    def count_copies(self):
        """Only an entry of this term is committed by counting, and with it all before (Raft 5.4.2)."""
        index = self.reached_by_majority("match", self.last)
        if index > self.commit and self.term_at(index) == self.term:
            self.learn_commit(index)

    # Requests of clients

    async def propose(self, **entry):
        if self.role != "leader":
            raise self.not_leader()
        request = asyncio.get_running_loop().create_future()
        self.queue.append((entry, request))
        return await request

    def status(self):
        place = (
            "follower"
            if ME in self.configuration["voters"]
            else "learner"
            if ME in self.configuration["learners"]
            else "idle"
        )
        return {
            "id": ME,
            "role": place if self.role == "follower" else self.role,
            "term": self.term,
            "leader": self.leader,
            "features": ["membership", "snapshot", "rpc"],
            "commitIndex": self.commit,
            "appliedIndex": self.commit,
            "lastLogIndex": self.last,
            "snapshotIndex": self.start,
            "appliedHash": self.hash,
            "voters": self.configuration["voters"],
            "learners": self.configuration["learners"],
            "configIndex": self.configuration["index"],
            "snapshotsInstalled": self.installed,
            "electionsStarted": self.elections,
        }

    def membership(self):
        return {**self.configuration, "joint": None}

    async def change_membership(self, replaced, voters, learners):
        if self.role != "leader":
            raise self.not_leader()
        term, old = self.term, self.configuration
        if self.changing or old["index"] > self.commit or self.term_at(self.commit) != term:
            raise Problem(409, "change-in-progress")
        if replaced != f'"{old["index"]}"':
            raise Problem(412, "stale-configuration")
        new = set(voters) - set(old["voters"])
        if len(new | (set(old["voters"]) - set(voters))) > 1:
            raise Problem(501, "unsupported", title="one voter at a time")
        self.changing = True
        try:
            if not new and set(voters) == set(old["voters"]) and set(learners) == set(old["learners"]):
                await self.propose(command={"do": "read", "key": ""})  # Nothing changes, if this node still leads.
            else:
                for name in new:
                    await self.catch_up(self.peers[name], term)
                await self.propose(configuration={"voters": voters, "learners": learners})
        finally:
            self.changing, self.guest = False, None
        return self.membership()

    async def catch_up(self, peer, term):
        """A new voter has the log before it counts: rounds, until one is shorter than an election time-out (thesis 4.2.1)."""
        self.guest, began, took = peer.name, time.monotonic(), ELECTION_MIN
        while took >= ELECTION_MIN:
            start, goal = time.monotonic(), self.last
            while peer.match < goal or peer.heard < start:
                await asyncio.sleep(COLLECT)
                if self.role != "leader" or self.term != term:
                    raise self.not_leader()
                if time.monotonic() > began + CATCH_UP:
                    raise Problem(504, "maybe", title=f"{peer.name} does not catch up")
            took = time.monotonic() - start


def settle(request, result):
    if isinstance(result, Problem):
        request.set_exception(result)
    else:
        request.set_result(result)


def bad(title):
    return Problem(400, "bad-request", title=title)


def fields(headers, body, *names):
    """The JSON object of a request, which has these fields and no others."""
    if headers.get("content-type", "").split(";")[0].strip().lower() != "application/json":
        raise Problem(415, "unsupported-media-type")
    try:
        found = json.loads(body)
    except (ValueError, RecursionError):
        raise bad("the body is not JSON") from None
    if not isinstance(found, dict) or set(found) != set(names):
        raise bad(f"the body is an object with {' and '.join(names)}")
    return [found[name] for name in names]


def check_value(value):
    if not isinstance(value, str):
        raise bad("a value is a string")
    try:
        if len(value.encode()) > VALUE:
            raise Problem(413, "too-large")
    except UnicodeEncodeError:
        raise bad("a value is Unicode") from None


async def route(node, method, path, headers, body):
    """Answers a call with a status and a body."""
    calls = {
        r"/status": {"GET"},
        r"/membership": {"GET", "PUT"},
        r"/snapshot": {"POST"},
        r"/leader": {"POST"},
        r"/registers/[^/]*": {"GET", "PUT"},
        r"/registers/[^/]*/cas": {"POST"},
    }
    methods = next((calls[call] for call in calls if re.fullmatch(call, path)), None)
    if not methods:
        raise Problem(404, "not-found")
    if method not in methods:
        raise Problem(405, "method-not-allowed")
    if path == "/status":
        return 200, node.status()
    if path.startswith("/registers/"):
        key = urllib.parse.unquote(path.split("/")[2])
        if not re.fullmatch(r"[A-Za-z0-9._-]{1,256}", key) or key in (".", ".."):
            raise bad("no such key")
        if method == "GET":
            return 200, await node.propose(command={"do": "read", "key": key})
        if method == "PUT":
            [to] = fields(headers, body, "value")
            check_value(to)
            return 200, await node.propose(command={"do": "write", "key": key, "to": to})
        old, to = fields(headers, body, "from", "to")
        for value in (to,) if old is None else (old, to):
            check_value(value)
        return 200, await node.propose(command={"do": "swap", "key": key, "from": old, "to": to})
    if method == "GET":
        return 200, node.membership()
    if headers.get("authorization") != f"Bearer {TOKEN}":
        raise Problem(401, "unauthorized")
    if path == "/leader":
        raise Problem(501, "unsupported")
    if path == "/snapshot":
        node.compact()
        return 202, {}
    if "if-match" not in headers:
        raise Problem(428, "precondition-required")
    voters, learners = fields(headers, body, "voters", "learners")
    if not all(
        isinstance(names, list) and all(isinstance(name, str) and name in ADDRESSES for name in names)
        for names in (voters, learners)
    ):
        raise bad("voters and learners are lists of names out of RAFT_PEERS")
    if not voters or len({*voters, *learners}) < len(voters) + len(learners):
        raise bad("there is a voter, and each name stands once")
    return 200, await node.change_membership(headers["if-match"], voters, learners)


async def serve_client(node, reader, writer):
    try:
        while True:
            first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1").split("\r\n")
            method, target, _ = first.split(" ")
            headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
            length = int(headers.get("content-length", 0))
            kind = "application/json"
            try:
                if length > BODY:
                    raise Problem(413, "too-large")
                status, answer = await route(
                    node, method, target.split("?")[0], headers, await reader.readexactly(length)
                )
            except Problem as problem:
                status, answer, kind = problem.status, problem.body, "application/problem+json"
            text = json.dumps(answer).encode()
            tag = f'etag: "{answer["index"]}"\r\n' if "index" in answer else ""
            writer.write(
                f"HTTP/1.1 {status} \r\ncontent-type: {kind}\r\n{tag}content-length: {len(text)}\r\n\r\n".encode()
                + text
            )
            await writer.drain()
            if length > BODY or headers.get("connection", "").lower() == "close":
                return
    except (OSError, EOFError, ValueError, asyncio.LimitOverrunError):
        pass
    finally:
        writer.close()


async def main():
    node = Node()

    async def listen(variable, serve, **options):
        host, port = os.environ[variable].rsplit(":", 1)
        return await asyncio.start_server(serve, host, int(port), backlog=512, **options)

    servers = [
        await listen("RAFT_LISTEN_CLIENT", lambda reader, writer: serve_client(node, reader, writer)),
        await listen("RAFT_LISTEN_PEER", node.serve_peer, limit=LINE),
    ]
    await asyncio.gather(
        node.run(), *(peer.connect() for peer in node.peers.values()), *(server.serve_forever() for server in servers)
    )


asyncio.run(main())
