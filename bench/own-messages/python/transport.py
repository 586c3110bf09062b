"""One-way messages between nodes, as lines of JSON over TCP. Any message may be lost."""

import json
import queue
import select
import socket
import socketserver
import threading
from collections.abc import Callable
from contextlib import suppress

from storage import Json

Address = tuple[str, int]
TIMEOUT = 0.4


class Link:
    """The connection to one peer. A thread does the writing, so that a slow peer blocks nobody."""

    def __init__(self, address: Address) -> None:
        self.address = address
        self.outbox: queue.Queue[Json] = queue.Queue(256)
        threading.Thread(target=self.run, daemon=True).start()

    def send(self, message: Json) -> None:
        with suppress(queue.Full):
            self.outbox.put_nowait(message)

    def run(self) -> None:
        message = self.outbox.get()
        while True:
            try:
                with socket.create_connection(self.address, TIMEOUT) as connection:
                    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    # Peers never write back, so a readable connection is a closed one.
                    closed = select.poll()
                    closed.register(connection, select.POLLIN)
                    while True:
                        connection.sendall(json.dumps(message).encode() + b"\n")
                        message = self.outbox.get()
                        if closed.poll(0):
                            break
            except OSError:
                # Discard the backlog. The next message dials again.
                while not self.outbox.empty():
                    self.outbox.get()
                message = self.outbox.get()


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 512


def peer_server(address: Address, deliver: Callable[[Json], None]) -> Server:
    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with suppress(OSError, ValueError):
                for line in self.rfile:
                    deliver(json.loads(line))

    return Server(address, Handler)
