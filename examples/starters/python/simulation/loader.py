"""Loads your files again for each start of a node, so that they remember nothing."""

import importlib
import os
import sys
from functools import cache
from importlib.machinery import FileFinder, SourceFileLoader
from types import CodeType
from typing import Any

PROJECT = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))


@cache
def compiled(source: bytes, path: str) -> CodeType:
    return compile(source, path, "exec", dont_inherit=True)


class Loader(SourceFileLoader):
    def get_code(self, fullname: str) -> CodeType:
        return compiled(self.get_data(self.path), self.path)


@cache
def is_own(path: str) -> bool:
    """Whether you wrote this file."""
    return os.path.dirname(path) == PROJECT and os.path.basename(path) != "simulate.py"


def load_raft(replacements: dict[str, Any]) -> Any:
    """Replaces these names in all modules of the plumbing, and returns the class Raft."""
    for name, module in list(sys.modules.items()):
        if name.partition(".")[0] == "plumbing":
            vars(module).update({key: value for key, value in replacements.items() if key in vars(module)})
        elif is_own(getattr(module, "__file__", None) or ""):
            del sys.modules[name]
    sys.path[0] = PROJECT
    sys.path_importer_cache[PROJECT] = FileFinder(PROJECT, (Loader, [".py"]))
    return importlib.import_module("raft").Raft
