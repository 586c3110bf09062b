#!/usr/bin/env python3
"""A starter: a node that answers the contract (docs/contract.md) and has no consensus yet.

Each node keeps a map of its own, so that the cluster has as many truths as nodes. Chapters 1 to 4 are done. Chapters 5 to 7 are yours; STAGES.md
lists the steps in their order, each with the command that shows that it is done.
"""

import json
import os
import re
import signal
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Optional
from urllib.parse import unquote_to_bytes

from calls import Json, Peer, serve_calls

# ---- Chapter 1: the settings from the environment.

ME = os.environ["RAFT_ID"]
# name -> host:port, as this node dials it
ADDRESSES = dict(part.split("=", 1) for part in os.environ["RAFT_PEERS"].split(","))
PEERS = {name: Peer(ME, address) for name, address in ADDRESSES.items() if name != ME}
VOTERS = [name for name in os.environ.get("RAFT_VOTERS", "").split(",") if name]
HOST, PORT = os.environ["RAFT_LISTEN_CLIENT"].rsplit(":", 1)
DATA = os.environ["RAFT_DATA"]
HEARTBEAT_MS = int(os.environ.get("RAFT_HEARTBEAT_MS", "50"))
ELECTION_MS = [int(ms) for ms in os.environ.get("RAFT_ELECTION_MS", "150-300").split("-")]
# All of them but the first and the client address are for the chapters to come.


def trace(kind: str, **fields: Any) -> None:
    """Prints what this node does, in one piece and at once, so that the lab can say which rule of Raft was broken (docs/trace.md)."""
    if os.environ.get("RAFT_TRACE") == "on":
        print(json.dumps({"raft": kind, **fields}) + "\n", end="", flush=True)


# ---- Chapter 2: the state machine.


class Registers:
    """One map, and a lock, because each connection has a thread of its own."""

    def __init__(self) -> None:
        self.values: dict[str, str] = {}
        self.lock = threading.Lock()

    def read(self, key: str) -> Optional[str]:
        with self.lock:
            return self.values.get(key)

    def write(self, key: str, value: str) -> Json:
        with self.lock:
            self.values[key] = value
            return {}

    def compare_and_set(self, key: str, old: Optional[str], new: str) -> Json:
        with self.lock:
            current = self.values.get(key)
            if current != old:
                return {"swapped": False, "value": current}
            self.values[key] = new
            return {"swapped": True}


registers = Registers()


# ---- Chapter 3: the contract's HTTP side.

VALUE_BYTES_MAX = 64 * 1024
BODY_BYTES_MAX = 1024 * 1024
KEY = re.compile(r"[A-Za-z0-9._-]{1,256}")


class Problem(Exception):
    """An answer that says no. Chapter 6 is about which "no" may be said when."""

    def __init__(self, status: int, type_: str, title: str, **more: Any) -> None:
        super().__init__(title)
        self.status = status
        self.body = {"type": type_, "title": title, "status": status, **more}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # keep-alive
    disable_nagle_algorithm = True  # an answer goes out at once

    def do(self) -> None:
        try:
            body = self.read_body()
            status, answer = self.route(body)
            self.reply(status, answer, "application/json")
        except Problem as problem:
            self.reply(problem.status, problem.body, "application/problem+json")

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = do_PATCH = do_OPTIONS = do

    def route(self, body: bytes) -> tuple[int, Json]:
        path = self.path.partition("?")[0]
        parts = path.split("/")[1:]
        if path == "/status":
            self.allow("GET", "HEAD")
            return 200, status()
        if parts[0] == "registers" and len(parts) == 2:
            self.allow("GET", "HEAD", "PUT")
            key = key_of(parts[1])
            if self.command != "PUT":
                return 200, {"value": registers.read(key)}
            fields = self.fields(body, "value")
            return 200, registers.write(key, value_of(fields, "value"))
        if parts[0] == "registers" and len(parts) == 3 and parts[2] == "cas":
            self.allow("POST")
            key = key_of(parts[1])
            fields = self.fields(body, "from", "to")
            old = None if fields["from"] is None else value_of(fields, "from")
            return 200, registers.compare_and_set(key, old, value_of(fields, "to"))
        raise Problem(404, "not-found", f"there is no {path} here")

    def allow(self, *methods: str) -> None:
        if self.command not in methods:
            raise Problem(405, "method-not-allowed", f"this takes {', '.join(methods)}")

    def read_body(self) -> bytes:
        length = int(self.headers.get("content-length") or 0)
        if length > BODY_BYTES_MAX:
            self.close_connection = True
            raise Problem(413, "too-large", f"a body is at most {BODY_BYTES_MAX} bytes long")
        return self.rfile.read(length)

    def fields(self, body: bytes, *names: str) -> Json:
        media_type, _, parameter = (self.headers.get("content-type") or "").lower().partition(";")
        if media_type.strip() != "application/json" or parameter.strip() not in ("", "charset=utf-8"):
            raise Problem(415, "unsupported-media-type", "a body is application/json")
        try:
            fields = json.loads(body.decode("utf-8"))
        except (ValueError, RecursionError):
            raise Problem(400, "bad-request", "the body is not JSON") from None
        if not isinstance(fields, dict) or sorted(fields) != sorted(names):
            raise Problem(400, "bad-request", f"the body is an object with {' and '.join(names)}")
        return fields

    def reply(self, status: int, answer: Json, content_type: str) -> None:
        text = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("content-type", content_type)
        self.send_header("content-length", str(len(text)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(text)

    def log_message(self, format: str, *_: Any) -> None:
        pass  # the node's output goes to nodes/<id>.log: print whatever helps you


def key_of(part: str) -> str:
    key = unquote_to_bytes(part).decode("latin-1")
    if not KEY.fullmatch(key) or key in (".", ".."):
        raise Problem(400, "bad-request", "a key is 1 to 256 characters out of A-Z a-z 0-9 . _ -, and not . or ..")
    return key


def value_of(fields: Json, name: str) -> str:
    value = fields[name]
    if not isinstance(value, str):
        raise Problem(400, "bad-request", f"{name} must be a string")
    try:
        length = len(value.encode("utf-8"))
    except UnicodeEncodeError:
        raise Problem(400, "bad-request", f"{name} holds half of a surrogate pair") from None
    if length > VALUE_BYTES_MAX:
        raise Problem(413, "too-large", f"{name} is longer than {VALUE_BYTES_MAX} bytes")
    return value


# ---- Chapter 4: the disk.


class Journal:
    """Records that survive a power cut: a line of JSON each, flushed before `append` returns."""

    def __init__(self, path: str) -> None:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        self.file = open(path, "ab+")
        self.file.seek(0)
        lines = self.file.read().split(b"\n")
        self.records = [json.loads(line) for line in lines[:-1]]
        # A crash cut the last line short, before anybody was told of it.
        self.file.truncate(self.file.tell() - len(lines[-1]))
        self.flush()
        folder = os.open(os.path.dirname(path), os.O_RDONLY)
        os.fsync(folder)  # or the file itself may be gone
        os.close(folder)

    def append(self, *records: Any) -> None:
        self.file.write(b"".join(json.dumps(record).encode() + b"\n" for record in records))
        self.flush()

    def flush(self) -> None:
        self.file.flush()
        os.fsync(self.file.fileno())


# journal = Journal(os.path.join(DATA, "journal"))


# ---- Chapter 5: elections (Raft §5.2, §5.4.1). Yours.
#
# Keep a term, a vote and a role, and ask for votes when no leader was heard for a time drawn from ELECTION_MS:
#
#     answer = PEERS["n2"].call("RequestVote", term=5, lastLogIndex=12, lastLogTerm=4)  # None if none comes in half a second
#
# Term and vote go into the journal before any answer that rests on them. In between, when they are on disk and nobody has heard of them yet,
# tell the lab:
#
#     trace("vote", term=term, vote=vote)
#
# docs/trace.md has the other lines, for the chapters to come. When you print them all, list the feature "trace" below. When the next two
# functions do what Figure 2 says, list "rpc": the lab can then ask your node each rule of the paper.


def request_vote(request: Json) -> Json:
    """The receiver's part of RequestVote in Figure 2. docs/rpc.md has the fields of request and answer."""
    return {"term": 0, "voteGranted": False}


def append_entries(request: Json) -> Json:
    """The receiver's part of AppendEntries. Without entries it is a heartbeat. Chapter 6 is about the others."""
    return {"term": 0, "success": False}


def status() -> Json:
    """Chapter 5 writes this. Until then there is no leader, and every node says so."""
    return {"id": ME, "role": "follower", "term": 0, "leader": None, "features": []}


# ---- Chapter 6: replication (Raft §5.3, §5.4.2). Yours.
#
# Writes go into the leader's log and its journal, then to the others, and into Registers when a majority has them: only then is the answer 200. A node that does not lead
# raises Problem(503, "not-leader", ..., leader="n2"), if it certainly appended nothing; from then on it is Problem(504, "maybe", ...).

# ---- Chapter 7: reads (thesis §6.4). Yours.
#
# A leader may have been deposed without knowing it. The first way that is right: put reads into the log as well.

# And then: list features in status(), one at a time. STAGES.md has their order.


class Server(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 256


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    serve_calls(os.environ["RAFT_LISTEN_PEER"], {"RequestVote": request_vote, "AppendEntries": append_entries})
    print(f"{ME} serves at {HOST}:{PORT}", flush=True)
    Server((HOST, int(PORT)), Handler).serve_forever()
