"""Unit tests for individual rules of the paper. test_simulation.py tests whole clusters."""

import random
import unittest
from typing import Any

from raft import Entry, Raft, Recovered, Timing

TIMING = Timing(heartbeat=3, election_min=10, election_max=20, catch_up=50)
VOTERS = ["n1", "n2", "n3"]


def log_of(*terms: int) -> list[Entry]:
    first = Entry(1, 0, {"do": "config", "voters": VOTERS, "learners": [], "outgoing": []})
    return [first] + [Entry(index, term, {"do": "noop"}) for index, term in enumerate(terms, 2)]


class Rules(unittest.TestCase):
    def node(self, *terms: int, term: int = 0, vote: str | None = None, commit: int = 1) -> Raft:
        self.raft = Raft("n1", Recovered(term, vote, commit, None, log_of(*terms)), TIMING, random.Random(1))
        return self.raft

    def turn(self, flush: bool = True) -> Any:
        """Returns the effects of all inputs so far. With `flush`, also tells the node that their
        records are on disk.
        """
        effects = self.raft.end_turn()
        if flush:
            self.raft.persisted(effects.mark)
        return effects

    def exchange(self, sender: str, message: dict[str, Any]) -> dict[str, Any]:
        self.raft.receive(sender, message)
        effects = self.turn()
        (response,) = [response for to, response in effects.now + effects.after if to == sender]
        return response

    def lead(self) -> None:
        for _ in range(TIMING.election_max):
            self.raft.tick()
        self.vote("n2", pre=True)
        self.turn()
        self.vote("n2", pre=False)
        self.assertEqual(self.raft.role, "leader")
        self.turn()

    def vote(self, voter: str, pre: bool) -> None:
        request = {"type": "RequestVote", "term": self.raft.term, "preVote": pre}
        self.raft.receive(voter, {"request": request, "term": self.raft.term, "voteGranted": True})

    def acknowledge(self, peer: str, match: int, round_: int = 0, term: int | None = None) -> None:
        request_term = self.raft.term if term is None else term
        request = {**self.append(request_term, match, 0), "round": round_}
        self.raft.receive(peer, {"request": request, "term": request_term, "success": True})

    def request(self, term: int, index: int, last_term: int, **more: Any) -> dict[str, Any]:
        return {"type": "RequestVote", "term": term, "lastLogIndex": index, "lastLogTerm": last_term, **more}

    def append(
        self, term: int, previous: int, previous_term: int, entries: Any = (), commit: int = 1
    ) -> dict[str, Any]:
        position = {"prevLogIndex": previous, "prevLogTerm": previous_term, "entries": list(entries)}
        return {"type": "AppendEntries", "term": term, "leaderCommit": commit, **position}


class Elections(Rules):
    def test_one_vote_a_term(self) -> None:
        self.node()
        self.assertTrue(self.exchange("n2", self.request(1, 1, 0))["voteGranted"])
        self.assertFalse(self.exchange("n3", self.request(1, 1, 0))["voteGranted"])
        self.assertTrue(self.exchange("n2", self.request(1, 1, 0))["voteGranted"])
        self.assertTrue(self.exchange("n3", self.request(2, 1, 0))["voteGranted"])

    def test_a_vote_outlives_a_restart(self) -> None:
        self.node(term=1, vote="n2")
        self.assertFalse(self.exchange("n3", self.request(1, 1, 0))["voteGranted"])

    def test_a_vote_waits_for_the_disk(self) -> None:
        self.node()
        self.raft.receive("n2", self.request(1, 1, 0))
        effects = self.turn(flush=False)
        self.assertEqual((effects.now, len(effects.after)), ([], 1))
        self.assertIn(["state", 1, "n2", 1], effects.records)

    def test_no_vote_for_a_less_up_to_date_log(self) -> None:
        self.node(1, 2, term=2)
        self.assertFalse(self.exchange("n2", self.request(3, 9, 1))["voteGranted"])  # longer, but an older last term
        self.assertFalse(self.exchange("n2", self.request(4, 2, 2))["voteGranted"])  # same last term, but shorter
        self.assertTrue(self.exchange("n2", self.request(5, 3, 2))["voteGranted"])

    def test_a_pre_vote_changes_neither_term_nor_vote(self) -> None:
        self.node()
        for candidate in ("n2", "n3"):
            self.assertTrue(self.exchange(candidate, self.request(1, 1, 0, preVote=True))["voteGranted"])
        self.assertEqual((self.raft.term, self.raft.vote), (0, None))

    def test_a_pre_vote_does_not_count_as_a_vote(self) -> None:
        self.node()
        for _ in range(TIMING.election_max):
            self.raft.tick()
        self.vote("n2", pre=True)
        self.turn()
        self.assertEqual(self.raft.role, "candidate")
        self.vote("n3", pre=True)
        self.assertEqual(self.raft.role, "candidate")

    def test_a_candidates_own_vote_counts_when_it_is_on_disk(self) -> None:
        self.node()
        for _ in range(TIMING.election_max):
            self.raft.tick()
        self.vote("n2", pre=True)
        effects = self.turn(flush=False)
        self.vote("n2", pre=False)
        self.assertEqual(self.raft.role, "candidate")
        self.raft.persisted(effects.mark)
        self.assertEqual(self.raft.role, "leader")

    def test_vote_requests_are_ignored_while_the_leader_is_alive(self) -> None:
        self.node()
        self.exchange("n2", self.append(1, 1, 0))
        self.raft.receive("n3", self.request(7, 9, 1))
        effects = self.turn()
        self.assertEqual((effects.now, effects.after, self.raft.term), ([], [], 1))
        self.assertTrue(self.exchange("n3", self.request(7, 9, 1, transfer=True))["voteGranted"])

    def test_a_leader_steps_down_without_a_quorum(self) -> None:
        self.node()
        self.lead()
        for _ in range(2 * TIMING.election_max):
            self.raft.tick()
        self.assertEqual(self.raft.role, "follower")


class Replication(Rules):
    def test_an_entry_of_an_earlier_term_is_not_committed_by_counting(self) -> None:
        """Figure 8: entry 2, from term 1, is stored on a majority but could still be overwritten."""
        self.node(1, term=1)
        self.lead()
        self.acknowledge("n2", 2)
        self.assertEqual(self.raft.commit, 1)
        self.acknowledge("n2", 3)
        self.assertEqual(self.raft.commit, 3)

    def test_a_follower_truncates_only_conflicting_entries(self) -> None:
        self.node(1, 1, 1, term=1)
        response = self.exchange("n2", self.append(1, 1, 0, log_of(1)[1:]))  # a delayed request with only entry 2
        self.assertEqual((response["success"], response["matchIndex"], self.raft.log.last_index), (True, 2, 4))
        response = self.exchange("n2", self.append(2, 2, 1, [Entry(3, 2, {"do": "noop"})]))
        self.assertEqual((response["matchIndex"], self.raft.log.last_index, self.raft.log.last_term), (3, 3, 2))

    def test_a_follower_rejects_a_gap_a_conflict_and_a_stale_term(self) -> None:
        self.node(1, term=1)
        self.assertFalse(self.exchange("n2", self.append(2, 5, 1))["success"])
        self.assertFalse(self.exchange("n2", self.append(2, 2, 2))["success"])
        self.assertFalse(self.exchange("n2", self.append(1, 2, 1))["success"])  # from a deposed leader

    def test_a_follower_commits_no_further_than_it_agrees_with_the_leader(self) -> None:
        self.node(1, 1, 1, term=1)
        self.exchange("n2", self.append(2, 2, 1, commit=4))
        self.assertEqual(self.raft.commit, 2)

    def test_an_acknowledgement_waits_for_the_disk(self) -> None:
        self.node()
        self.raft.receive("n2", self.append(1, 1, 0, [Entry(2, 1, {"do": "noop"})]))
        effects = self.turn(flush=False)
        self.assertEqual(effects.now, [])
        self.raft.receive("n2", self.append(1, 2, 1))  # a heartbeat meanwhile
        waiting = self.turn(flush=False)
        self.assertEqual([response["matchIndex"] for _, response in waiting.now], [])
        self.raft.persisted(effects.mark)
        self.assertEqual(self.exchange("n2", self.append(1, 2, 1))["matchIndex"], 2)

    def test_a_leader_counts_its_own_log_when_its_disk_has_it(self) -> None:
        self.node()
        self.lead()
        self.raft.propose({"do": "put", "key": "x", "value": "a", "session": None})
        effects = self.turn(flush=False)
        self.acknowledge("n2", 3)
        self.acknowledge("n3", 3)
        self.assertEqual(self.raft.commit, 2)
        self.raft.persisted(effects.mark)
        self.assertEqual(self.raft.commit, 3)

    def test_acknowledgements_of_an_earlier_term_do_not_count(self) -> None:
        self.node(1, term=1)
        self.lead()
        self.acknowledge("n2", 3, term=1)
        self.assertEqual(self.raft.commit, 1)


class Reads(Rules):
    def test_a_read_waits_for_an_entry_of_the_leaders_own_term(self) -> None:
        self.node()
        self.lead()
        self.raft.read("r")
        self.turn()
        self.acknowledge("n2", 1, round_=self.raft.round)
        self.assertEqual(self.turn().reads, [])
        self.acknowledge("n2", 2)
        self.turn()
        self.acknowledge("n2", 2, round_=self.raft.round)
        self.assertEqual(self.turn().reads, ["r"])

    def test_a_response_to_an_earlier_round_confirms_nothing(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.turn()
        before = self.raft.round
        self.raft.read("r")
        self.turn()
        self.acknowledge("n2", 2, round_=before)
        self.assertEqual(self.turn().reads, [])
        self.acknowledge("n2", 2, round_=before + 1)
        self.assertEqual(self.turn().reads, ["r"])

    def test_reads_are_refused_when_leadership_is_lost(self) -> None:
        self.node()
        self.lead()
        self.raft.read("r")
        self.raft.receive("n2", self.append(9, 1, 0))
        self.assertEqual(self.turn().refused_reads, ["r"])


class Membership(Rules):
    def change(self, voters: list[str]) -> str:
        return self.raft.change_config("c", {"voters": voters, "learners": [], "outgoing": []}, self.raft.config_index)

    def test_no_change_before_an_entry_of_the_leaders_own_term_is_committed(self) -> None:
        self.node()
        self.lead()
        self.assertEqual(self.change(["n1", "n2"]), "in-progress")
        self.acknowledge("n2", 2)
        self.assertEqual(self.change(["n1", "n2"]), "begun")
        self.assertEqual(self.change(["n1", "n2"]), "in-progress")

    def test_a_change_must_name_the_current_configuration(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.assertEqual(self.change(VOTERS), "done")
        self.assertEqual(
            self.raft.change_config("c", {"voters": ["n1", "n2"], "learners": [], "outgoing": []}, 7), "stale"
        )

    def test_a_new_node_catches_up_as_a_learner_before_it_votes(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.assertEqual(self.change([*VOTERS, "n4"]), "begun")
        self.turn()
        self.assertEqual(self.raft.config, {"voters": VOTERS, "learners": ["n4"], "outgoing": []})
        self.acknowledge("n2", 3)
        self.assertEqual(self.turn().changes, [])
        self.acknowledge("n4", 3)
        self.turn()
        self.assertEqual(self.raft.config, {"voters": [*VOTERS, "n4"], "learners": [], "outgoing": []})
        self.acknowledge("n2", 4)
        self.assertEqual(self.turn().changes, [])  # two of four are not a majority
        self.acknowledge("n3", 4)
        self.assertEqual(self.turn().changes, [("c", "done")])

    def test_several_voters_at_once_need_both_majorities(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.assertEqual(self.change(["n1", "n4", "n5"]), "begun")
        self.turn()
        for peer in ("n2", "n4", "n5"):
            self.acknowledge(peer, 3)  # n4 and n5 catch up as learners
        self.turn()
        joint = {"voters": ["n1", "n4", "n5"], "learners": [], "outgoing": VOTERS}
        self.assertEqual((self.raft.config, self.raft.config_index), (joint, 4))
        self.acknowledge("n4", 4)
        self.acknowledge("n5", 4)
        self.assertEqual((self.turn().changes, self.raft.commit), ([], 3))  # only one of three old voters has it
        self.acknowledge("n3", 4)
        self.assertEqual((self.turn().changes, self.raft.commit), ([], 4))
        self.assertEqual(self.raft.config, {"voters": ["n1", "n4", "n5"], "learners": [], "outgoing": []})
        self.acknowledge("n4", 5)
        self.assertEqual(self.turn().changes, [("c", "done")])

    def test_a_new_leader_leaves_an_inherited_joint_configuration(self) -> None:
        self.raft = Raft("n1", Recovered(1, None, 1, None, log_of()), TIMING, random.Random(1))
        joint = {"do": "config", "voters": ["n1", "n4", "n5"], "learners": [], "outgoing": VOTERS}
        self.exchange("n2", self.append(1, 1, 0, [Entry(2, 1, joint)]))
        for _ in range(TIMING.election_max):
            self.raft.tick()
        for pre in (True, False):
            for peer in ("n2", "n4"):
                self.assertNotEqual(self.raft.role, "leader")
                self.vote(peer, pre=pre)
                self.turn()
        self.assertEqual(self.raft.role, "leader")
        for peer in ("n2", "n4"):
            self.acknowledge(peer, 3)
        self.turn()
        self.assertEqual(self.raft.config, {"voters": ["n1", "n4", "n5"], "learners": [], "outgoing": []})

    def test_a_new_node_that_does_not_catch_up_is_removed(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.change([*VOTERS, "n4"])
        outcome: list[Any] = []
        for _ in range(TIMING.catch_up + 10):
            self.raft.tick()
            outcome += self.turn().changes
            self.acknowledge("n2", self.raft.log.last_index)
        outcome += self.turn().changes
        self.assertEqual((outcome, self.raft.config["voters"]), ([("c", "not-caught-up")], VOTERS))
        self.assertEqual(self.raft.config["learners"], [])

    def test_a_leader_steps_down_once_its_removal_is_committed(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.change(["n2", "n3"])
        self.turn()
        self.turn()
        self.assertEqual(self.raft.role, "leader")
        self.acknowledge("n2", 3)
        self.assertEqual(self.raft.commit, 2)  # the removed leader's own log no longer counts
        self.acknowledge("n3", 3)
        effects = self.turn()
        self.assertEqual((effects.changes, self.raft.role), ([("c", "done")], "follower"))
        self.assertIn("TimeoutNow", [message.get("type") for _, message in effects.now])
        self.assertFalse(self.raft.may_campaign())

    def test_a_configuration_is_undone_with_its_entry(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.change(["n1", "n2"])
        self.turn()
        self.assertEqual(self.raft.config["voters"], ["n1", "n2"])
        self.exchange("n2", self.append(9, 2, self.raft.log.term_at(2), [Entry(3, 9, {"do": "noop"})]))
        self.assertEqual((self.raft.config["voters"], self.raft.config_index), (VOTERS, 1))


class Snapshots(Rules):
    CONFIG = {"voters": VOTERS, "learners": [], "outgoing": []}

    def chunk(self, offset: int, text: str, done: bool, index: int = 7) -> dict[str, Any]:
        head = {"type": "InstallSnapshot", "term": 3, "lastIncludedIndex": index, "lastIncludedTerm": 3}
        return {**head, "config_index": 1, "config": self.CONFIG, "offset": offset, "data": text, "done": done}

    def test_chunks_are_accepted_in_order(self) -> None:
        self.node()
        self.assertEqual(self.exchange("n2", self.chunk(0, "abc", False))["nextOffset"], 3)
        self.assertEqual(self.exchange("n2", self.chunk(6, "ghi", True))["nextOffset"], 3)
        self.assertEqual(self.exchange("n2", self.chunk(0, "abc", False))["nextOffset"], 3)
        self.raft.receive("n2", self.chunk(3, "def", True))
        self.assertFalse(self.raft.may_campaign())  # the node's log is about to be replaced
        self.turn()
        effects = self.turn()
        self.assertEqual(effects.restore["data"], "abcdef")
        self.assertEqual([response["matchIndex"] for _, response in effects.after], [7])
        self.assertEqual((self.raft.commit, self.raft.log.base_index, self.raft.log.last_index), (7, 7, 7))

    def test_a_snapshot_holds_the_configuration_as_of_its_last_entry(self) -> None:
        self.node()
        self.lead()
        self.acknowledge("n2", 2)
        self.raft.change_config("c", {"voters": ["n1", "n2"], "learners": [], "outgoing": []}, 1)
        self.turn()
        self.assertEqual(self.raft.config["voters"], ["n1", "n2"])
        self.raft.compact(2, "")
        self.assertEqual((self.raft.snapshot["config_index"], self.raft.snapshot["config"]), (1, self.CONFIG))

    def test_a_snapshot_of_a_log_prefix_truncates_nothing(self) -> None:
        self.node(3, 3, 3, term=3)
        response = self.exchange("n2", self.chunk(0, "abc", True, index=3))
        self.assertEqual((response["matchIndex"], self.raft.commit, self.raft.log.last_index), (3, 3, 4))

    def test_a_snapshot_older_than_what_is_committed_is_ignored(self) -> None:
        self.node(1, 1, term=1, commit=3)
        response = self.exchange("n2", self.chunk(0, "abc", True, index=2))
        self.assertEqual((response["matchIndex"], self.raft.log.base_index, self.raft.installing), (2, 0, None))


if __name__ == "__main__":
    unittest.main()
