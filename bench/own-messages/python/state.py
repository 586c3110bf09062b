"""The settings of a node, and the record that a leader keeps for each follower."""

from dataclasses import dataclass

BATCH_ENTRIES = 32
BATCH_BYTES = 256 * 1024


@dataclass(frozen=True)
class Config:
    id: str
    voters: list[str]
    heartbeat: float  # All durations are in seconds.
    election_min: float
    election_max: float


@dataclass
class Progress:
    """The leader's knowledge of one follower."""

    next_index: int
    heard_at: float
    match_index: int = 0
    round: int = 0  # The latest broadcast that the follower has answered.
