"""The calls between nodes (docs/rpc.md): lines of JSON over TCP. Nothing to do here; node.py says how to use it."""

import json
import socket
import threading
import time
from io import BufferedIOBase
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any, Callable, Optional

Json = dict[str, Any]

ANSWER_S = 0.5  # an answer that takes longer is none
REDIAL_S = 0.05


class Peer:
    """Another node, to call. Calls from several threads wait for each other: let each peer have a thread of its own."""

    def __init__(self, me: str, address: str) -> None:
        host, port = address.rsplit(":", 1)
        self.me, self.address = me, (host, int(port))
        self.lock = threading.Lock()
        self.connection: Optional[BufferedIOBase] = None
        self.last_id = 0

    def call(self, type_: str, **fields: Any) -> Optional[Json]:
        """Sends a request. Returns its answer, or None if none came in time."""
        with self.lock:
            self.last_id += 1
            request = {"type": type_, "id": self.last_id, "from": self.me, **fields}
            try:
                if self.connection is None:
                    self.connection = socket.create_connection(self.address, ANSWER_S).makefile("rwb")
                self.connection.write(json.dumps(request).encode() + b"\n")
                self.connection.flush()
                while True:
                    answer = json.loads(self.connection.readline())
                    if answer["re"] == self.last_id:
                        return answer
            except (OSError, ValueError):
                self.connection = None  # the next call dials again
                time.sleep(REDIAL_S)
                return None


def serve_calls(address: str, handlers: dict[str, Callable[[Json], Json]]) -> None:
    """Answers the calls of the others, in threads of its own. A handler takes a request, and returns the fields of its answer."""

    class Connection(StreamRequestHandler):
        disable_nagle_algorithm = True

        def handle(self) -> None:
            for line in self.rfile:
                request = json.loads(line)
                handler = handlers.get(request["type"])
                if handler is not None:
                    self.wfile.write(json.dumps({"re": request["id"], **handler(request)}).encode() + b"\n")

    class Server(ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True

    host, port = address.rsplit(":", 1)
    threading.Thread(target=Server((host, int(port)), Connection).serve_forever, daemon=True).start()
