"""Passes the lab's events to your Raft, and collects their effects."""

import json
import random
import sys
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from plumbing import Client, Json
from plumbing.client import Problem
from plumbing.rpc import OnResponse, response_to
from plumbing.status import status_of

from .fields import Copy
from .loader import load_raft

HANDLERS = {
    "RequestVote": "on_request_vote",
    "AppendEntries": "on_append_entries",
    "InstallSnapshot": "on_install_snapshot",
}


class SimulatedClient(Client):
    def __init__(self, node: "SimulatedNode", id_: int) -> None:
        self.node, self.id = node, id_
        node.clients[id_] = self

    def is_waiting(self) -> bool:
        return self.id in self.node.clients

    def _finish(self, outcome: Json | Problem) -> None:
        if self.node.clients.pop(self.id, None) is not None:
            status, body = (outcome.status, outcome.body) if isinstance(outcome, Problem) else (200, outcome)
            self.node.emit("reply", client=self.id, status=status, body=body)


class SimulatedJournal:
    node: "SimulatedNode"

    def __init__(self) -> None:
        self.records: list[Json] = json.loads(json.dumps(self.node.settings["journal"]))
        self.flush()

    def append(self, record: Json) -> None:
        self.node.emit("append", record=record)

    def flush(self) -> None:
        self.node.emit("flush")

    def rewrite(self, records: list[Json]) -> None:
        self.node.emit("rewrite", records=list(records))


class SimulatedNode:
    """One life of a node, from its start to its end."""

    def __init__(self, start: Json) -> None:
        self.settings = start
        self.now: float = start["now"]
        self.raft: Any = None
        self.effects: list[str] = []  # as JSON, because Raft may change an object after it has passed it on
        self.calls: dict[int, Callable[[Json], None]] = {}
        self.clients: dict[int, SimulatedClient] = {}
        self.last_id = 0
        self.last_state = ""
        self.last_status = ""
        self.crash: Exception | None = None
        self.tracer = None
        if start["trace"]:
            from .tracer import Tracer  # its parser takes time to load

            self.tracer = Tracer()

    def handle(self, event: Json) -> str:
        """Returns the response to an event, of which the first is the start."""
        if self.crash is not None:
            raise self.crash
        self.now = event["now"]
        trace = ""
        if self.tracer is None:
            self.dispatch(event)
        else:
            trace = f',"trace":{json.dumps(self.trace(self.tracer, event))}'
        effects, self.effects = ",".join(self.effects), []
        return f'{{"effects":[{effects}]{trace}{self.changed_state()}}}'

    def trace(self, tracer: Any, event: Json) -> Json:
        sys.settrace(tracer.enter)
        try:
            self.dispatch(event)
        except Exception as error:
            self.crash = error  # the lab gets the trace first, and the exception at the next event
        finally:
            sys.settrace(None)
        trace: Json = tracer.take()
        if self.crash is not None:
            return {**trace, "threw": {"position": tracer.threw_at if tracer.error is self.crash else None}}
        before = self.last_status
        if trace["writes"]:
            with suppress(Exception):  # the failed test did not ask for the status here
                self.last_status = json.dumps(status_of(self.raft), allow_nan=False)
        return trace if self.last_status == before else {**trace, "status": json.loads(self.last_status)}

    def changed_state(self) -> str:
        if not self.settings.get("inspect"):
            return ""
        state = {"status": status_of(self.raft), "fields": Copy(self.raft).to_json()}
        before, self.last_state = self.last_state, json.dumps(state, default=lambda _: None)
        return "" if self.last_state == before else f',"state":{self.last_state}'

    def dispatch(self, event: Json) -> None:
        kind, raft = event["event"], self.raft
        if kind == "tick":
            raft.tick()
        elif kind == "request":
            request = event["message"]
            handler = HANDLERS.get(request["type"])
            self.emit("respond", message=handler and response_to(getattr(raft, handler), request))
        elif kind == "response":
            self.calls.pop(event["message"]["re"], lambda _: None)(event["message"])
        elif kind == "start":
            self.start()
        elif kind == "timeout":
            if event["client"] in self.clients:
                self.clients[event["client"]].maybe()
        elif kind != "stop":
            self.serve(event, SimulatedClient(self, event["client"]))

    def serve(self, event: Json, client: Client) -> None:
        kind, raft = event["event"], self.raft
        if kind == "write":
            raft.on_write(event["command"], client)
        elif kind == "read":
            raft.on_read(event["key"], client)
        elif kind == "change":
            raft.on_change(event["members"], event["expectedIndex"], client)
        elif kind == "status":
            client.respond(status_of(raft))
        elif kind == "membership":
            client.respond(raft.membership())
        elif kind == "snapshot":
            raft.take_snapshot()
            client.respond({})

    def start(self) -> None:
        settings = self.settings
        random.seed(settings["seed"])
        raft_class = load_raft(
            {
                "ME": settings["id"],
                "VOTERS": settings["voters"],
                "HEARTBEAT_MS": settings["heartbeatMs"],
                "ELECTION_MIN_MS": settings["electionMs"][0],
                "ELECTION_MAX_MS": settings["electionMs"][1],
                "SNAPSHOT_ENTRIES": settings["snapshotEntries"],
                "now": lambda: self.now,
                "send": self.send,
                "Journal": type("Journal", (SimulatedJournal,), {"node": self}),
            }
        )
        self.raft = raft_class.__new__(raft_class)
        if self.tracer is not None:
            self.tracer.watch(self.raft)
        self.raft.__init__()

    def send(self, peer: str, request: Json, on_response: OnResponse) -> None:
        me = self.settings["id"]
        if peer == me or peer not in self.settings["nodes"]:
            raise ValueError(f"{me} cannot send to {peer!r}: name one of the other nodes")
        self.last_id += 1
        message = {**request, "id": self.last_id, "from": me}
        line, sent_at = json.dumps(message), self.now
        self.calls[self.last_id] = lambda response: on_response(peer, json.loads(line), response, sent_at)
        self.emit("send", to=peer, message=message)

    def emit(self, effect: str, **fields: Any) -> None:
        if self.tracer is not None:
            fields.update(self.tracer.cause())
        self.effects.append(json.dumps({"effect": effect, **fields}))
