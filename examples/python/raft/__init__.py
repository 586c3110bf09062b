"""Raft as a pure machine: events go in, effects come out. No clock, no network, no disk in here."""

from .core import Raft
from .log import Entry, Log
from .state import Effects, Recovered, Timing

__all__ = ["Effects", "Entry", "Log", "Raft", "Recovered", "Timing"]
