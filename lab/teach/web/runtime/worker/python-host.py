"""Runs several nodes in one interpreter. It does what the starter's simulate.py does in a process."""

import importlib
import json
import linecache
import os
import sys
import traceback
from types import ModuleType
from typing import Any

PROJECT = os.getcwd()
RAFT = os.path.join(PROJECT, "raft.py")
# The modules with state that a process would have to itself.
PRIVATE = {"plumbing", "simulation", "random", "raft"}

sys.dont_write_bytecode = True
sys.path.insert(0, PROJECT)


class Process:
    def __init__(self) -> None:
        self.modules: dict[str, ModuleType] = {}
        self.node: Any = None


processes: dict[int, Process] = {}
current = Process()


def use_source(source: str) -> str | None:
    """Replaces raft.py. Returns its syntax error as JSON, if it has one."""
    with open(RAFT, "w", encoding="utf-8") as file:
        file.write(source)
    linecache.clearcache()
    try:
        compile(source, RAFT, "exec", dont_inherit=True)
    except SyntaxError as error:
        return json.dumps({"message": f"{type(error).__name__}: {error.msg}", "line": error.lineno or None})
    return None


def switch_to(process: Process) -> None:
    global current
    for name in current.modules:
        sys.modules.pop(name, None)
    sys.modules.update(process.modules)
    current = process


def start(event: dict[str, Any]) -> str:
    if not current.modules:
        sys.modules.pop("random", None)
    try:
        current.node = importlib.import_module("simulation.node").SimulatedNode(event)
        return str(current.node.handle(event))
    finally:
        current.modules = {name: each for name, each in sys.modules.items() if name.partition(".")[0] in PRIVATE}


def exchange(number: int, line: str) -> str:
    """Returns the response, which is a JSON object, or else the traceback of the exception that ended the node."""
    process = processes.get(number) or processes.setdefault(number, Process())
    if process is not current:
        switch_to(process)
    try:
        event = json.loads(line)
        return start(event) if event["event"] == "start" else process.node.handle(event)
    except BaseException as error:
        # The frames that only call raft.py would push the student's own out of view.
        own = error.__traceback__
        while own and own.tb_frame.f_code.co_filename != RAFT:
            own = own.tb_next
        return "".join(traceback.format_exception(type(error), error, own or error.__traceback__))
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
