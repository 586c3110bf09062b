"""Finds the statement to which each line of a file belongs."""

import ast
import linecache
import os
from functools import lru_cache
from typing import Any, NamedTuple

# What changes an object, in the standard library and in Registers. Your own functions are traced inside.
MUTATORS = (
    *("append", "extend", "insert", "pop", "remove", "clear", "sort", "reverse", "rotate", "add", "discard", "move_"),
    *("update", "difference_", "intersection_", "set", "del", "heap", "insort", "shuffle", "apply", "restore"),
)


class Statement(NamedTuple):
    line: str  # as in "raft.py:12"
    may_write: bool
    body: range | None  # for an if or a while: the lines that run if its condition is true
    column: int | None = None  # set if that body begins on the condition's own line
    returns: bool = False  # whether it is, or has on its line, a return with a value


def may_write(node: ast.AST) -> bool:
    """Whether a statement can change a field by itself, without the statements in it."""
    if isinstance(node, ast.AugAssign):
        return True
    if isinstance(node, (ast.Attribute, ast.Subscript)) and not isinstance(node.ctx, ast.Load):
        return True
    if isinstance(node, ast.Call) and getattr(node.func, "attr", getattr(node.func, "id", "")).startswith(MUTATORS):
        return True
    return any(may_write(child) for child in ast.iter_child_nodes(node) if not isinstance(child, ast.stmt))


class Statements(dict[int, Statement]):
    """By line. Most lines never run, so each is examined when it first does."""

    def __init__(self, name: str, source: str) -> None:
        self.name = name
        self.nodes: dict[int, Any] = {}
        self.add(ast.parse(source))

    def add(self, parent: Any) -> None:
        for field in ("body", "orelse", "handlers", "finalbody", "cases"):
            for node in getattr(parent, field, []):
                # A body on the line of its condition gets no event of its own from Python.
                if isinstance(node, ast.stmt) and node.lineno > getattr(getattr(parent, "test", None), "end_lineno", 0):
                    self.nodes.update(dict.fromkeys(range(node.lineno, (node.end_lineno or 0) + 1), node))
                self.add(node)

    def __missing__(self, line: int) -> Statement:
        node = self.nodes.get(line) or ast.Pass(lineno=line)
        statement = Statement(f"{self.name}:{node.lineno}", False, None)
        body = getattr(node, "body", [])
        inline = [each for each in body if self.nodes.get(each.lineno) is node]
        if isinstance(node, (ast.If, ast.While)):
            lines = range(body[0].lineno, body[-1].end_lineno + 1)
            statement = statement._replace(body=lines, column=inline[0].col_offset if inline else None)
        returns = any(isinstance(each, ast.Return) and each.value for each in [node, *inline])
        self[line] = statement._replace(may_write=any(map(may_write, [node, *inline])), returns=returns)
        return self[line]


parsed = lru_cache(maxsize=16)(Statements)


def statements_of(path: str) -> Statements:
    return parsed(os.path.basename(path), "".join(linecache.getlines(path)))
