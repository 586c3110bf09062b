"""Finds the statement to which each line of a file belongs."""

import ast
import linecache
import os
from functools import lru_cache
from typing import Any, NamedTuple, Optional

# What changes an object, in the standard library and in Registers. Your own functions are traced inside.
MUTATORS = (
    *("append", "extend", "insert", "pop", "remove", "clear", "sort", "reverse", "rotate", "add", "discard", "move_"),
    *("update", "difference_", "intersection_", "set", "del", "heap", "insort", "shuffle", "apply", "restore"),
)


class Statement(NamedTuple):
    line: str  # as in "raft.py:12"
    may_write: bool
    body: Optional[range]  # for an if or a while: the lines that run if its condition is true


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
                if isinstance(node, ast.stmt):
                    self.nodes.update(dict.fromkeys(range(node.lineno, (node.end_lineno or 0) + 1), node))
                self.add(node)

    def __missing__(self, line: int) -> Statement:
        node = self.nodes.get(line) or ast.Pass(lineno=line)
        body: Any = node.body if isinstance(node, (ast.If, ast.While)) else None
        lines = body and range(body[0].lineno, body[-1].end_lineno + 1)
        return self.setdefault(line, Statement(f"{self.name}:{node.lineno}", may_write(node), lines))


parsed = lru_cache(maxsize=16)(Statements)


def statements_of(path: str) -> Statements:
    return parsed(os.path.basename(path), "".join(linecache.getlines(path)))
