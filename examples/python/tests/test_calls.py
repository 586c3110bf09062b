"""Tests the parsing of peer messages, including ones that other implementations may send."""

import unittest

from calls import Calls, read_request, write_response


class Lines(unittest.TestCase):
    LINE = {"type": "RequestVote", "id": 7, "from": "n2", "term": 5, "lastLogIndex": 12, "lastLogTerm": 4}

    def test_unknown_fields_and_calls_are_ignored(self) -> None:
        self.assertEqual(read_request({**self.LINE, "request": {"type": "x"}}), self.LINE)
        self.assertIsNone(read_request({"type": "ReadIndex", "id": 7, "from": "n2", "term": 5}))

    def test_a_field_of_another_type_is_refused(self) -> None:
        for wrong in ("5", -1, True, None):
            with self.assertRaises(ValueError):
                read_request({**self.LINE, "term": wrong})

    def test_a_response_is_matched_to_its_request_once(self) -> None:
        calls = Calls("n1")
        request = {"type": "RequestVote", "term": 5, "lastLogIndex": 12, "lastLogTerm": 4}
        line = write_response({"request": calls.write_request(request), "term": 5, "voteGranted": True})
        self.assertEqual(line, {"re": 1, "term": 5, "voteGranted": True})
        self.assertEqual(calls.read_response(line), {**line, "request": request})
        self.assertIsNone(calls.read_response(line))
