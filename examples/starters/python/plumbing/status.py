"""The body of GET /status (docs/reference/contract.md)."""

from typing import TYPE_CHECKING

from .events import Json
from .settings import ME

if TYPE_CHECKING:
    from raft import Raft


def status_of(raft: "Raft") -> Json:
    status = {"id": ME, "features": raft.FEATURES, **raft.status()}
    if "membership" in raft.FEATURES:
        config = raft.membership()
        status.update(voters=config["voters"], learners=config["learners"], configIndex=config["index"])
        outgoing = config["joint"]["outgoing"] if config.get("joint") else []
        if status["role"] == "follower" and ME not in [*config["voters"], *outgoing]:
            status["role"] = "learner" if ME in config["learners"] else "idle"
    return status
