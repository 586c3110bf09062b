"""Records the statements that your Raft runs, and what each of them changes. The lab asks for this after a failure."""

import sys
from functools import cache
from itertools import islice
from types import FrameType
from typing import Any

from plumbing import Json

from .fields import Copy, outline
from .loader import is_own
from .statements import Statement, statements_of

REPORTED_MAX = 2_000  # an event reports only its first statements
STATEMENTS_MAX = 100_000
HAS_COLUMNS = sys.version_info >= (3, 11)
NONE = (Statement("", False, None), None)


class Tracer:
    def __init__(self) -> None:
        sys._getframe().f_trace_opcodes = True  # Python 3.12 reports instructions only if it was asked to before
        self.statements_of = cache(statements_of)
        # The current statement of each function that has not returned, and its position in `statements`.
        self.stack: list[tuple[Statement, int | None]] = [NONE]
        self.statements: list[str] = []
        self.writes: list[Json] = []
        self.returns: list[Json] = []
        self.count = 0
        self.has_compared = False
        self.fields: Copy | None = None
        self.error: BaseException | None = None
        self.threw_at: int | None = None

    def cause(self) -> Json:
        """Relates an effect to the current statement."""
        statement, position = self.stack[-1]
        return {"stack": statement.line, "position": position}

    def watch(self, raft: Any) -> None:
        self.fields = Copy(raft)

    def enter(self, frame: FrameType, _kind: str, _argument: Any) -> Any:
        """For sys.settrace. A comprehension counts as part of the statement that runs it."""
        code = frame.f_code
        if self.fields is None or not is_own(code.co_filename) or code.co_name.endswith(("comp>", "genexpr>")):
            return None
        self.compare()
        self.stack.append(NONE)
        return self.visit

    def visit(self, frame: FrameType, kind: str, argument: Any) -> Any:
        if kind == "line":
            self.begin(self.statements_of(frame.f_code.co_filename)[frame.f_lineno], frame.f_lineno)
            frame.f_trace_opcodes = HAS_COLUMNS and self.stack[-1][0].column is not None and self.count <= REPORTED_MAX
        elif kind == "opcode":
            self.see_instruction(frame)
        elif kind == "return":
            self.end(0)
            statement, position = self.stack.pop()
            if statement.returns and position is not None and frame.f_code.co_name != "<lambda>":
                self.returns.append({"position": position, "value": outline(argument)})
        elif kind == "exception":
            statement, position = self.stack[-1]
            self.stack[-1] = (statement._replace(body=None, returns=False), position)  # it has no outcome
            if argument[1] is not self.error:
                self.error, self.threw_at = argument[1], position
        return self.visit

    def begin(self, statement: Statement, line: int) -> None:
        self.count += 1
        if self.count > STATEMENTS_MAX:
            raise RuntimeError(f"stopped after {STATEMENTS_MAX} statements")
        if statement.line == self.stack[-1][0].line:
            return
        self.end(line)
        position = len(self.statements) if self.count <= REPORTED_MAX else None
        if position is not None:
            self.statements.append(f"{statement.line} {len(self.stack) - 2}")
        self.stack[-1] = (statement, position)

    def see_instruction(self, frame: Any) -> None:
        """Notices when a body begins that is on the line of its condition."""
        statement, position = self.stack[-1]
        line, _, column, _ = next(islice(frame.f_code.co_positions(), frame.f_lasti // 2, None))
        if statement.body is not None and line in statement.body and (column or 0) >= (statement.column or 0):
            self.end(line)
            self.stack[-1] = (statement._replace(body=None), position)

    def end(self, next_line: int) -> None:
        statement, position = self.stack[-1]
        self.compare()
        if statement.body is not None and position is not None and (HAS_COLUMNS or statement.column is None):
            self.statements[position] += " true" if next_line in statement.body else " false"

    def take(self) -> Json:
        """Returns what has happened since the last call."""
        if self.has_compared or self.count > REPORTED_MAX:
            self.note(None)  # what the quick comparisons have missed gets no line
        trace = {"statements": self.statements, "writes": self.writes, "returns": self.returns}
        self.statements, self.writes, self.returns, self.count, self.has_compared = [], [], [], 0, False
        return trace

    def compare(self) -> None:
        statement, position = self.stack[-1]
        if statement.may_write and self.count <= REPORTED_MAX:
            self.note(position)

    def note(self, position: int | None) -> None:
        self.has_compared = True
        if self.fields is not None:
            self.writes += [{**write, "position": position} for write in self.fields.update(position is not None)]
