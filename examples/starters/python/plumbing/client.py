"""The responses that a client can get (docs/reference/contract.md)."""

import threading
from typing import Any

from .events import Json, event

TIMEOUT_S = 10

STATUS_OF = {
    "bad-request": 400,
    "unauthorized": 401,
    "not-found": 404,
    "method-not-allowed": 405,
    "change-in-progress": 409,
    "stale-configuration": 412,
    "too-large": 413,
    "unsupported-media-type": 415,
    "precondition-required": 428,
    "unsupported": 501,
    "not-leader": 503,
    "maybe": 504,
}


class Problem(Exception):
    """An error response."""

    def __init__(self, type_: str, title: str, **more: Any) -> None:
        super().__init__(title)
        self.status = STATUS_OF[type_]
        self.body = {"type": type_, "title": title, "status": self.status, **more}


class Client:
    """A request that waits for its response. Only the first response counts."""

    def __init__(self) -> None:
        self._done = threading.Event()
        self._outcome: Json | Problem = {}

    def respond(self, result: Json) -> None:
        """The request took effect."""
        self._finish(result)

    def not_leader(self, leader: str | None) -> None:
        """The request did not take effect and never will. The client may try `leader`."""
        self._finish(Problem("not-leader", "this node is not the leader", leader=leader))

    def maybe(self) -> None:
        """The outcome is unknown. A request gets this response by itself after TIMEOUT_S."""
        self._finish(Problem("maybe", "the request may or may not take effect"))

    def reject(self, type_: str) -> None:
        """Refuses a membership change: "change-in-progress", "stale-configuration" or "unsupported"."""
        self._finish(Problem(type_, "the request was rejected"))

    def is_waiting(self) -> bool:
        return not self._done.is_set()

    def wait(self) -> Json:
        """Only for the HTTP server: Raft must never block."""
        if not self._done.wait(TIMEOUT_S):
            event(self.maybe)
        if isinstance(self._outcome, Problem):
            raise self._outcome
        return self._outcome

    def _finish(self, outcome: Json | Problem) -> None:
        if self.is_waiting():
            self._outcome = outcome
            self._done.set()
