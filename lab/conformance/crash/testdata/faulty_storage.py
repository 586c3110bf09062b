"""The Python node with one bug in its storage, for crash.system.test.ts. Usage: faulty_storage.py BUG"""

import contextlib
import os
import sys
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../../examples/python"))

from node import main  # noqa: E402
from raft import Recovered  # noqa: E402
from storage import Storage, encoded, read_records, read_snapshot, recovered_from, write_file  # noqa: E402


class RewritesSnapshotInPlace(Storage):
    def save_snapshot(self, snapshot: dict[str, Any]) -> None:
        write_file(self.snapshot_path, [snapshot])


class NeverFlushesDirectory(Storage):
    """On ext4, the next flush of the log makes the rename durable, so this is only advice."""

    def replace(self, path: str, records: list[Any]) -> None:
        write_file(path + ".new", records)
        os.rename(path + ".new", path)


class ReopensLogAsItIs(Storage):
    """Neither flushes what a killed process has left in the log, nor removes a torn record."""

    file: int | None

    def recover(self, first_voters: list[str]) -> Recovered:
        if not os.path.exists(self.log_path):
            return super().recover(first_voters)
        self.file = os.open(self.log_path, os.O_WRONLY | os.O_APPEND)
        return recovered_from(read_records(self.log_path), read_snapshot(self.snapshot_path))


class IgnoresErrors(Storage):
    """Ignores a failed write, a short write and a failed flush."""

    def append(self, records: list[list]) -> None:
        assert self.file is not None
        with contextlib.suppress(OSError):
            os.write(self.file, b"".join(encoded(record) for record in records))
            os.fdatasync(self.file)


class RepeatsFailedWrite(Storage):
    """Repeats a failed append, behind the bytes that the first attempt has left."""

    def append(self, records: list[list]) -> None:
        try:
            super().append(records)
        except OSError:
            super().append(records)


main(globals()[sys.argv[1]])
