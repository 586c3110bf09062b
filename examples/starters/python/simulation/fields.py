"""Reads the fields of your Raft, whatever their names, and notices their changes."""

import math
from collections import deque
from collections.abc import Callable
from enum import Enum
from functools import cache
from itertools import islice
from operator import is_
from types import ModuleType
from typing import Any

from plumbing import Client, Json

DEPTH_MAX = 8
TEXT_MAX = 300
OUTLINE_MAX = 8
TAIL = 4  # a quick comparison looks into this many items at the end of a list, and checks the identity of the others


def attributes(value: Any) -> Json:
    slots = [name for kind in type(value).__mro__ for name in getattr(kind, "__slots__", ())]
    return {**getattr(value, "__dict__", {}), **{name: getattr(value, name) for name in slots if hasattr(value, name)}}


@cache
def reader_for(kind: type) -> Callable[[Any], Any] | None:
    """Returns the function that gets the parts of such a value, as a list or a dict. Some values have none."""
    if issubclass(kind, (Client, Enum, ModuleType)) or "__call__" in dir(kind):
        return None
    if issubclass(kind, (dict, list)):
        return lambda value: value
    if hasattr(kind, "_asdict"):
        return lambda value: value._asdict()
    if issubclass(kind, (tuple, set, frozenset, deque)):
        return list
    if hasattr(kind, "__slots__"):
        return attributes
    return vars if "__dict__" in dir(kind) else None


def describe(value: Any) -> Any:
    if isinstance(value, Enum) or (isinstance(value, float) and not math.isfinite(value)):
        return {"$": str(value)}
    if isinstance(value, str) and len(value) > TEXT_MAX:
        return {"$": f"{value[:TEXT_MAX]}…"}
    if value is None or isinstance(value, (int, float, str)):
        return value
    return {"$": "Client" if isinstance(value, Client) else type(value).__name__}


def outline(value: Any) -> Any:
    """Returns the first parts of a value, without the parts of those."""
    kind: type = type(value)
    read = reader_for(kind)
    if read is None:
        return describe(value)
    parts = read(value)
    items = enumerate(parts) if isinstance(parts, list) else parts.items()
    first = {str(key): describe(part) for key, part in islice(items, OUTLINE_MAX)}
    if len(parts) > OUTLINE_MAX:
        first["…"] = {"$": "…"}
    return list(first.values()) if isinstance(parts, list) else first


class Copy:
    """A value as it was when it was last compared. `owners` has the IDs of the objects that contain it."""

    def __init__(self, value: Any, owners: tuple[int, ...] = ()) -> None:
        kind: type = type(value)
        self.value = value
        self.read = None if id(value) in owners or len(owners) > DEPTH_MAX else reader_for(kind)
        if self.read is not None:
            now = self.read(value)
            self.owners = (*owners, id(value))
            self.is_list = isinstance(now, list)
            self.remember({key: Copy(item, self.owners) for key, item in self.by_key(now).items()})

    def by_key(self, now: Any) -> dict[Any, Any]:
        return dict(enumerate(now) if self.is_list else now)

    def remember(self, parts: dict[Any, "Copy"]) -> None:
        self.parts = parts
        self.items = [part.value for part in parts.values()]
        self.nested = [(key, part) for key, part in parts.items() if part.read is not None]

    def to_json(self) -> Any:
        if self.read is None:
            return describe(self.value)
        parts = {str(key): part.to_json() for key, part in self.parts.items()}
        return list(parts.values()) if self.is_list else parts

    def update(self, is_quick: bool) -> list[Json]:
        """Catches up with the value, and returns what has changed in it. A write without a value is a removal."""
        now: Any = self.read(self.value) if self.read else []
        if self.is_list:
            is_same = len(now) == len(self.items) and all(map(is_, now, self.items))
        else:
            is_same = now.keys() == self.parts.keys() and all(map(is_, now.values(), self.items))
        writes = [] if is_same else self.replace_parts(self.by_key(now))
        for key, part in self.nested[-TAIL:] if is_quick and self.is_list else self.nested:
            for write in part.update(is_quick):
                writes.append({**write, "path": [str(key), *write["path"]]})
        return writes

    def replace_parts(self, now: dict[Any, Any]) -> list[Json]:
        removed = [key for key in self.parts if key not in now]
        writes: list[Json] = [{"path": [str(key)]} for key in (removed[:1] if self.is_list else removed)]
        parts = {}
        for key, item in now.items():
            part = self.parts.get(key)
            if part is None or not (part.value is item or part.continues_in(item)):
                part = Copy(item, self.owners)
                writes.append({"path": [str(key)], "value": part.to_json()})
            part.value = item
            parts[key] = part
        self.remember(parts)
        return writes

    def continues_in(self, item: Any) -> bool:
        """Whether a new object is an equal number or text, or a longer or shorter copy of this list."""
        if type(item) is not type(self.value):
            return False
        if self.read is None:
            return isinstance(item, (int, float, str)) and item == self.value
        return isinstance(item, list) and all(map(is_, item[:1], self.items))
