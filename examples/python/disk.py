"""Writes the core's records to disk in order, and prints their trace events (docs/reference/trace.md).

New data is traced after it is flushed, and before any message that depends on it is sent. A log
truncation is traced before it happens.
"""

from typing import Any

from raft import Entry, Recovered
from storage import Storage
from trace_lines import trace, trace_entry


class Disk:
    def __init__(self, storage: Storage, found: Recovered):
        self.storage = storage
        self.state = (found.term, found.vote)  # the last traced term and vote
        snapshot = found.snapshot or {"index": 0, "term": 0}
        position = {
            "last": snapshot["index"] + len(found.entries),
            "snapshot": snapshot["index"],
            "snapshotTerm": snapshot["term"],
        }
        trace("start", term=found.term, vote=found.vote, **position)
        for entry in found.entries:
            trace_entry("append", entry)

    def write(self, records: list[list]) -> None:
        together: list[list] = []  # records that share one flush
        for record in records:
            kind, *fields = record
            if kind in ("state", "entry"):
                together.append(record)
                continue
            self.flush(together)
            together = []
            if kind == "truncate":
                trace("truncate", index=fields[0])
            else:
                self.compact(*fields)
        self.flush(together)

    def flush(self, records: list[list]) -> None:
        if not records:
            return
        self.storage.append(records)
        for kind, *fields in records:
            if kind == "entry":
                trace_entry("append", Entry(*fields))
            elif self.state != (fields[0], fields[1]):
                self.state = (fields[0], fields[1])
                trace("vote", term=fields[0], vote=fields[1])

    def compact(self, snapshot: dict[str, Any], rest: list[list], installed: bool) -> None:
        self.storage.save_snapshot(snapshot)
        self.storage.begin_log(rest)
        if installed:
            trace("install", index=snapshot["index"], term=snapshot["term"], last=snapshot["index"])
