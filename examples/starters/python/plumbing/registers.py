"""The state machine that Raft replicates: a map from keys to strings."""

import hashlib
import json

from .events import Json


class Registers:
    def __init__(self) -> None:
        self.values: dict[str, str] = {}
        self.hash = ""  # of all applied commands, so that the lab can compare the nodes

    def read(self, key: str) -> Json:
        """Returns the result for the client."""
        return {"value": self.values.get(key)}

    def apply(self, command: Json) -> Json:
        """Executes a write or a compare-and-set, and returns the result for the client."""
        key, value = command["key"], command["value"]
        self.hash = hashlib.sha256(json.dumps([self.hash, key, value]).encode()).hexdigest()[:16]
        if command["op"] == "cas" and self.values.get(key) != command["from"]:
            return {"swapped": False, **self.read(key)}
        self.values[key] = value
        return {"swapped": True} if command["op"] == "cas" else {}

    def dump(self) -> Json:
        """Returns a copy of the whole state."""
        return {"values": dict(self.values), "hash": self.hash}

    def restore(self, dump: Json) -> None:
        self.values, self.hash = dict(dump["values"]), dump["hash"]
