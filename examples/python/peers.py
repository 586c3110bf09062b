"""RPCs between nodes over TCP (docs/reference/rpc.md). Each node dials every peer to send its requests, and
receives the responses on the same connection.

Raft tolerates message loss, so a request that cannot be sent is dropped. The core retries it.
"""

import asyncio
import json
from collections.abc import Callable
from functools import partial
from typing import Any

from calls import Calls, Line, read_request, write_response

LINE_BYTES_MAX = 2**24
# The maximum size of a peer's send buffer. While the buffer is full, messages are dropped.
WAITING_BYTES_MAX = 2**24
REDIAL_S = 0.2
DIAL_S = 0.4
# Reconnect if pending requests get no response for this long.
SILENCE_S = 3.0
# Errors caused by a closed connection or a malformed message.
CONNECTION_ERRORS = (
    OSError,
    asyncio.TimeoutError,
    EOFError,
    ValueError,
    KeyError,
    TypeError,
    AttributeError,
    RecursionError,
)


class Peer:
    """The outgoing connection to one peer. It reconnects automatically."""

    def __init__(self, me: str, address: tuple[str, int], receive: Callable[[Line], None]):
        self.calls = Calls(me)
        self.address, self.receive = address, receive
        self.writer: asyncio.StreamWriter | None = None

    def send_request(self, request: Line) -> None:
        if self.writer is not None:
            write(self.writer, self.calls.write_request(request))

    async def keep_connected(self) -> None:
        while True:
            try:
                await self.connect_once()
            except CONNECTION_ERRORS:
                pass
            await asyncio.sleep(REDIAL_S)

    async def connect_once(self) -> None:
        reader, self.writer = await asyncio.wait_for(
            asyncio.open_connection(*self.address, limit=LINE_BYTES_MAX), DIAL_S
        )
        try:
            while True:
                try:
                    line = await asyncio.wait_for(reader.readline(), SILENCE_S)
                except asyncio.TimeoutError:
                    if self.calls.pending:
                        return
                    continue  # the connection is just idle, as is normal for a follower
                response = self.calls.read_response(json.loads(line))
                if response is not None:
                    self.receive(response)
        finally:
            self.writer.transport.abort()
            self.writer = None
            self.calls.pending.clear()  # their responses can no longer arrive


def write(writer: asyncio.StreamWriter, line: Line) -> None:
    if not writer.is_closing() and writer.transport.get_write_buffer_size() < WAITING_BYTES_MAX:
        writer.write(json.dumps(line, separators=(",", ":")).encode() + b"\n")


class Peers:
    def __init__(self, me: str, addresses: dict[str, tuple[str, int]], receive: Callable[[str, Line], None]):
        self.receive = receive
        self.peers = {
            name: Peer(me, address, partial(receive, name)) for name, address in addresses.items() if name != me
        }
        self.tasks: list[Any] = []

    async def start(self, host: str, port: int) -> None:
        await asyncio.start_server(self.serve, host, port, reuse_address=True, limit=LINE_BYTES_MAX)
        self.tasks = [asyncio.ensure_future(peer.keep_connected()) for peer in self.peers.values()]

    def send(self, messages: list[tuple[str, Line]]) -> None:
        for name, message in messages:
            if "request" in message:
                write(message["request"]["writer"], write_response(message))
            elif name in self.peers:
                self.peers[name].send_request(message)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Receives a peer's requests. Each response must go back on the connection that carried the
        request, because request ids are unique only within one connection.
        """
        try:
            while True:
                line = json.loads(await reader.readline())
                request = read_request(line)
                if line["from"] not in self.peers:
                    return
                if request is not None:
                    self.receive(line["from"], {**request, "writer": writer})
        except CONNECTION_ERRORS:
            pass
        finally:
            writer.transport.abort()
