"""The durable state of a node: the term, the vote and the log."""

import json
import os
import zlib
from pathlib import Path
from typing import Any, NamedTuple

Json = dict[str, Any]


class Entry(NamedTuple):
    term: int
    command: Json | None  # None is the no-op that opens a term.


def encode(entry: Entry) -> bytes:
    """Return one line of the log file: a checksum, a space and JSON."""
    body = json.dumps(entry).encode()
    return b"%08x %s\n" % (zlib.crc32(body), body)


def decode(line: bytes) -> Entry | None:
    """Return the entry on a line, or None if a crash left the line incomplete."""
    body = line[9:-1]
    if not line.endswith(b"\n") or line[:9] != b"%08x " % zlib.crc32(body):
        return None
    return Entry(*json.loads(body))


class Storage:
    """Every change is on disk by the time its method returns."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.term = 0
        self.vote: str | None = None
        self.entries = [Entry(0, None)]  # A placeholder makes the log start at index 1.
        self.ends = [0]  # The offset in the file at which each entry ends.
        if (directory / "state").exists():
            self.term, self.vote = json.loads((directory / "state").read_text())
        self.file = open(directory / "log", "a+b")
        self.file.seek(0)
        for line in self.file:
            entry = decode(line)
            if entry is None:
                break
            self.entries.append(entry)
            self.ends.append(self.ends[-1] + len(line))
        # Drop a torn tail, and sync whatever a killed process left in the page cache.
        self.file.seek(self.ends[-1])
        self.file.truncate()
        os.fsync(self.file.fileno())
        self.sync_directory()

    @property
    def last_index(self) -> int:
        return len(self.entries) - 1

    def term_at(self, index: int) -> int:
        return self.entries[index].term

    def batch(self, start: int, max_entries: int, max_bytes: int) -> list[Entry]:
        """Return entries from `start` on. Only the last one may exceed the size limit."""
        stop = start
        limit = min(start + max_entries, len(self.entries))
        while stop < limit and self.ends[stop - 1] - self.ends[start - 1] < max_bytes:
            stop += 1
        return self.entries[start:stop]

    def save_state(self, term: int, vote: str | None) -> None:
        """Replace the term and the vote in one atomic step."""
        with open(self.directory / "state.new", "w") as file:
            json.dump([term, vote], file)
            file.flush()
            os.fsync(file.fileno())
        os.replace(self.directory / "state.new", self.directory / "state")
        self.sync_directory()
        self.term, self.vote = term, vote

    def append(self, entries: list[Entry]) -> None:
        for entry in entries:
            line = encode(entry)
            self.file.write(line)
            self.entries.append(entry)
            self.ends.append(self.ends[-1] + len(line))
        self.file.flush()
        os.fsync(self.file.fileno())

    def truncate(self, index: int) -> None:
        """Remove the entry at `index` and all later ones."""
        del self.entries[index:]
        del self.ends[index:]
        self.file.truncate(self.ends[-1])
        os.fsync(self.file.fileno())

    def sync_directory(self) -> None:
        descriptor = os.open(self.directory, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)
