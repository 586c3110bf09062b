"""The lines from which the lab tells which rule of Raft a node breaks (docs/trace.md). They are printed if RAFT_TRACE=on."""

import json
import os
import zlib
from typing import Any

from raft import Entry

TRACES = os.environ.get("RAFT_TRACE") == "on"
# A longer value is told by its beginning and a checksum.
VALUE_CHARACTERS = 40


def trace(kind: str, **fields: Any) -> None:
    """One line, which leaves the process at once: a buffered line is lost when the node is killed."""
    if TRACES:
        line = json.dumps({"raft": kind, **fields}, separators=(",", ":"))
        # In one piece: if PYTHONUNBUFFERED is set, print writes the end of a line apart, and another thread's line may come between.
        print(line + "\n", end="", flush=True)


def trace_entry(kind: str, entry: Entry) -> None:
    if TRACES:
        data = entry.data
        voters = {part: data[part] for part in ("voters", "outgoing") if part in data}
        trace(kind, index=entry.index, term=entry.term, command=command_of(data), **voters)


def command_of(data: dict[str, Any]) -> str:
    """A command in words: the same at every node, and another for another command."""
    words = [data[part] for part in ("key", "value", "from", "to", "voters", "learners", "outgoing") if part in data]
    return " ".join([data["do"], *map(shortened, words)])


def shortened(word: Any) -> str:
    text = word if isinstance(word, str) else json.dumps(word)
    return text if len(text) <= VALUE_CHARACTERS else f"{text[:VALUE_CHARACTERS]}…{zlib.crc32(text.encode()):08x}"
