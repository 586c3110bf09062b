#!/usr/bin/env python3
"""A starter node. It implements the HTTP API (docs/contract.md), but no consensus yet.

Each node has its own map, so the nodes disagree with each other. Chapters 1 to 4 are done, and you
write chapters 5 to 7. README.md links to the labs, each with a command that checks it.
"""

import json
import os
import re
import signal
import sys
import threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer
from typing import Any, Optional
from urllib.parse import unquote_to_bytes

from calls import Json, Peer, serve_calls

# The lab kills nodes, which would lose the prints that are still in the buffer.
sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]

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
# Only the node ID and the client address matter so far. Your chapters will need the other settings.


def trace(kind: str, **fields: Any) -> None:
    """Prints and flushes a trace line (docs/trace.md), which lets the lab report which Raft rule
    was violated.
    """
    if os.environ.get("RAFT_TRACE") == "on":
        print(json.dumps({"raft": kind, **fields}) + "\n", end="", flush=True)


# ---- Chapter 2: the state machine.


class Registers:
    """A map with a lock, because each connection runs in its own thread."""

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


# ---- Chapter 3: the HTTP API.

VALUE_BYTES_MAX = 64 * 1024
BODY_BYTES_MAX = 1024 * 1024
KEY = re.compile(r"[A-Za-z0-9._-]{1,256}")


class Problem(Exception):
    """An error response. Chapter 6 explains when each error is allowed."""

    def __init__(self, status: int, type_: str, title: str, **more: Any) -> None:
        super().__init__(title)
        self.status = status
        self.body = {"type": type_, "title": title, "status": status, **more}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # keep-alive
    disable_nagle_algorithm = True  # send responses without delay

    def do(self) -> None:
        try:
            body = self.read_body()
            status, response = self.route(body)
            self.reply(status, response, "application/json")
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
            raise Problem(405, "method-not-allowed", f"allowed methods: {', '.join(methods)}")

    def read_body(self) -> bytes:
        length = int(self.headers.get("content-length") or 0)
        if length > BODY_BYTES_MAX:
            self.close_connection = True
            raise Problem(413, "too-large", f"the body must be at most {BODY_BYTES_MAX} bytes long")
        return self.rfile.read(length)

    def fields(self, body: bytes, *names: str) -> Json:
        media_type, _, parameter = (self.headers.get("content-type") or "").lower().partition(";")
        if media_type.strip() != "application/json" or parameter.strip() not in ("", "charset=utf-8"):
            raise Problem(415, "unsupported-media-type", "the body must be application/json")
        try:
            fields = json.loads(body.decode("utf-8"))
        except (ValueError, RecursionError):
            raise Problem(400, "bad-request", "the body is not JSON") from None
        if not isinstance(fields, dict) or sorted(fields) != sorted(names):
            raise Problem(400, "bad-request", f"the body must be an object with {' and '.join(names)}")
        return fields

    def reply(self, status: int, response: Json, content_type: str) -> None:
        text = json.dumps(response).encode()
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
        raise Problem(400, "bad-request", "a key must be 1 to 256 characters from A-Z a-z 0-9 . _ -, and not . or ..")
    return key


def value_of(fields: Json, name: str) -> str:
    value = fields[name]
    if not isinstance(value, str):
        raise Problem(400, "bad-request", f"{name} must be a string")
    try:
        length = len(value.encode("utf-8"))
    except UnicodeEncodeError:
        raise Problem(400, "bad-request", f"{name} contains an unpaired surrogate") from None
    if length > VALUE_BYTES_MAX:
        raise Problem(413, "too-large", f"{name} is longer than {VALUE_BYTES_MAX} bytes")
    return value


# ---- Chapter 4: the disk.


class Journal:
    """An append-only file of JSON lines that survives a power cut: `append` flushes before it
    returns.
    """

    def __init__(self, path: str) -> None:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        self.file = open(os.open(path, os.O_RDWR | os.O_CREAT, 0o644), "rb+")
        # Drop a write that a crash interrupted: its last line has no newline, or parts of it read
        # as zeros. It was never acknowledged.
        content = self.file.read().partition(b"\0")[0]
        content = content[: content.rfind(b"\n") + 1]
        self.records = [json.loads(line) for line in content.splitlines()]
        # Write the remaining lines again, and flush them. If the last process was killed before its
        # flush, or that flush failed, they can be read but are not on disk.
        self.file.truncate(len(content))
        self.file.seek(0)
        self.write_and_flush(content)
        folder = os.open(os.path.dirname(path), os.O_RDONLY)
        os.fsync(folder)  # flush the directory too, or a new file may be lost
        os.close(folder)

    def append(self, *records: Any) -> None:
        self.write_and_flush(b"".join(json.dumps(record).encode() + b"\n" for record in records))

    def write_and_flush(self, content: bytes) -> None:
        try:
            self.file.write(content)
            self.file.flush()
            os.fsync(self.file.fileno())
        except OSError as error:
            print(f"cannot write the journal: {error}", flush=True)
            os._exit(1)  # the contents of the file are now unknown


# journal = Journal(os.path.join(DATA, "journal"))


# ---- Chapter 5: elections (Raft §5.2, §5.4.1). Your task.
#
# Keep the current term, the vote and the role. Start an election if no message from a leader arrives within a
# random timeout from the range ELECTION_MS:
#
#     response = PEERS["n2"].call("RequestVote", term=5, lastLogIndex=12, lastLogTerm=4)  # None after a 0.5 s timeout
#
# Write the term and the vote to the journal before you send any message that depends on them. Trace them after
# the write and before the message:
#
#     trace("vote", term=term, vote=vote)
#
# docs/trace.md lists the trace lines for the later chapters. Once you print them all, add the
# feature "trace" to the status below. Once the next two handlers follow Figure 2, add "rpc", which
# enables the conformance tests.


def request_vote(request: Json) -> Json:
    """The receiver implementation of RequestVote in Figure 2. docs/rpc.md lists the fields."""
    return {"term": 0, "voteGranted": False}


def append_entries(request: Json) -> Json:
    """The receiver implementation of AppendEntries. A request without entries is a heartbeat."""
    return {"term": 0, "success": False}


def status() -> Json:
    """Serves GET /status. Update it in chapter 5. Until then, every node reports that there is no
    leader.
    """
    return {"id": ME, "role": "follower", "term": 0, "leader": None, "features": []}


# ---- Chapter 6: replication (Raft §5.3, §5.4.2). Your task.
#
# The leader appends a write to its log and journal, replicates it, and applies it to the registers
# once a majority has stored it. Only then does it respond with 200. A node that is not the leader
# raises Problem(503, "not-leader", ..., leader="n2") if it definitely appended nothing. After
# appending, the only allowed error is Problem(504, "maybe", ...).

# ---- Chapter 7: reads (thesis §6.4). Your task.
#
# A leader may have been deposed without knowing it. The simplest correct solution is to put reads
# into the log too.

# Next, implement the optional features in the order of the labs, and list each in status().


class Server(ThreadingTCPServer):  # ThreadingHTTPServer would look up its host name, which can be slow on macOS
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 256


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    serve_calls(os.environ["RAFT_LISTEN_PEER"], {"RequestVote": request_vote, "AppendEntries": append_entries})
    print(f"{ME} serves at {HOST}:{PORT}", flush=True)
    Server((HOST, int(PORT)), Handler).serve_forever()
