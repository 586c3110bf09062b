"""The persistent state: one log file and the latest snapshot, in the node's data directory.

A record consists of a length, a CRC-32 and a JSON body. The body is ["state", term, vote, commit]
or ["entry", index, term, data]. If an entry's index is already in the log, the new entry replaces
the old one and all later ones.

A crash can interrupt the last write. The file then ends early, or some sectors of that write read
as zeros. The write was never acknowledged, so the log ends at the first such record. Any other
record with a wrong checksum could have been acknowledged, so the node refuses to start.
"""

import fcntl
import json
import os
import struct
import zlib
from typing import Any

from raft import Entry, Recovered

HEAD = struct.Struct(">II")
# A log record that claims to be longer than this is corrupt. An entry holds at most two 64 KiB
# values, which stay far below this limit even if fully escaped.
RECORD_BYTES_MAX = 2**26
SECTOR_BYTES = 512  # the unit that a disk writes atomically


class StorageError(Exception):
    """The data directory is corrupt, or is in use by another process."""


class Storage:
    """All methods block until their data is on disk. A disk error must stop the node, because the
    contents of a file are unknown after a failed fsync.
    """

    def __init__(self, directory: str):
        self.directory = directory
        self.log_path = os.path.join(directory, "log")
        self.snapshot_path = os.path.join(directory, "snapshot")
        self.lock = os.open(os.path.join(directory, "lock"), os.O_RDWR | os.O_CREAT, 0o644)
        try:
            fcntl.flock(self.lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            raise StorageError(
                f"{directory} is used by another process; give each node a directory of its own"
            ) from None
        self.file: int | None = None

    def recover(self, first_voters: list[str]) -> Recovered:
        """Reads the persistent state. A new log starts with the initial configuration, already
        committed.
        """
        if not os.path.exists(self.log_path):
            first = [["state", 0, None, 1 if first_voters else 0]]
            if first_voters:
                first.append(
                    ["entry", 1, 0, {"do": "config", "voters": sorted(first_voters), "learners": [], "outgoing": []}]
                )
            self.begin_log(first)
        recovered = recovered_from(read_records(self.log_path), read_snapshot(self.snapshot_path))
        # Rewrite the log file, because after a crash the file can end before the snapshot's last
        # index. Appending to such a file would leave a gap in the indexes, and the entries after
        # the gap would be lost at the next start. The rewrite also makes the recovered state
        # durable: a process that was killed before its flush leaves data only in the page cache.
        entries = [["entry", *entry] for entry in recovered.entries]
        self.begin_log([["state", recovered.term, recovered.vote, recovered.commit], *entries])
        return recovered

    def append(self, records: list[list]) -> None:
        assert self.file is not None, "recover() opens the log"
        write_whole(self.file, b"".join(encoded(record) for record in records))
        getattr(os, "fdatasync", os.fsync)(self.file)  # macOS has no fdatasync

    def begin_log(self, records: list[list]) -> None:
        """Atomically replaces the log file with these records."""
        self.replace(self.log_path, records)
        if self.file is not None:
            os.close(self.file)
        self.file = os.open(self.log_path, os.O_WRONLY | os.O_APPEND)

    def save_snapshot(self, snapshot: dict[str, Any]) -> None:
        self.replace(self.snapshot_path, [snapshot])

    def replace(self, path: str, records: list[Any]) -> None:
        temporary = path + ".new"
        write_file(temporary, records)
        os.rename(temporary, path)
        flush_directory(os.path.dirname(path))


def write_file(path: str, records: list[Any]) -> None:
    file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644)
    try:
        write_whole(file, b"".join(encoded(record) for record in records))
        os.fsync(file)
    finally:
        os.close(file)


def flush_directory(path: str) -> None:
    directory = os.open(path, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)


def encoded(record: Any) -> bytes:
    body = json.dumps(record, separators=(",", ":")).encode()
    return HEAD.pack(len(body), zlib.crc32(body)) + body


def write_whole(file: int, data: bytes) -> None:
    view = memoryview(data)
    while view:
        view = view[os.write(file, view) :]


def read_records(path: str) -> list[Any]:
    """Returns all complete records of a file."""
    with open(path, "rb") as file:
        data = file.read()
    records, at = [], 0
    while at + HEAD.size <= len(data):
        length, checksum = HEAD.unpack_from(data, at)
        end = at + HEAD.size + length
        if length > RECORD_BYTES_MAX and path.endswith("log"):
            raise StorageError(
                f"{path}: the record at byte {at} claims to be {length} bytes long; the file was damaged"
            )
        if end > len(data):
            break
        body = data[at + HEAD.size : end]
        if length == 0 or zlib.crc32(body) != checksum:
            # JSON never ends with a zero. After a short write, the zeros can start inside a sector.
            if not any(data[end - 1 :]) or has_missing_sector(data, at, end):
                break
            raise StorageError(f"{path}: the record at byte {at} has a wrong checksum; the file was damaged")
        records.append(json.loads(body))
        at = end
    return records


def has_missing_sector(data: bytes, start: int, end: int) -> bool:
    """Whether the record between these offsets includes a sector that reads as zeros. Bytes before
    `start` are not checked, because they can belong to an earlier write.
    """
    sectors = range(start - start % SECTOR_BYTES, end, SECTOR_BYTES)
    return any(not any(data[max(sector, start) : sector + SECTOR_BYTES]) for sector in sectors)


def read_snapshot(path: str) -> dict[str, Any] | None:
    if not os.path.exists(path):
        return None
    records = read_records(path)
    if len(records) != 1:
        raise StorageError(f"{path}: expected one complete record, saw {len(records)}; the file was damaged")
    return records[0]


def recovered_from(records: list[list], snapshot: dict[str, Any] | None) -> Recovered:
    term, vote, commit = 0, None, 0
    entries: list[Entry] = []
    for kind, *fields in records:
        if kind == "state":
            term, vote, commit = fields
        else:
            entry = Entry(*fields)
            while entries and entries[-1].index >= entry.index:
                entries.pop()
            entries.append(entry)
    # A snapshot is saved before the log file is rewritten. After a crash between those two steps,
    # the old log file remains. It can be shorter than the snapshot, conflict with the snapshot, or
    # still contain the compacted entries.
    if snapshot is not None:
        entries = entries_after(snapshot, entries)
        commit = max(commit, snapshot["index"])
    last = entries[-1].index if entries else snapshot["index"] if snapshot is not None else 0
    return Recovered(term, vote, min(commit, last), snapshot, entries)


def entries_after(snapshot: dict[str, Any], entries: list[Entry]) -> list[Entry]:
    """Returns the entries after the snapshot, or none if the log conflicts with it."""
    index = snapshot["index"]
    if entries and entries[0].index == index + 1:
        return entries
    covered = [entry for entry in entries if entry.index == index]
    if covered and covered[0].term == snapshot["term"]:
        return [entry for entry in entries if entry.index > index]
    return []
