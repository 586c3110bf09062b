# The rubric for the four parts of the Raft lab of MIT's 6.5840 (formerly 6.824). It grades students'
# unmodified raft.go files (see docs/reference/grading.md).
# Every part has scenarios, so only the course's tests and counterexamples decide a score, and the items' test
# cases are feedback. The items grade only code that runs in real time.
# No part may test behaviour that students implement in a later part. The lab's own code serves reads, detects
# retries and writes the disk, so the test cases of those are left out.
version: 1
title: Raft for 6.5840
# The build limit is long because, in a container, Go recompiles its standard library for every build.
buildSeconds: 900
caps: { data: 80, progress: 90, harmless: 100 }

parts:
  - name: 3a
    points: 25
    description: Each term has one leader, and a failed leader is replaced.
    scenarios: [election]
    episodes: 32
    neighbours: 50
    covers: [election]
    without: [writes]
    items:
      - name: one-leader
        description: The nodes elect one leader, and all of them recognize it.
        contract: [readiness, status]
      - name: votes
        description: A node votes at most once per term, and never for a candidate from an earlier term.
        rules: [one-vote-a-term, vote-repeated, earlier-terms-ignored]
        plan: elections.yaml
        seeds: [1]
      - name: elections
        description: A candidate needs the votes of a majority, and an election without a winner is repeated.
        rules: rest
        plan: elections.yaml
        seeds: [1]

  - name: 3b
    points: 30
    description: All logs converge, and entries that a majority has are committed and never lost.
    scenarios: [replication]
    episodes: 40
    neighbours: 110
    covers: [election, replication]
    search: { seeds: 1, clusterRuns: 1, without: [restarts, snapshot] }
    items:
      - name: voters
        description: Elections work with a log, and a node votes only for a candidate whose log is at least as up to date as its own.
        rules: ['5.2', '5.4.1', '9.6']
        plan: elections.yaml
        seeds: [1]
      - name: followers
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
        description: A leader commits entries of its own term once a majority has them, and repairs its followers' logs.
        rules: rest
        plan: lonely-leader.yaml
        seeds: [1]
      - name: cut-off
        description: The majority reaches agreement while any node is isolated, and all nodes agree after the partition heals.
        plan: lonely-leader.yaml
        seeds: [2]

  - name: 3c
    points: 20
    description: The term, the vote and the log are persisted before the node responds.
    scenarios: [persistence]
    episodes: 20
    neighbours: 40
    covers: [persistence]
    without: [disk-faults]
    search: { seeds: 1, clusterRuns: 1, without: [snapshot] }
    items:
      - name: saved
        description: A restarted node still has its term, its vote and its log.
        rules: rest
        plan: restarts.yaml
        seeds: [1]
      - name: restarts
        description: No acknowledged write is lost when one node or all nodes are killed.
        plan: restarts.yaml
        seeds: [2]

  - name: 3d
    points: 25
    description: The log is compacted, and a snapshot contains all the state of the entries that it replaces.
    scenarios: [snapshots]
    episodes: 52
    neighbours: 140
    covers: [snapshots]
    without: [disk-faults]
    needs: [snapshot]
    search: { seeds: 2, clusterRuns: 1 }
    items:
      - name: restarts
        description: A node recovers from its snapshot and the log entries after it.
        rules: [snapshot-remembered]
        plan: restarts-from-snapshots.yaml
        seeds: [1]
      - name: installs
        description: A follower that needs discarded entries is sent a snapshot, and catches up completely.
        rules: rest
        plan: left-behind.yaml
        seeds: [1]
      - name: left-behind
        description: A follower that caught up from a snapshot has all the data when it is needed for a quorum.
        plan: left-behind.yaml
        seeds: [2]
