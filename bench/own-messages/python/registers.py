"""The replicated state machine, and the client requests that wait for answers from the cluster."""

import hashlib
import json
import threading

from storage import Entry, Json

Response = tuple[int, Json]


def problem(status: int, kind: str, **fields: object) -> Response:
    return status, {"type": kind, "status": status, **fields}


class Request:
    """A command from a client. The outcome stays unknown until `finish` is called."""

    def __init__(self, command: Json) -> None:
        self.command = command
        self.response = problem(504, "maybe")
        self.done = threading.Event()

    def finish(self, response: Response) -> None:
        self.response = response
        self.done.set()


class Registers:
    def __init__(self) -> None:
        self.values: dict[str, str] = {}
        self.applied_index = 0
        self.applied_hash = ""

    def read(self, key: str) -> Json:
        return {"value": self.values.get(key)}

    def apply(self, entry: Entry) -> Json:
        """Apply the next entry of the log, and return the body of the response."""
        self.applied_index += 1
        self.applied_hash = hashlib.sha256((self.applied_hash + json.dumps(entry)).encode()).hexdigest()[:16]
        match entry.command:
            case {"op": "write", "key": key, "value": value}:
                self.values[key] = value
            case {"op": "cas", "key": key, "from": expected, "to": value}:
                if self.values.get(key) != expected:
                    return {"swapped": False, **self.read(key)}
                self.values[key] = value
                return {"swapped": True}
        return {}
