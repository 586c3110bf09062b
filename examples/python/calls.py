"""The machine's messages as the lines of docs/rpc.md, and back.

Their fields are the same; only entries and configurations are written in another way. On the wire a request also has an id, which its answer
repeats. An answer means something only together with its request, so that the machine has the two together: `request` is a field of the answer.
"""

from collections.abc import Collection
from typing import Any, Optional

from raft import Entry

Line = dict[str, Any]
# The requests, with their fields that are whole numbers.
REQUESTS = {
    "RequestVote": ["term", "lastLogIndex", "lastLogTerm"],
    "AppendEntries": ["term", "prevLogIndex", "prevLogTerm", "leaderCommit"],
    "InstallSnapshot": ["term", "lastIncludedIndex", "lastIncludedTerm", "offset"],
    "TimeoutNow": ["term"],
}
# Some requests are never answered; the oldest are forgotten.
ASKED_MAX = 1024


class Calls:
    """This node's requests to one peer."""

    def __init__(self, me: str):
        self.me = me
        self.last_id = 0
        self.asked: dict[int, Line] = {}  # those without an answer, by their ids

    def write_request(self, request: Line) -> Line:
        self.last_id += 1
        if request["type"] != "TimeoutNow":  # its answer is an election
            self.asked[self.last_id] = request
        self.asked.pop(self.last_id - ASKED_MAX, None)
        line = {**request, "id": self.last_id, "from": self.me}
        if "entries" in request:
            line["entries"] = [write_entry(entry) for entry in request["entries"]]
        if "config" in request:
            line["configuration"] = {"index": line.pop("config_index"), **write_config(line.pop("config"))}
        return line

    def read_answer(self, line: Line) -> Optional[Line]:
        """None if it comes twice, or too late."""
        check_numbers(line, ["term", *({"matchIndex", "nextIndex", "nextOffset"} & line.keys())])
        request = self.asked.pop(line["re"], None)
        return None if request is None else {**line, "request": request}


def read_request(line: Line) -> Optional[Line]:
    """None for a call that only nodes of another design know."""
    if line["type"] not in REQUESTS:
        return None
    check_numbers(line, REQUESTS[line["type"]])
    request = dict(line)
    request.pop("request", None)  # the machine knows an answer by this field
    if line["type"] == "AppendEntries":
        request["entries"] = [
            read_entry(index, entry) for index, entry in enumerate(line["entries"], line["prevLogIndex"] + 1)
        ]
    if line["type"] == "InstallSnapshot":
        check_numbers(line["configuration"], ["index"])
        request.update(config_index=line["configuration"]["index"], config=read_config(line["configuration"]))
        request.update(data=str(line["data"]), done=line["done"] is True)
    return request


def write_answer(answer: Line) -> Line:
    line = {"re": answer["request"]["id"], **answer}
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
