"""Tests that the trace events for disk writes appear in the order of the writes, and never report
data that is not on disk yet.
"""

import contextlib
import io
import json
import tempfile
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import trace_lines
from disk import Disk
from raft import Entry, Recovered
from storage import Storage


def put(index: int, term: int) -> list:
    return ["entry", index, term, {"do": "put", "key": "x", "value": str(index), "session": None}]


class Traces(unittest.TestCase):
    def setUp(self) -> None:
        patch = mock.patch.object(trace_lines, "TRACES", True)
        patch.start()
        self.addCleanup(patch.stop)
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.storage = Storage(directory.name)
        self.storage.recover([])

    def traced(self, call: Callable[[], Any]) -> list[dict[str, Any]]:
        with contextlib.redirect_stdout(io.StringIO()) as output:
            call()
        return [json.loads(line) for line in output.getvalue().splitlines()]

    def traced_for(self, *records: list) -> list[tuple]:
        with contextlib.redirect_stdout(io.StringIO()):
            disk = Disk(self.storage, Recovered(1, "n1", 0, None, []))
        return [
            (line["raft"], line["index"] if "index" in line else line["term"])
            for line in self.traced(lambda: disk.write(list(records)))
        ]

    def test_the_start_comes_first_and_then_each_entry(self) -> None:
        entries = [Entry(*put(1, 1)[1:]), Entry(*put(2, 3)[1:])]
        lines = self.traced(lambda: Disk(self.storage, Recovered(3, None, 0, None, entries)))
        self.assertEqual(
            lines[0], {"raft": "start", "term": 3, "vote": None, "last": 2, "snapshot": 0, "snapshotTerm": 0}
        )
        self.assertEqual([line["command"] for line in lines[1:]], ["put x 1", "put x 2"])

    def test_records_are_traced_in_order(self) -> None:
        lines = self.traced_for(
            put(1, 1), put(2, 1), ["truncate", 2], ["state", 2, "n2", 0], put(2, 2), ["state", 2, "n2", 1]
        )
        self.assertEqual(lines, [("append", 1), ("append", 2), ("truncate", 2), ("vote", 2), ("append", 2)])

    def test_only_an_installed_snapshot_is_traced(self) -> None:
        snapshot = {"index": 2, "term": 1}
        self.assertEqual(self.traced_for(["compact", snapshot, [put(3, 1)], False]), [])
        self.assertEqual(self.traced_for(["compact", snapshot, [], True]), [("install", 2)])

    def test_a_truncation_is_traced_before_it_happens(self) -> None:
        with mock.patch.object(self.storage, "append", side_effect=OSError):
            with contextlib.redirect_stdout(io.StringIO()) as output, self.assertRaises(OSError):
                Disk(self.storage, Recovered(1, "n1", 0, None, [])).write([["truncate", 2], put(2, 2)])
        self.assertEqual([json.loads(line)["raft"] for line in output.getvalue().splitlines()], ["start", "truncate"])

    def test_long_values_are_shortened_and_still_differ(self) -> None:
        one, other = (trace_lines.command_of({"do": "put", "key": "x", "value": "v" * 1000 + end}) for end in "ab")
        self.assertNotEqual(one, other)
        self.assertLess(len(one), 100)
