"""Twelve deliberate bugs in the storage of the Python node. README.md names the source of each."""

import os
import time
from typing import Any, Optional

from raft import Recovered
from storage import (
    HEAD,
    Storage,
    StorageError,
    encoded,
    flush_directory,
    read_records,
    read_snapshot,
    recovered_from,
    write_file,
    write_whole,
)

ATTEMPTS = 100
RETRY_PAUSE_S = 0.05


class NoDirectoryFlush(Storage):
    """Does not flush the directory after it renames a new log file into place."""

    def replace(self, path: str, records: list[Any]) -> None:
        if path != self.log_path:
            return super().replace(path, records)
        write_file(path + ".new", records)
        os.rename(path + ".new", path)


class LogBeforeSnapshot(Storage):
    """Compacts the log first, and saves the snapshot afterwards."""

    pending: Optional[dict[str, Any]] = None

    def save_snapshot(self, snapshot: dict[str, Any]) -> None:
        self.pending = snapshot

    def begin_log(self, records: list[list]) -> None:
        super().begin_log(records)
        if self.pending is not None:
            super().save_snapshot(self.pending)
            self.pending = None


class CommitBeforeSnapshot(Storage):
    """Saves the commit index of a snapshot before the snapshot, and checks that index at start-up."""

    def save_snapshot(self, snapshot: dict[str, Any]) -> None:
        _, term, vote, commit = last_state(self.log_path)
        self.append([["state", term, vote, max(commit, snapshot["index"])]])
        super().save_snapshot(snapshot)

    def recover(self, first_voters: list[str]) -> Recovered:
        if os.path.exists(self.log_path):
            commit = last_state(self.log_path)[3]
            if commit > recovered_from(read_records(self.log_path), read_snapshot(self.snapshot_path)).commit:
                raise StorageError(f"the commit index {commit} is beyond the end of the log")
        return super().recover(first_voters)


class RefusesLogBehindSnapshot(Storage):
    """Takes a log that ends before the snapshot for corruption."""

    def recover(self, first_voters: list[str]) -> Recovered:
        snapshot = read_snapshot(self.snapshot_path)
        if snapshot is not None:
            entries = recovered_from(read_records(self.log_path), None).entries
            if entries and entries[-1].index < snapshot["index"]:
                raise StorageError(f"the log ends at {entries[-1].index}, before the snapshot")
        return super().recover(first_voters)


class AppendsAfterFailedWrite(Storage):
    """Repeats a failed append without removing the bytes that it already wrote."""

    def append(self, records: list[list]) -> None:
        assert self.file is not None
        for attempt in range(1, ATTEMPTS + 1):
            try:
                write_whole(self.file, b"".join(encoded(record) for record in records))
                break
            except OSError:
                if attempt == ATTEMPTS:
                    raise
                time.sleep(RETRY_PAUSE_S)
        os.fdatasync(self.file)


class ClearsVoteBeforeTerm(Storage):
    """Enters a new term with two writes: the first clears the vote, and the second saves the term."""

    def recover(self, first_voters: list[str]) -> Recovered:
        recovered = super().recover(first_voters)
        self.state: list = ["state", recovered.term, recovered.vote, recovered.commit]
        return recovered

    def append(self, records: list[list]) -> None:
        batch: list[list] = []
        for record in records:
            if record[0] == "state":
                _, term, vote, commit = self.state
                if record[1] > term and vote is not None:
                    super().append([*batch, ["state", term, None, commit]])
                    batch = []
                self.state = record
            batch.append(record)
        super().append(batch)


class RetriesFlush(Storage):
    """Repeats a failed flush, and trusts the first one that succeeds."""

    def append(self, records: list[list]) -> None:
        assert self.file is not None
        write_whole(self.file, b"".join(encoded(record) for record in records))
        for attempt in range(1, ATTEMPTS + 1):
            try:
                return os.fdatasync(self.file)
            except OSError:
                if attempt == ATTEMPTS:
                    raise
                time.sleep(RETRY_PAUSE_S)


class RefusesBlankLogFile(Storage):
    """Allocates each new log file before it writes to it, and takes a blank file for corruption."""

    def replace(self, path: str, records: list[Any]) -> None:
        if path != self.log_path:
            return super().replace(path, records)
        data = b"".join(encoded(record) for record in records)
        with open(path + ".new", "wb", buffering=0) as file:
            file.truncate(len(data))
            write_whole(file.fileno(), data)
            os.fsync(file.fileno())
        os.rename(path + ".new", path)
        flush_directory(self.directory)

    def recover(self, first_voters: list[str]) -> Recovered:
        for name in os.listdir(self.directory):
            if name.startswith("log"):
                with open(os.path.join(self.directory, name), "rb") as file:
                    if file.read(HEAD.size) == bytes(HEAD.size):
                        raise StorageError(f"{name} has no valid header")
        return super().recover(first_voters)


class AppendsAfterTornTail(Storage):
    """Reopens the log for appending without removing an incomplete last record."""

    def recover(self, first_voters: list[str]) -> Recovered:
        if not os.path.exists(self.log_path):
            return super().recover(first_voters)
        records = read_records(self.log_path)
        recovered = recovered_from(records, read_snapshot(self.snapshot_path))
        if recovered.entries != recovered_from(records, None).entries:
            return super().recover(first_voters)  # finishes an interrupted compaction
        self.file = os.open(self.log_path, os.O_WRONLY | os.O_APPEND)
        os.fsync(self.file)
        flush_directory(self.directory)
        return recovered


class MarkerRemovalNotFlushed(Storage):
    """Keeps a marker file next to an incomplete snapshot, and does not flush the marker's removal."""

    def __init__(self, directory: str):
        super().__init__(directory)
        self.folder = os.path.join(directory, "snapshots")
        os.makedirs(self.folder, exist_ok=True)
        flush_directory(directory)

    def snapshots(self) -> list[str]:
        return sorted(os.path.join(self.folder, name) for name in os.listdir(self.folder) if name.isdigit())

    def save_snapshot(self, snapshot: dict[str, Any]) -> None:
        path = os.path.join(self.folder, f"{snapshot['index']:016}")
        write_file(path + ".incomplete", [])
        flush_directory(self.folder)
        write_file(path, [snapshot])
        flush_directory(self.folder)
        os.remove(path + ".incomplete")
        for old in self.snapshots()[:-2]:
            os.remove(old)

    def recover(self, first_voters: list[str]) -> Recovered:
        for path in self.snapshots():
            if os.path.exists(path + ".incomplete"):
                os.remove(path)
            else:
                self.snapshot_path = path
        flush_directory(self.folder)
        return super().recover(first_voters)


class SnapshotNotFlushed(Storage):
    """Renames a snapshot into place without flushing its contents."""

    def save_snapshot(self, snapshot: dict[str, Any]) -> None:
        with open(self.snapshot_path + ".new", "wb") as file:
            file.write(encoded(snapshot))
        os.rename(self.snapshot_path + ".new", self.snapshot_path)
        flush_directory(self.directory)


class ReadsTemporarySnapshot(Storage):
    """Takes the temporary file of an unfinished snapshot for the latest snapshot."""

    def recover(self, first_voters: list[str]) -> Recovered:
        final = self.snapshot_path
        names = [name for name in os.listdir(self.directory) if name.startswith("snapshot")]
        self.snapshot_path = os.path.join(self.directory, max(names, default="snapshot"))
        recovered = super().recover(first_voters)
        self.snapshot_path = final
        return recovered


def last_state(log_path: str) -> list:
    return [record for record in read_records(log_path) if record[0] == "state"][-1]


# The position in this list is the bug's number. Number 0 is the correct storage.
STORAGES: list[type[Storage]] = [
    Storage,
    NoDirectoryFlush,
    LogBeforeSnapshot,
    CommitBeforeSnapshot,
    RefusesLogBehindSnapshot,
    AppendsAfterFailedWrite,
    ClearsVoteBeforeTerm,
    RetriesFlush,
    RefusesBlankLogFile,
    AppendsAfterTornTail,
    MarkerRemovalNotFlushed,
    SnapshotNotFlushed,
    ReadsTemporarySnapshot,
]
