"""Records which lines of your Raft run, and which of them change its state. The lab asks for this after a failure."""

import os
from types import FrameType
from typing import Any, Optional

from plumbing import Json

from .loader import is_own

FIELDS = {"term": "current_term", "vote": "voted_for", "role": "role", "commit": "commit_index"}


def state_of(fields: Json) -> dict[str, str]:
    """The state of the paper's Figure 2, if it has the names of the tutorial."""
    state = {variable: str(fields[name]) for variable, name in FIELDS.items() if name in fields}
    log, snapshot = fields.get("log"), fields.get("snapshot")
    if isinstance(log, list):
        state["log"] = f"{len(log)} {log[-1].get('term') if log and isinstance(log[-1], dict) else 0}"
    if isinstance(snapshot, dict):
        state["snapshot"] = str(snapshot.get("index"))
    return state


def stack_of(frame: Optional[FrameType]) -> str:
    lines = []
    while frame is not None:
        if is_own(frame.f_code.co_filename):
            lines.append(f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno}")
        frame = frame.f_back
    return " ".join(lines)


class Tracer:
    def __init__(self, raft: Any) -> None:
        self.fields: Json = getattr(raft, "__dict__", {})
        self.state: dict[str, str] = {}
        self.lines: list[str] = []
        self.changes: list[Json] = []
        self.last_stack = ""

    def visit(self, frame: FrameType, kind: str, _: Any) -> Any:
        """For sys.settrace, which calls it before each line. So a change belongs to the line before."""
        if not is_own(frame.f_code.co_filename):
            return None
        self.note_changes()
        self.last_stack = stack_of(frame.f_back if kind == "return" else frame)
        if kind == "line":
            self.lines.append(self.last_stack)
        return self.visit

    def take(self) -> Json:
        """Returns what has happened since the last call."""
        self.note_changes()
        trace = {"lines": self.lines, "changes": self.changes}
        self.lines, self.changes = [], []
        return trace

    def note_changes(self) -> None:
        state = state_of(self.fields)
        for variable, value in state.items():
            if self.state.get(variable) != value:
                self.changes.append({"variable": variable, "value": value, "stack": self.last_stack})
        self.state = state
