#!/usr/bin/env python3
"""A node that implements the contract (docs/reference/contract.md): examples/python with its Raft replaced by
PySyncObj.

Every request goes through the library's log, including reads. Any node accepts requests, and the
library forwards them to the leader.
"""

import asyncio
import os
import signal
import sys
from typing import Any, cast

sys.dont_write_bytecode = True  # RAFT_DATA is the only directory that a node writes to
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../python"))

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated  # noqa: E402
from pysyncobj.journal import createJournal  # noqa: E402
from pysyncobj.node import Node, TCPNode  # noqa: E402
from pysyncobj.transport import TCPTransport  # noqa: E402

from contract import Contract  # noqa: E402
from driver import RESPONSE_TIMEOUT_S, Driver, Maybe, NotLeader, fail, succeed  # noqa: E402
from http_server import HttpServer, Problem, Request, Response  # noqa: E402
from registers import Registers  # noqa: E402
from settings import read_settings  # noqa: E402

settings = read_settings()
TICK_S = 0.002
JOURNAL_MIN_BYTES = 2**20  # larger than any entry
ROLES = ["follower", "candidate", "leader"]


class Peer(TCPNode):
    """A peer identified by name, because each node dials it at a different address (RAFT_PEERS)."""

    def __init__(self, name: str) -> None:
        Node.__init__(self, name)

    address = property(lambda self: self.id)
    ip = property(lambda self: settings.peers[self.id][0])
    port = property(lambda self: settings.peers[self.id][1])


class OneConnectionTransport(TCPTransport):
    """Closes a peer's connection when a new one replaces it, so that its late messages never arrive (README.md)."""

    def _onIncomingMessageReceived(self, connection: Any, message: Any) -> None:
        before = set(self._connections.values())
        super()._onIncomingMessageReceived(connection, message)
        for replaced in before - set(self._connections.values()):
            replaced.disconnect()


def journal_file() -> str:
    """Creates the journal with spare room. Before 0.3.17, an append fails unless one doubling makes it fit."""
    path = os.path.join(settings.data, "journal")
    createJournal(path)
    os.truncate(path, max(os.path.getsize(path), JOURNAL_MIN_BYTES))
    return path


def configuration() -> SyncObjConf:
    heartbeat_s, (shortest_s, longest_s) = settings.heartbeat_ms / 1000, (ms / 1000 for ms in settings.election_ms)
    return SyncObjConf(
        autoTick=False,
        bindAddress="{}:{}".format(*settings.listen_peer),
        journalFile=journal_file(),
        fullDumpFile=os.path.join(settings.data, "dump"),
        logCompactionMinEntries=settings.snapshot_entries,
        appendEntriesPeriod=min(heartbeat_s, shortest_s / 4),  # must be under a third of raftMinTimeout
        appendEntriesUseBatch=False,
        raftMinTimeout=shortest_s,
        raftMaxTimeout=longest_s,
        leaderFallbackTimeout=longest_s,
        connectionTimeout=max(1, longest_s),
        connectionRetryTime=0.25,
        commandsWaitLeader=False,
    )


class ReplicatedRegisters(SyncObj):
    def __init__(self) -> None:
        others = [Peer(name) for name in settings.voters if name != settings.id]
        transport = OneConnectionTransport if os.environ.get("ONE_CONNECTION") == "1" else TCPTransport
        super().__init__(Peer(settings.id), others, configuration(), transportClass=transport)
        self.registers = Registers()  # the library's snapshots include fields set after its __init__

    @replicated
    def execute(self, data: dict[str, Any]) -> Any:
        return self.registers.values.get(data["key"]) if data["do"] == "get" else self.registers.execute(data)


class Library:
    """Connects the HTTP API to PySyncObj, replacing the Driver class of examples/python. PySyncObj
    and the HTTP server share one thread.
    """

    def __init__(self) -> None:
        self.settings = settings
        self.replica = ReplicatedRegisters()
        self.loop = asyncio.get_running_loop()
        self.tick()

    def tick(self) -> None:
        try:
            self.replica.doTick()
        finally:  # an exception must not stop the library's clock
            self.loop.call_later(TICK_S, self.tick)

    async def read(self, key: str) -> str | None:
        return await self.write({"do": "get", "key": key})

    async def write(self, data: dict[str, Any]) -> Any:
        response = self.loop.create_future()
        self.loop.call_later(RESPONSE_TIMEOUT_S, fail, response, Maybe())
        self.replica.execute(data, callback=lambda result, reason: settle(response, result, reason))
        return await response


def settle(response: asyncio.Future, result: Any, reason: int) -> None:
    if reason == FAIL_REASON.SUCCESS:
        succeed(response, result)
    elif reason == FAIL_REASON.MISSING_LEADER:
        fail(response, NotLeader(None))  # the command never left this node
    else:
        fail(response, Maybe())


class LibraryContract(Contract):
    def __init__(self, library: Library) -> None:
        super().__init__(cast(Driver, library))  # the inherited handlers use only read and write
        self.library = library

    async def status(self, _: Request) -> Response:
        status = self.library.replica.getStatus()
        return Response(
            200,
            {
                "id": settings.id,
                "role": ROLES[status["state"]],
                "term": status["raft_term"],
                "leader": None if status["leader"] is None else status["leader"].id,
                "features": [],
                "commitIndex": status["commit_idx"],
                "appliedIndex": status["last_applied"],
            },
        )

    async def unsupported(self, request: Request) -> Response:
        raise Problem(501, "unsupported", f"this node does not support {request.path}")

    membership = change = snapshot = transfer = unsupported


async def run() -> None:
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, lambda: os._exit(0))
    await HttpServer(LibraryContract(Library()).respond).start(*settings.listen_client)
    await asyncio.Event().wait()


asyncio.run(run())
