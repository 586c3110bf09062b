"""Cluster configurations: {"voters": [...], "learners": [...], "outgoing": [...]}.

Learners receive the log but do not count towards quorums. In a joint configuration, `outgoing`
holds the old voters, and a quorum needs a majority of both the old and the new voters (Raft §6).
Otherwise `outgoing` is empty.
"""

from collections.abc import Callable

Config = dict[str, list[str]]


def settled(voters: list[str], learners: list[str]) -> Config:
    return {"voters": voters, "learners": learners, "outgoing": []}


def majority(voters: list[str]) -> int:
    return len(voters) // 2 + 1


def halves(config: Config) -> list[list[str]]:
    return [config["voters"], config["outgoing"]] if config["outgoing"] else [config["voters"]]


def voters_of(config: Config) -> list[str]:
    """Returns all voters, including the outgoing voters of a joint configuration."""
    return config["voters"] + [voter for voter in config["outgoing"] if voter not in config["voters"]]


def members(config: Config) -> list[str]:
    voters = voters_of(config)
    return voters + [learner for learner in config["learners"] if learner not in voters]


def has_quorum(config: Config, counts: Callable[[str], bool]) -> bool:
    """Returns whether the voters for which `counts` is true form a quorum."""
    return all(sum(map(counts, voters)) >= majority(voters) for voters in halves(config))


def quorum_index(config: Config, index_of: Callable[[str], int]) -> int:
    """Returns the highest index that a quorum has reached."""
    reached = [sorted(map(index_of, voters), reverse=True)[majority(voters) - 1] for voters in halves(config)]
    return min(reached)


def same(one: Config, other: Config) -> bool:
    return all(sorted(one[part]) == sorted(other[part]) for part in ("voters", "learners", "outgoing"))


def voters_changed(one: Config, other: Config) -> int:
    return len(set(one["voters"]) ^ set(other["voters"]))


def may_follow(one: Config, other: Config) -> bool:
    """Returns whether configuration `other` can safely follow configuration `one`. That requires
    their quorums to overlap, which holds in two cases: they differ by at most one voter, or `other`
    enters or leaves a joint configuration.
    """
    if other["outgoing"]:
        return not one["outgoing"] and sorted(other["outgoing"]) == sorted(one["voters"])
    if one["outgoing"]:
        return sorted(other["voters"]) == sorted(one["voters"])
    return voters_changed(one, other) <= 1
