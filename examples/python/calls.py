"""Converts between the Raft core's messages and the JSON lines of docs/reference/rpc.md.

Both formats have the same fields, but encode entries and configurations differently. On the wire, a
request also has an id, which the response repeats. The core can interpret a response only together
with the original request. So this module attaches the request to the response, in the field
`request`.
"""

from collections.abc import Collection
from typing import Any

from raft import Entry

Line = dict[str, Any]
# The request types, each with its integer fields.
REQUESTS = {
    "RequestVote": ["term", "lastLogIndex", "lastLogTerm"],
    "AppendEntries": ["term", "prevLogIndex", "prevLogTerm", "leaderCommit"],
    "InstallSnapshot": ["term", "lastIncludedIndex", "lastIncludedTerm", "offset"],
    "TimeoutNow": ["term"],
}
# The maximum number of pending requests to remember per peer. Some requests never get a
# response, so the oldest are forgotten.
PENDING_MAX = 1024


class Calls:
    """This node's requests to one peer."""

    def __init__(self, me: str):
        self.me = me
        self.last_id = 0
        self.pending: dict[int, Line] = {}  # requests that await a response, by id

    def write_request(self, request: Line) -> Line:
        self.last_id += 1
        if request["type"] != "TimeoutNow":  # TimeoutNow has no response
            self.pending[self.last_id] = request
        self.pending.pop(self.last_id - PENDING_MAX, None)
        line = {**request, "id": self.last_id, "from": self.me}
        if "entries" in request:
            line["entries"] = [write_entry(entry) for entry in request["entries"]]
        if "config" in request:
            line["configuration"] = {"index": line.pop("config_index"), **write_config(line.pop("config"))}
        return line

    def read_response(self, line: Line) -> Line | None:
        """Returns the response with its request attached, or None if it is a duplicate or too late."""
        check_numbers(line, ["term", *({"matchIndex", "nextIndex", "nextOffset"} & line.keys())])
        request = self.pending.pop(line["re"], None)
        return None if request is None else {**line, "request": request}


def read_request(line: Line) -> Line | None:
    """Parses a request. Returns None for an unknown type, which other implementations may send."""
    if line["type"] not in REQUESTS:
        return None
    check_numbers(line, REQUESTS[line["type"]])
    request = dict(line)
    request.pop("request", None)  # the core treats a message with this field as a response
    if line["type"] == "AppendEntries":
        request["entries"] = [
            read_entry(index, entry) for index, entry in enumerate(line["entries"], line["prevLogIndex"] + 1)
        ]
    if line["type"] == "InstallSnapshot":
        check_numbers(line["configuration"], ["index"])
        request.update(config_index=line["configuration"]["index"], config=read_config(line["configuration"]))
        request.update(data=str(line["data"]), done=line["done"] is True)
    return request


def write_response(response: Line) -> Line:
    line = {"re": response["request"]["id"], **response}
    del line["request"]
    return line


def check_numbers(line: Line, names: Collection[str]) -> None:
    for name in names:
        if type(line[name]) is not int or line[name] < 0:
            raise ValueError(f"expected {name} to be a whole number, saw {line[name]!r}")


def write_entry(entry: Entry) -> Line:
    kind = entry.data["do"]
    if kind == "config":
        return {"term": entry.term, "configuration": write_config(entry.data)}
    return {"term": entry.term, "command": None if kind == "noop" else entry.data}


def read_entry(index: int, line: Line) -> Entry:
    check_numbers(line, ["term"])
    if "configuration" in line:
        return Entry(index, line["term"], {"do": "config", **read_config(line["configuration"])})
    return Entry(index, line["term"], line["command"] or {"do": "noop"})


def write_config(config: Line) -> Line:
    joint = {"outgoing": config["outgoing"]} if config["outgoing"] else None
    return {"voters": config["voters"], "learners": config["learners"], "joint": joint}


def read_config(line: Line) -> Line:
    outgoing = line["joint"]["outgoing"] if line.get("joint") else []
    return {"voters": line["voters"], "learners": line["learners"], "outgoing": outgoing}
