"""RPCs between nodes (docs/rpc.md), as JSON lines over TCP. You need not change this file. node.py
shows how to use it.
"""

import json
import socket
import threading
import time
from io import BufferedIOBase
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any, Callable, Optional

Json = dict[str, Any]

RESPONSE_TIMEOUT_S = 0.5  # an RPC fails if its response takes longer
REDIAL_S = 0.05


class Peer:
    """The RPC client for one other node. Concurrent calls block each other, so use one thread per
    peer.
    """

    def __init__(self, me: str, address: str) -> None:
        host, port = address.rsplit(":", 1)
        self.me, self.address = me, (host, int(port))
        self.lock = threading.Lock()
        self.connection: Optional[BufferedIOBase] = None
        self.last_id = 0

    def call(self, type_: str, **fields: Any) -> Optional[Json]:
        """Sends a request and returns its response, or None on a timeout or connection error."""
        with self.lock:
            self.last_id += 1
            request = {"type": type_, "id": self.last_id, "from": self.me, **fields}
            try:
                if self.connection is None:
                    self.connection = socket.create_connection(self.address, RESPONSE_TIMEOUT_S).makefile("rwb")
                self.connection.write(json.dumps(request).encode() + b"\n")
                self.connection.flush()
                while True:
                    response = json.loads(self.connection.readline())
                    if response["re"] == self.last_id:
                        return response
            except (OSError, ValueError):
                self.connection = None  # the next call dials again
                time.sleep(REDIAL_S)
                return None


def serve_calls(address: str, handlers: dict[str, Callable[[Json], Json]]) -> None:
    """Serves incoming RPCs in background threads. A handler takes a request, and returns the fields
    of its response.
    """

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
