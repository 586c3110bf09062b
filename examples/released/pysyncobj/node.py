#!/usr/bin/env python3
"""A node of the contract (docs/contract.md) over PySyncObj: the node of examples/python, with the library in the place of its Raft.

Every call goes through the library's log, reads included. Any node takes it, and the library forwards it to the leader.
"""

import asyncio
import os
import signal
import sys
from typing import Any, Optional, cast

sys.dont_write_bytecode = True  # RAFT_DATA is the only directory that a node writes to
sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../python"))

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated  # noqa: E402
from pysyncobj.node import Node, TCPNode  # noqa: E402

from contract import Contract  # noqa: E402
from driver import ANSWER_S, Driver, Maybe, NotLeader, fail, succeed  # noqa: E402
from http_server import HttpServer, Problem, Request, Response  # noqa: E402
from registers import Registers  # noqa: E402
from settings import read_settings  # noqa: E402

settings = read_settings()
TICK_S = 0.002
ROLES = ["follower", "candidate", "leader"]


class Peer(TCPNode):
    """The others know a node by its name; each dials it at the address that its own RAFT_PEERS has for that name."""

    def __init__(self, name: str) -> None:
        Node.__init__(self, name)

    address = property(lambda self: self.id)
    ip = property(lambda self: settings.peers[self.id][0])
    port = property(lambda self: settings.peers[self.id][1])


def configuration() -> SyncObjConf:
    heartbeat_s, (shortest_s, longest_s) = settings.heartbeat_ms / 1000, (ms / 1000 for ms in settings.election_ms)
    return SyncObjConf(
        autoTick=False,
        bindAddress="{}:{}".format(*settings.listen_peer),
        journalFile=os.path.join(settings.data, "journal"),
        fullDumpFile=os.path.join(settings.data, "dump"),
        logCompactionMinEntries=settings.snapshot_entries,
        appendEntriesPeriod=min(heartbeat_s, shortest_s / 4),  # the library wants it below a third
        appendEntriesUseBatch=False,
        appendEntriesBatchSizeBytes=2**20,  # no entry is larger, so that none is sent in parts
        raftMinTimeout=shortest_s,
        raftMaxTimeout=longest_s,
        leaderFallbackTimeout=longest_s,
        connectionTimeout=max(1, longest_s),
        connectionRetryTime=0.25,
        commandsWaitLeader=False,
    )


class ReplicatedRegisters(SyncObj):
    def __init__(self) -> None:
        super().__init__(
            Peer(settings.id), [Peer(name) for name in settings.voters if name != settings.id], configuration()
        )
        self.registers = Registers()  # set after the library's own fields, it belongs in the library's snapshots

    @replicated
    def carry_out(self, data: dict[str, Any]) -> Any:
        return self.registers.values.get(data["key"]) if data["do"] == "get" else self.registers.carry_out(data)


class Library:
    """The driver of the contract's HTTP side, over the library. Both run in one thread."""

    def __init__(self) -> None:
        self.settings = settings
        self.replica = ReplicatedRegisters()
        self.loop = asyncio.get_running_loop()
        self.tick()

    def tick(self) -> None:
        self.replica.doTick()
        self.loop.call_later(TICK_S, self.tick)

    async def read(self, key: str) -> Optional[str]:
        return await self.write({"do": "get", "key": key})

    async def write(self, data: dict[str, Any]) -> Any:
        answer = self.loop.create_future()
        self.loop.call_later(ANSWER_S, fail, answer, Maybe())
        self.replica.carry_out(data, callback=lambda result, reason: settle(answer, result, reason))
        return await answer


def settle(answer: asyncio.Future, result: Any, reason: int) -> None:
    if reason == FAIL_REASON.SUCCESS:
        succeed(answer, result)
    elif reason == FAIL_REASON.MISSING_LEADER:
        fail(answer, NotLeader(None))  # it never left this node
    else:
        fail(answer, Maybe())


class LibraryContract(Contract):
    def __init__(self, library: Library) -> None:
        super().__init__(cast(Driver, library))  # the calls that are not overridden here use only its read and write
        self.library = library

    async def status(self, _: Request) -> Response:
        told = self.library.replica.getStatus()
        return Response(
            200,
            {
                "id": settings.id,
                "role": ROLES[told["state"]],
                "term": told["raft_term"],
                "leader": None if told["leader"] is None else told["leader"].id,
                "features": [],
                "commitIndex": told["commit_idx"],
                "appliedIndex": told["last_applied"],
            },
        )

    async def unsupported(self, request: Request) -> Response:
        raise Problem(501, "unsupported", f"{request.path} is no feature of this node")

    membership = change = snapshot = transfer = unsupported


async def run() -> None:
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, lambda: os._exit(0))
    await HttpServer(LibraryContract(Library()).answer).start(*settings.listen_client)
    await asyncio.Event().wait()


asyncio.run(run())
