"""The state machine: the registers, and the last response to each client.

It is deterministic: nodes that apply the same entries have the same registers, sessions and hash.
"""

import hashlib
import json
from typing import Any

from raft import Entry

# The maximum number of client sessions. Beyond it, the least recently used one is evicted.
SESSIONS = 65_536

WRITTEN: dict[str, Any] = {}


class Registers:
    def __init__(self) -> None:
        self.values: dict[str, str] = {}
        self.sessions: dict[str, list] = {}  # client -> [last sequence number, response], oldest first
        self.applied_index = 0
        self.applied_hash = ""

    def apply(self, entry: Entry) -> dict[str, Any] | None:
        """Applies an entry and returns the response body. Returns None if a later request of the
        same client has already been applied.
        """
        assert entry.index == self.applied_index + 1, "entries are applied in order, and none twice"
        self.applied_index = entry.index
        text = f"{self.applied_hash} {entry.index} {entry.term} {json.dumps(entry.data, sort_keys=True)}"
        self.applied_hash = hashlib.sha256(text.encode()).hexdigest()[:32]
        if entry.data["do"] not in ("put", "cas"):
            return WRITTEN
        session = entry.data["session"]
        return self.execute(entry.data) if session is None else self.once(session, entry.data)

    def once(self, session: list, data: dict[str, Any]) -> dict[str, Any] | None:
        """Executes a request at most once (thesis §6.3). A duplicate gets the saved response."""
        client, number = session
        last_number, last_response = self.sessions.get(client, (-1, None))
        if number < last_number:
            return None
        if number == last_number:
            return last_response
        response = self.execute(data)
        self.sessions.pop(client, None)
        self.sessions[client] = [number, response]
        if len(self.sessions) > SESSIONS:
            del self.sessions[next(iter(self.sessions))]
        return response

    def execute(self, data: dict[str, Any]) -> dict[str, Any]:
        key = data["key"]
        if data["do"] == "put":
            self.values[key] = data["value"]
            return WRITTEN
        current = self.values.get(key)
        if current != data["from"]:
            return {"swapped": False, "value": current}
        self.values[key] = data["to"]
        return {"swapped": True}

    # ---- Snapshots. They must include the sessions, or a retry after a restore would be applied
    # twice.

    def snapshot(self) -> str:
        return json.dumps(
            {"values": self.values, "sessions": self.sessions, "hash": self.applied_hash, "index": self.applied_index}
        )

    def load(self, data: str) -> None:
        state = json.loads(data)
        self.values, self.sessions = state["values"], state["sessions"]
        self.applied_index, self.applied_hash = state["index"], state["hash"]
