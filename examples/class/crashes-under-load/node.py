"""A submission that works under light load. One node holds all data and never replicates or
compacts it, and that node crashes after a few hundred writes.
"""

import json
import os
import signal
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

ME = os.environ["RAFT_ID"]
LEADER = min(part.split("=")[0] for part in os.environ["RAFT_PEERS"].split(","))
WRITES_MAX = 300
log: list[tuple[str, str]] = []
lock = threading.Lock()


def value_of(key: str) -> str | None:
    return next((value for name, value in reversed(log) if name == key), None)


def append(key: str, value: str) -> None:
    log.append((key, value))
    if len(log) > WRITES_MAX:
        print(f"the log is full: {len(log)} entries", file=sys.stderr, flush=True)
        os._exit(70)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def respond(self, status: int, body: dict[str, Any]) -> None:
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("content-type", "application/json" if status == 200 else "application/problem+json")
        self.send_header("content-length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("content-length") or 0)) or "{}")
        role = "leader" if ME == LEADER else "follower"
        parts = self.path.split("/")
        if self.path == "/status":
            return self.respond(200, {"id": ME, "role": role, "term": 1, "leader": LEADER, "features": []})
        if parts[1] != "registers":
            return self.respond(404, {"type": "not-found", "status": 404})
        if role != "leader":
            return self.respond(503, {"type": "not-leader", "leader": LEADER, "status": 503})
        with lock:
            current = value_of(parts[2])
            if self.command == "GET":
                return self.respond(200, {"value": current})
            if self.command == "PUT":
                append(parts[2], body["value"])
                return self.respond(200, {})
            if current != body["from"]:
                return self.respond(200, {"swapped": False, "value": current})
            append(parts[2], body["to"])
            return self.respond(200, {"swapped": True})

    do_GET = do_PUT = do_POST = do

    def log_message(self, format: str, *_: Any) -> None:
        pass


class Server(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 256


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    host, port = os.environ["RAFT_LISTEN_CLIENT"].rsplit(":", 1)
    Server((host, int(port)), Handler).serve_forever()
