"""Reads what the playground shows of your Raft. A field is left out if it does not have the name of the tutorial."""

import json
import math
from typing import Any

from plumbing import Json, Registers
from plumbing.status import status_of

ENTRIES_SHOWN = 20


def inspect(raft: Any) -> str:
    fields = getattr(raft, "__dict__", {})
    log, registers, election_at = fields.get("log"), fields.get("registers"), fields.get("election_at")
    state: Json = {"status": status_of(raft)}
    if "voted_for" in fields:
        state["vote"] = fields["voted_for"]
    if isinstance(log, list):
        state["log"] = {"length": len(log), "last": log[-ENTRIES_SHOWN:]}
    if isinstance(registers, Registers):
        state["registers"] = registers.values
    if isinstance(election_at, (int, float)) and math.isfinite(election_at):
        state["electionAt"] = election_at
    return json.dumps(state, default=lambda _: None)
