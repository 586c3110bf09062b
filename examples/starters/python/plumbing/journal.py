"""The node's stable storage: a file of JSON records, one per line."""

import json
import os

from .events import Json
from .settings import DATA

PATH = os.path.join(DATA, "journal")


class Journal:
    def __init__(self) -> None:
        """Reads the records of earlier processes into `records`, oldest first."""
        content = b""
        if os.path.exists(PATH):
            with open(PATH, "rb") as file:
                content = file.read()
        # Drop a write that a crash interrupted: its last line has no newline, or parts of it read as
        # zeros. It was never flushed, so nothing depends on it.
        self.records: list[Json] = [json.loads(line) for line in content.partition(b"\0")[0].split(b"\n")[:-1]]
        # If the last process was killed before its flush, its records can be read but are not on disk.
        self.rewrite(self.records)

    def append(self, record: Json) -> None:
        """Passes a record to the operating system. It now survives a crash, but not a power cut."""
        self.file.write(json.dumps(record).encode() + b"\n")
        self.file.flush()

    def flush(self) -> None:
        """Returns when all records are on disk."""
        os.fsync(self.file.fileno())

    def rewrite(self, records: list[Json]) -> None:
        """Replaces all records, and flushes. A power cut leaves either the old records or the new ones."""
        self.file = open(PATH + ".new", "wb")
        self.file.write(b"".join(json.dumps(record).encode() + b"\n" for record in records))
        self.file.flush()
        self.flush()
        os.replace(PATH + ".new", PATH)
        folder = os.open(DATA, os.O_RDONLY)
        os.fsync(folder)  # flush the directory too, or the rename may be lost
        os.close(folder)
