# An earlier version of rubric.yaml, which classes that were graded with it still use.
version: 1
title: Raft for 6.5840
# The build limit is long because, in a container, Go recompiles its standard library for every build.
buildSeconds: 900
# Each item with `rules` is worth at least the largest deduction, so a bug costs the same in every part.
deductions: { data: 7, progress: 4, harmless: 1 }

parts:
  - name: 3a
    description: Each term has one leader, and a failed leader is replaced.
    covers: [election]
    without: [writes]
    items:
      - name: one-leader
        points: 5
        description: The nodes elect one leader, and all of them recognize it.
        contract: [readiness, status]
      - name: votes
        points: 10
        description: A node votes at most once per term, and never for a candidate from an earlier term.
        rules: [one-vote-a-term, vote-repeated, earlier-terms-ignored]
        plan: elections.yaml
        seeds: [1]
      - name: elections
        points: 10
        description: A candidate needs the votes of a majority, and an election without a winner is repeated.
        rules: rest
        plan: elections.yaml
        seeds: [1]

  - name: 3b
    description: All logs converge, and entries that a majority has are committed and never lost.
    covers: [election, replication]
    items:
      - name: voters
        points: 7
        description: Elections work with a log, and a node votes only for a candidate whose log is at least as up to date as its own.
        rules: ['5.2', '5.4.1', '9.6']
        plan: elections.yaml
        seeds: [1]
      - name: followers
        points: 8
        description: A follower adopts its leader's log, and never discards entries that may be committed.
        rules:
          [
            old-leader-refused,
            candidate-ignores-earlier-leader,
            agrees-before-appending,
            truncates-conflicts-only,
            log-matching,
            follower-commit,
            acknowledges-the-leaders,
            applied-in-order,
          ]
        plan: lonely-leader.yaml
        seeds: [1]
      - name: leaders
        points: 8
        description: A leader commits entries of its own term once a majority has them, and repairs its followers' logs.
        rules: rest
        plan: lonely-leader.yaml
        seeds: [1]
      - name: cut-off
        points: 7
        description: The majority reaches agreement while any node is isolated, and all nodes agree after the partition heals.
        plan: lonely-leader.yaml
        seeds: [2]

  - name: 3c
    description: The term, the vote and the log are persisted before the node responds.
    covers: [persistence]
    without: [disk-faults]
    items:
      - name: saved
        points: 13
        description: A restarted node still has its term, its vote and its log.
        rules: rest
        plan: restarts.yaml
        seeds: [1]
      - name: restarts
        points: 7
        description: No acknowledged write is lost when one node or all nodes are killed.
        plan: restarts.yaml
        seeds: [2]

  - name: 3d
    description: The log is compacted, and a snapshot contains all the state of the entries that it replaces.
    covers: [snapshots]
    without: [disk-faults]
    needs: [snapshot]
    items:
      - name: restarts
        points: 7
        description: A node recovers from its snapshot and the log entries after it.
        rules: [snapshot-remembered]
        plan: restarts-from-snapshots.yaml
        seeds: [1]
      - name: installs
        points: 13
        description: A follower that needs discarded entries is sent a snapshot, and catches up completely.
        rules: rest
        plan: left-behind.yaml
        seeds: [1]
      - name: left-behind
        points: 5
        description: A follower that caught up from a snapshot has all the data when it is needed for a quorum.
        plan: left-behind.yaml
        seeds: [2]
