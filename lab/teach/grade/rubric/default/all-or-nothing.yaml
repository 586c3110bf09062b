# The predecessor of deductions.yaml, which classes that were graded with it still use. It has fewer test cases,
# and a failed item loses all its points. Do not edit it or its plans: that would change their grades.
version: 1
title: Raft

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
        contract: rest

  - name: election
    description: Each term has at most one leader, a failed leader is soon replaced, and every leader has all committed entries.
    judgedBy:
      [alive, answers, quorum, status-promises, recovers, available, every-voter-counts, linearizable-writes]
    items:
      - name: one-missing
        points: 7
        description: With one of three nodes down, the other two elect a leader and serve requests.
        plan: one-missing.yaml
        seeds: [1]
      - name: short-log
        points: 5
        description: A node whose log is missing committed entries is not elected.
        rules: ['5.4.1']
        plan: short-log.yaml
        seeds: [1, 2, 3]
      - name: split-evenly
        points: 3
        description: Half of the nodes do not form a majority.
        rules: ['5.2']
        plan: split-evenly.yaml
        seeds: [1]

  - name: replication
    description: An acknowledged write is stored durably in the logs of a majority, and is the same on every node.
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
        points: 9
        description: A leader does not acknowledge entries that only it has, and replaces them with the entries that the majority committed.
        plan: lonely-leader.yaml
        seeds: [1]
      - name: shifting-halves
        points: 6
        description: The logs converge again after any network partition.
        rules:
          [
            agrees-before-appending,
            truncates-conflicts-only,
            goes-back-to-agreement,
            log-matching,
            commits-own-term,
            earlier-terms-ignored,
          ]
        plan: shifting-halves.yaml
        seeds: [1]

  - name: persistence
    description: The term, the vote and the log are flushed to disk before the node responds.
    judgedBy:
      [alive, answers, quorum, status-promises, recovers, available, every-voter-counts, linearizable-writes]
    items:
      - name: restarts
        points: 2
        description: The node shuts down on request, and restarts with its data.
        contract: [ends]
      - name: power-cut
        points: 8
        description: No acknowledged write is lost when all nodes lose power at once.
        plan: power-cut.yaml
        seeds: [1]
      - name: forgetful-voters
        points: 5
        description: Nodes that lose power during an election keep their term and their vote.
        rules: [term-remembered, votes-remembered]
        plan: forgetful-voters.yaml
        seeds: [1]

  - name: reads
    description: A read at any node sees every write that was acknowledged before the read started.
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
        description: A new leader serves reads only once it knows the commit index.
        rules: [reads-need-own-term]
        plan: fresh-leader.yaml
        seeds: [1]

  - name: exactly-once
    description: A request that is sent twice takes effect once, and gets the same response.
    needs: [idempotency]
    judgedBy: [alive, answers, quorum, status-promises, recovers, linearizable-writes]
    items:
      - name: same-answer
        points: 2
        description: A repeated request gets the same response as the first.
        contract: [exactly-once]
      - name: lost-answers
        points: 4
        description: A request takes effect once when its response is lost and the client retries.
        plan: lost-answers.yaml
        seeds: [1]
      - name: across-leaders
        points: 4
        description: A request takes effect once when the client retries after a leader change or a restart.
        rules: [retries-once]
        plan: retries-across-leaders.yaml
        seeds: [1]

  - name: snapshots
    description: The log is compacted, and a snapshot contains all the state of the entries that it replaces.
    needs: [snapshot]
    judgedBy:
      [alive, answers, quorum, status-promises, recovers, every-voter-counts, compaction, linearizable-writes]
    items:
      - name: compacts
        points: 1
        description: The node compacts its log on request.
        contract: [snapshots]
      - name: restarts
        points: 4
        description: The node recovers from a snapshot and the log entries after it.
        plan: restarts-from-snapshots.yaml
        seeds: [1]
      - name: left-behind
        points: 5
        description: A follower that needs compacted entries is sent a snapshot, and catches up completely.
        rules: [snapshot-sent, snapshots-are-whole, installs-news]
        plan: left-behind.yaml
        seeds: [1]

  - name: membership
    description: Nodes join and leave while others fail, and there are never two disjoint majorities.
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
        points: 5
        description: A new node catches up before it counts toward a quorum, and a removed leader steps down.
        plan: joiner-and-leaver.yaml
        seeds: [1]
      - name: swap
        points: 3
        description: Several voters are changed at once through a joint configuration.
        rules: ['6']
        needs: [joint]
        plan: swap.yaml
        seeds: [1]
