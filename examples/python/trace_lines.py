"""Prints the trace (docs/reference/trace.md) if RAFT_TRACE=on. The lab uses it to find which Raft rule was
violated.
"""

import json
import os
import zlib
from typing import Any

from raft import Entry

TRACES = os.environ.get("RAFT_TRACE") == "on"
# A longer value is abbreviated to its prefix and a checksum.
VALUE_CHARACTERS = 40


def trace(kind: str, **fields: Any) -> None:
    """Prints one line and flushes it, because buffered output is lost when the node is killed."""
    if TRACES:
        line = json.dumps({"raft": kind, **fields}, separators=(",", ":"))
        # Include the newline in the string. With PYTHONUNBUFFERED, print writes `end` separately,
        # so lines from two threads could interleave.
        print(line + "\n", end="", flush=True)


def trace_entry(kind: str, entry: Entry) -> None:
    if TRACES:
        data = entry.data
        voters = {part: data[part] for part in ("voters", "outgoing") if part in data}
        trace(kind, index=entry.index, term=entry.term, command=command_of(data), **voters)


def command_of(data: dict[str, Any]) -> str:
    """Returns a short text that identifies a command. Every node produces the same text for the
    same command.
    """
    words = [data[part] for part in ("key", "value", "from", "to", "voters", "learners", "outgoing") if part in data]
    return " ".join([data["do"], *map(shortened, words)])


def shortened(word: Any) -> str:
    text = word if isinstance(word, str) else json.dumps(word)
    return text if len(text) <= VALUE_CHARACTERS else f"{text[:VALUE_CHARACTERS]}…{zlib.crc32(text.encode()):08x}"
