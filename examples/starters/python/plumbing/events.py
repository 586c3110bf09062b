"""Calls Raft for one event at a time, so that raft.py needs no threads and no locks."""

import json
import os
import threading
import time
import traceback
from collections.abc import Callable
from typing import Any, TypeVar

from .settings import IS_TRACING

Json = dict[str, Any]
Result = TypeVar("Result")

lock = threading.Lock()


def event(handler: Callable[..., Result], *arguments: Any) -> Result:
    """An exception ends the process, because it leaves Raft's state or the journal half updated."""
    with lock:
        try:
            return handler(*arguments)
        except Exception:
            traceback.print_exc()
            os._exit(1)


def now() -> float:
    """Milliseconds on a clock that never goes back."""
    return time.monotonic() * 1000


def trace(kind: str, **fields: Any) -> None:
    """Prints an optional trace line (docs/reference/trace.md)."""
    if IS_TRACING:
        print(json.dumps({"raft": kind, **fields}))
