"""Loads your files again for each start of a node, so that they remember nothing."""

import importlib
import os
import sys
from functools import cache
from importlib.machinery import FileFinder, SourceFileLoader
from types import CodeType
from typing import Any

PROJECT = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))
STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


@cache
def compiled(source: bytes, path: str) -> CodeType:
    return compile(source, path, "exec", dont_inherit=True)


class Loader(SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType:
        return compiled(self.get_data(self.path), self.path)


@cache
def is_own(path: str) -> bool:
    """Whether you wrote this file or folder."""
    if not path.startswith(PROJECT + os.sep):
        return False
    names = os.path.relpath(path, PROJECT).split(os.sep)
    is_library = "site-packages" in names or path.startswith(STANDARD_LIBRARY)
    return names[0] not in ("plumbing", "simulation", "simulate.py") and not is_library


def path_of(module: Any) -> str:
    """A package without an __init__.py has only a folder."""
    fields = getattr(module, "__dict__", {})
    return str(fields.get("__file__") or next(iter(fields.get("__path__") or []), ""))


def load_raft(replacements: dict[str, Any]) -> Any:
    """Replaces these names in all modules of the plumbing, and returns the class Raft."""
    for name, module in list(sys.modules.items()):
        if name.partition(".")[0] == "plumbing":
            vars(module).update({key: value for key, value in replacements.items() if key in vars(module)})
    for name in [name for name, module in sys.modules.items() if is_own(path_of(module))]:
        del sys.modules[name]
    sys.path[0] = PROJECT
    sys.path_importer_cache[PROJECT] = FileFinder(PROJECT, (Loader, [".py"]))
    return importlib.import_module("raft").Raft
