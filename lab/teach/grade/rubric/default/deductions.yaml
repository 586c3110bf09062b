# An earlier version of rubric.yaml, which classes that were graded with it still use.
version: 1
title: Raft
# Each item with `rules` is worth at least the largest deduction, so a bug costs the same in every part.
deductions: { data: 5, progress: 3, harmless: 1 }

parts:
  - name: contract
    description: The node starts, reports its status, and responds to every request as the contract specifies.
    items:
      - name: starts
        points: 2
        description: The node starts and reports its status.
        contract: [readiness, status]
      - name: registers
        points: 4
        description: The node implements registers with reads, writes and compare-and-set.
        contract: [registers, keys, values, compare-and-set]
      - name: refusals
        points: 4
        description: The node returns the errors that the contract specifies, only when they apply, and serves many connections.
        contract:
          - errors
          - asking-a-node-that-does-not-lead
          - outcomes
          - connections
          - calls-that-change-the-cluster
          - the-cluster-as-a-whole
          - promises

  - name: election
    description: Each term has at most one leader, a failed leader is soon replaced, and every leader has all committed entries.
    covers: [election]
    judgedBy:
      [alive, answers, quorum, status-promises, recovers, available, every-voter-counts, linearizable-writes]
    items:
      - name: one-missing
        points: 4
        description: With one of three nodes unreachable, the other two elect a leader and serve requests.
        plan: one-unreachable.yaml
        seeds: [1]
      - name: short-log
        points: 5
        description: A node whose log is missing committed entries is not elected.
        rules: [votes-for-newer-logs]
        plan: stale-candidates.yaml
        seeds: [1, 2, 3]
      - name: split-evenly
        points: 6
        description: A node votes once per term, campaigns when it has no leader, and needs a majority to win.
        rules: rest
        plan: split-evenly.yaml
        seeds: [1]

  - name: replication
    description: An acknowledged write is stored durably in the logs of a majority, and is the same on every node.
    covers: [replication]
    judgedBy:
      [
        alive,
        answers,
        quorum,
        status-promises,
        recovers,
        available,
        every-voter-counts,
        budget,
        linearizable-writes,
      ]
    items:
      - name: lonely-leader
        points: 5
        description: A leader does not acknowledge entries that only it has, and replaces them with the entries that the majority committed.
        plan: lonely-leader.yaml
        seeds: [1]
      - name: shifting-halves
        points: 10
        description: The logs converge after any network partition, and only entries that a majority has are committed.
        rules: rest
        plan: shifting-halves.yaml
        seeds: [1]

  - name: persistence
    description: The term, the vote and the log are flushed to disk before the node responds.
    covers: [persistence]
    judgedBy:
      [alive, answers, quorum, status-promises, recovers, available, every-voter-counts, linearizable-writes]
    items:
      - name: restarts
        points: 2
        description: The node shuts down on request, and restarts with its data.
        contract: [ends]
      - name: power-cut
        points: 5
        description: No acknowledged write is lost when all nodes lose power at once.
        plan: power-cut.yaml
        seeds: [1]
      - name: forgetful-voters
        points: 8
        description: A node that loses power at any point restarts with its term, its vote and its log.
        rules: rest
        plan: forgetful-voters.yaml
        seeds: [1]

  - name: reads
    description: A read at any node sees every write that was acknowledged before the read started.
    covers: [reads]
    judgedBy: [alive, answers, quorum, recovers, linearizable]
    items:
      - name: current
        points: 2
        description: A node that is not the leader does not serve reads from its local state.
        contract: [reading]
      - name: deposed-leader
        points: 8
        description: A leader that was deposed without knowing it does not serve reads.
        rules: [reads-need-round]
        plan: deposed-leader.yaml
        seeds: [1, 2]
      - name: fresh-leader
        points: 5
        description: A node serves reads only once it knows the commit index, and has applied the log up to it.
        rules: rest
        plan: fresh-leader.yaml
        seeds: [1]

  - name: exactly-once
    description: A request that is sent twice takes effect once, and gets the same response.
    covers: [exactly-once]
    needs: [idempotency]
    judgedBy: [alive, answers, quorum, status-promises, recovers, linearizable-writes]
    items:
      - name: same-answer
        points: 2
        description: A repeated request gets the same response as the first.
        contract: [exactly-once]
      - name: lost-answers
        points: 3
        description: A request takes effect once when its response is lost and the client retries.
        plan: lost-answers.yaml
        seeds: [1]
      - name: across-leaders
        points: 5
        description: A request takes effect once when the client retries after a leader change or a restart.
        rules: rest
        plan: retries-across-leaders.yaml
        seeds: [1]

  - name: snapshots
    description: The log is compacted, and a snapshot contains all the state of the entries that it replaces.
    covers: [snapshots]
    needs: [snapshot]
    judgedBy:
      [alive, answers, quorum, status-promises, recovers, every-voter-counts, compaction, linearizable-writes]
    items:
      - name: compacts
        points: 1
        description: The node compacts its log on request.
        contract: [snapshots]
      - name: restarts
        points: 3
        description: The node recovers from a snapshot and the log entries after it.
        plan: restarts-from-snapshots.yaml
        seeds: [1]
      - name: left-behind
        points: 6
        description: A follower that needs compacted entries catches up from a snapshot, and no snapshot loses state or entries.
        rules: rest
        plan: left-behind.yaml
        seeds: [1]

  - name: membership
    description: Nodes join and leave while others fail, and there are never two disjoint majorities.
    covers: [membership]
    needs: [membership]
    judgedBy:
      [
        alive,
        answers,
        quorum,
        status-promises,
        recovers,
        available,
        membership,
        every-voter-counts,
        linearizable-writes,
      ]
    items:
      - name: calls
        points: 2
        description: The node reports its configuration, rejects invalid changes, and transfers leadership if it supports that.
        contract: [membership, leadership-transfer]
      - name: joiner-and-leaver
        points: 3
        description: A new node catches up before it counts toward a quorum, and a removed leader steps down.
        plan: joiner-and-leaver.yaml
        seeds: [1]
      - name: swap
        points: 5
        description: Voters are replaced safely, either one at a time or through a joint configuration.
        rules: rest
        plan: add-then-remove.yaml
        seeds: [1]
