"""A correct Raft node whose design differs from the other nodes in this repository.

It shows that the test cases require only what Raft requires. Its design choices are:

- No PreVote. A leader, and a voter that is in contact with one, ignore vote requests (thesis 4.2.3).
- No no-op entry at the start of a term. Older entries are committed along with the next client request.
- A configuration takes effect as soon as it is in the log (thesis 4.1).
- Reads go through the log.
- Client requests are batched, and only one AppendEntries per peer is in flight.
- Responses to peers are delayed. A vote is refused by not responding, and a rejected append has no conflict hint.
- All state is in one file, with a line per change. The line is flushed before the change is applied.

Each command-line argument enables one more behaviour that Raft allows:

- `takes-one-entry`: it accepts only one entry of each append, and reports that in `matchIndex`.
- `votes-in-the-old-term`: a vote response carries the term that the node had before the request.
- `commits-to-its-end`: a follower commits up to the end of its log. This is safe because, as leader, the node never
  sends a commit index beyond the entries of the same request. It is safe only if the follower has accepted all of
  those entries, because its log may otherwise still have entries that they replace.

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

VARIANTS = set(sys.argv[1:])
assert VARIANTS <= {"takes-one-entry", "votes-in-the-old-term", "commits-to-its-end"}, VARIANTS
ME = os.environ["RAFT_ID"]
ADDRESSES = dict(peer.split("=") for peer in os.environ["RAFT_PEERS"].split(","))
TOKEN = os.environ.get("RAFT_CLUSTER_TOKEN", "")
HEARTBEAT = int(os.environ.get("RAFT_HEARTBEAT_MS", "50")) / 1000
ELECTION_MIN, ELECTION_MAX = (int(ms) / 1000 for ms in os.environ.get("RAFT_ELECTION_MS", "150-300").split("-"))
SNAPSHOT_ENTRIES = int(os.environ.get("RAFT_SNAPSHOT_ENTRIES", "1000"))
COLLECT = 0.02  # seconds for which client requests are batched
RESPONSE_DELAY = 0.01, 0.03
SILENCE = 1  # seconds without a response after which the node reconnects
CATCH_UP = 30
LINE = 16 << 20
APPEND_ENTRIES = 20  # entries per request; they fit into LINE bytes even with two escaped 64 KiB values each
CHUNK = 1 << 20
VALUE = 64 << 10
BODY = 2 << 20


class Problem(Exception):
    """An error response. docs/reference/contract.md lists the kinds."""

    def __init__(self, status, kind, **fields):
        self.status, self.body = status, {"type": kind, "status": status, **fields}


class Journal:
    """A file with one change per line. A change that failed to be written is overwritten by the next one."""

    def __init__(self, folder):
        self.folder, self.path = os.open(folder, os.O_RDONLY), os.path.join(folder, "journal")

    def read(self):
        try:
            with open(self.path, "rb") as file:
                for line in file:
                    yield json.loads(line)
        except (FileNotFoundError, ValueError):
            return  # Only the last line can be torn, because each line was flushed before the next one.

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
    """The connection to another node, and the leader's replication state for it."""

    def __init__(self, name, on_response):
        self.name, self.on_response = name, on_response
        self.writer, self.pending, self.number = None, {}, 0
        self.follows_from(1)

    def follows_from(self, index):
        self.next, self.match, self.step = index, 0, 1
        self.last_contact, self.sent = time.monotonic(), 0
        # the entries or the snapshot chunk in flight, and when they were sent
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
            self.pending.clear()
            await asyncio.sleep(0.1)

    async def read(self, reader):
        try:
            line = await asyncio.wait_for(reader.readline(), SILENCE)
        except asyncio.TimeoutError:
            return not self.pending
        if line:
            response = json.loads(line)
            request = self.pending.pop(response["re"], None)
            if request:
                self.on_response(self, request, response)
        return line

    def takes_more(self):
        return self.writer and self.writer.transport.get_write_buffer_size() < CHUNK

    def call(self, request):
        if self.takes_more():
            self.number += 1
            self.pending[self.number] = request
            self.writer.write(json.dumps({"id": self.number, "from": ME, **request}).encode() + b"\n")


class Node:
    def __init__(self):
        self.role, self.leader, self.last_contact = "follower", None, -ELECTION_MAX
        self.elections, self.installed = 0, 0
        self.peers = {name: Peer(name, self.on_response) for name in ADDRESSES if name != ME}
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

    # Persistent state. Each change is flushed before it is applied, and so before any response depends on it.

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
            self.log = [{"term": self.snapshot["lastIncludedTerm"]}]  # log[0] is a placeholder for the snapshot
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

    # Committed entries are applied immediately.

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
            # A removed node must remember its removal after a restart, or it would start elections.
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

    # Timers

    async def run(self):
        while True:
            before = time.monotonic()
            await asyncio.sleep(COLLECT)
            if time.monotonic() > before + ELECTION_MIN / 2:
                self.wait_for_leader()  # The process was stalled, so heartbeats may be waiting to be read.
            try:
                self.tick()
            except OSError as error:
                print("disk write failed:", error, flush=True)

    def tick(self):
        now = time.monotonic()
        if self.role == "leader":
            if self.reached_by_majority("last_contact", now) < now - ELECTION_MAX:
                return self.follow(None)
            self.append_requests()
            members = [name for known in self.configurations[-2:] for name in known["voters"] + known["learners"]]
            for name in {*members, self.guest} - {ME, None}:  # Includes just-removed nodes, so they learn of it.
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
        """Returns whether this node is a voter, or its removal might still be uncommitted (thesis 4.2.2)."""
        committed = max(known["index"] for known in self.configurations if known["index"] <= self.commit)
        return any(ME in known["voters"] for known in self.configurations if known["index"] >= committed)

    def campaign(self):
        self.remember({"term": self.term + 1, "vote": ME})
        self.role, self.leader, self.votes = "candidate", None, {ME}
        self.elections += 1
        self.wait_for_leader()
        for name in set(self.configuration["voters"]) - {ME}:
            self.peers[name].call(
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
            print(f"became leader of term {self.term}", flush=True)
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
        return Problem(503, "not-leader", title=f"{ME} is not the leader", leader=self.leader)

    def newer_term(self, term, vote=None):
        self.remember({"term": term, "vote": vote})
        self.follow(None)

    # RPC handlers. Returning None sends no response.

    def vote_for(self, request):
        has_leader = self.role == "leader" or time.monotonic() < self.last_contact + ELECTION_MIN
        if request["term"] < self.term or (has_leader and not request.get("transfer")):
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

    def on_leader_contact(self, request):
        if request["term"] > self.term:
            self.newer_term(request["term"])
        self.follow(request["from"])
        self.wait_for_leader()
        self.last_contact = time.monotonic()

    def append(self, request):
        if request["term"] < self.term:
            return {"success": False}
        self.on_leader_contact(request)
        before, entries = request["prevLogIndex"], request["entries"][: 1 if "takes-one-entry" in VARIANTS else None]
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
        trusts_commit = "commits-to-its-end" in VARIANTS and len(entries) == len(request["entries"])
        self.learn_commit(min(request["leaderCommit"], self.last if trusts_commit else end))
        return {"success": True, "matchIndex": end}

    def install(self, request):
        if request["term"] < self.term:
            return {}
        self.on_leader_contact(request)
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

        def send(response):
            if not writer.is_closing():
                writer.write(json.dumps(response).encode() + b"\n")

        try:
            while line := await reader.readline():
                request, term = json.loads(line), self.term
                try:
                    response = handlers.get(request["type"], lambda _: None)(request)
                except OSError as error:
                    print("disk write failed:", error, flush=True)
                    continue
                if response is not None:
                    old = request["type"] == "RequestVote" and "votes-in-the-old-term" in VARIANTS
                    line = {"re": request["id"], "term": term if old else self.term, **response}
                    asyncio.get_running_loop().call_later(random.uniform(*RESPONSE_DELAY), send, line)
        except (ConnectionError, ValueError):
            pass
        finally:
            writer.close()

    # Replication

    def append_requests(self):
        if self.queue:
            requests, self.queue = self.queue, []
            try:
                self.remember({"after": self.last, "entries": [{"term": self.term, **entry} for entry, _ in requests]})
            except OSError as error:
                for _, request in requests:
                    settle(request, Problem(504, "maybe", title=f"disk write failed: {error}"))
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
            data, end = peer.snapshot["data"], peer.offset + CHUNK
            chunk = {"offset": peer.offset, "data": data[peer.offset : end], "done": end >= len(data)}
            request = {"type": "InstallSnapshot", "term": self.term, **peer.snapshot, **chunk}
        else:
            before = max(peer.next - 1, self.start)
            entries = self.log[before - self.start + 1 :][:APPEND_ENTRIES] if news else []
            place = {"prevLogIndex": before, "prevLogTerm": self.term_at(before)}
            commit = min(self.commit, before + len(entries)) if "commits-to-its-end" in VARIANTS else self.commit
            request = {"type": "AppendEntries", "term": self.term, **place, "entries": entries, "leaderCommit": commit}
        peer.call(request)
        peer.sent = now
        if news:
            peer.open, peer.opened = request, now

    def on_response(self, peer, request, response):
        """Handles a response. If the request was from an earlier term, only the response's term matters."""
        if response["term"] > self.term:
            self.newer_term(response["term"])
        elif request["term"] == self.term and self.role == "candidate" and response.get("voteGranted"):
            self.votes.add(peer.name)
            self.count_votes()
        elif request["term"] == self.term and self.role == "leader" and request["type"] != "RequestVote":
            peer.last_contact = time.monotonic()
            if request is peer.open:
                peer.open = None
            if request["type"] == "InstallSnapshot":
                self.chunk_taken(peer, request, response)
            elif response["success"]:
                self.has_entries(peer, response.get("matchIndex", request["prevLogIndex"] + len(request["entries"])))
            elif request["prevLogIndex"] == peer.next - 1 > peer.match:
                # Back off twice as far each time. Resending entries that the follower has is harmless.
                peer.next, peer.step = max(peer.next - peer.step, peer.match + 1), peer.step * 2

    def chunk_taken(self, peer, request, response):
        peer.offset = response.get("nextOffset", request["offset"] + len(request["data"]))
        if request["done"] and "nextOffset" not in response:
            peer.snapshot, peer.offset = None, 0
            self.has_entries(peer, request["lastIncludedIndex"])

    def has_entries(self, peer, index):
        peer.match = max(peer.match, min(index, self.last))
        peer.next, peer.step = peer.match + 1, 1
        self.count_copies()

    def count_copies(self):
        """Commits the highest entry that a majority has, if it is from the current term (Raft 5.4.2)."""
        index = self.reached_by_majority("match", self.last)
        if index > self.commit and self.term_at(index) == self.term:
            self.learn_commit(index)

    # Client requests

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
            raise Problem(501, "unsupported", title="only one voter can change at a time")
        self.changing = True
        try:
            if not new and set(voters) == set(old["voters"]) and set(learners) == set(old["learners"]):
                await self.propose(command={"do": "read", "key": ""})  # Nothing to change, so only confirm leadership.
            else:
                for name in new:
                    await self.catch_up(self.peers[name], term)
                await self.propose(configuration={"voters": voters, "learners": learners})
        finally:
            self.changing, self.guest = False, None
        return self.membership()

    async def catch_up(self, peer, term):
        """Replicates to a new voter in rounds, until a round is shorter than an election timeout (thesis 4.2.1)."""
        self.guest, began, took = peer.name, time.monotonic(), ELECTION_MIN
        while took >= ELECTION_MIN:
            start, goal = time.monotonic(), self.last
            while peer.match < goal or peer.last_contact < start:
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
    """Parses a request body, which must be a JSON object with exactly these fields."""
    if headers.get("content-type", "").split(";")[0].strip().lower() != "application/json":
        raise Problem(415, "unsupported-media-type")
    try:
        found = json.loads(body)
    except (ValueError, RecursionError):
        raise bad("the body is not JSON") from None
    if not isinstance(found, dict) or set(found) != set(names):
        raise bad(f"the body must be an object with {' and '.join(names)}")
    return [found[name] for name in names]


def check_value(value):
    if not isinstance(value, str):
        raise bad("a value must be a string")
    try:
        if len(value.encode()) > VALUE:
            raise Problem(413, "too-large")
    except UnicodeEncodeError:
        raise bad("a value must be valid Unicode") from None


async def route(node, method, path, headers, body):
    """Handles an HTTP request, and returns the status and the body."""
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
            raise bad("invalid key")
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
        raise bad("voters and learners must be lists of names from RAFT_PEERS")
    if not voters or len({*voters, *learners}) < len(voters) + len(learners):
        raise bad("there must be a voter, and no name may appear twice")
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
                status, response = await route(
                    node, method, target.split("?")[0], headers, await reader.readexactly(length)
                )
            except Problem as problem:
                status, response, kind = problem.status, problem.body, "application/problem+json"
            text = json.dumps(response).encode()
            tag = f'etag: "{response["index"]}"\r\n' if "index" in response else ""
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
