"""The Raft core, a pure state machine from events to effects. It uses no clock, network or disk."""

from .core import Raft
from .log import Entry, Log
from .state import Effects, Recovered, Timing

__all__ = ["Effects", "Entry", "Log", "Raft", "Recovered", "Timing"]
