"""Calls between nodes, over TCP (docs/rpc.md): one connection for each direction, dialled by the node that asks on it. Answers come back on it.

Raft needs nothing of the network but that it sometimes delivers: requests that cannot be sent are dropped, and Raft sends them again.
"""

import asyncio
import json
from functools import partial
from typing import Any, Callable, Optional

from calls import Calls, Line, read_request, write_answer

LINE_BYTES_MAX = 2**24
# Lines that wait to be sent to a peer; beyond it they are dropped.
WAITING_BYTES_MAX = 2**24
REDIAL_S = 0.2
DIAL_S = 0.4
# A connection is given up when requests on it have had no answer for this time.
SILENCE_S = 3.0
# Errors of a connection that ended, or whose other side is no peer.
NO_PEER = (OSError, asyncio.TimeoutError, EOFError, ValueError, KeyError, TypeError, AttributeError, RecursionError)


class Peer:
    """The connection on which this node asks a peer. It is dialled again and again."""

    def __init__(self, me: str, address: tuple[str, int], receive: Callable[[Line], None]):
        self.calls = Calls(me)
        self.address, self.receive = address, receive
        self.writer: Optional[asyncio.StreamWriter] = None

    def ask(self, request: Line) -> None:
        if self.writer is not None:
            write(self.writer, self.calls.write_request(request))

    async def keep_connected(self) -> None:
        while True:
            try:
                await self.connect_once()
            except NO_PEER:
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
                    if self.calls.asked:
                        return
                    continue  # a follower has nothing to ask
                answer = self.calls.read_answer(json.loads(line))
                if answer is not None:
                    self.receive(answer)
        finally:
            self.writer.transport.abort()
            self.writer = None
            self.calls.asked.clear()  # requests on this connection get no answer any more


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
                write(message["request"]["writer"], write_answer(message))
            elif name in self.peers:
                self.peers[name].ask(message)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Takes a peer's requests. Each is answered on its own connection: on another one, its id would be that of another request."""
        try:
            while True:
                line = json.loads(await reader.readline())
                request = read_request(line)
                if line["from"] not in self.peers:
                    return
                if request is not None:
                    self.receive(line["from"], {**request, "writer": writer})
        except NO_PEER:
            pass
        finally:
            writer.transport.abort()
