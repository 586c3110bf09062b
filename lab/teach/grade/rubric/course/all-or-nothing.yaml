# The predecessor of deductions.yaml, which classes that were graded with it still use. It has fewer test cases,
# and a failed item loses all its points. Do not edit it or its plans: that would change their grades.
version: 1
title: Raft for 6.5840
# The build limit is long because, in a container, Go recompiles its standard library for every build.
buildSeconds: 900

parts:
  - name: 3a
    description: Each term has one leader, and a failed leader is replaced.
    items:
      - name: one-leader
        points: 5
        description: The nodes elect one leader, and all of them recognize it.
        contract: [readiness, status]
      - name: votes
        points: 10
        description: A node votes at most once per term, and never for a candidate from an earlier term.
        rules: [no-vote-for-older-term, one-vote, vote-given-again, candidate-votes-for-itself-only]
        plan: elections.yaml
        seeds: [1]
      - name: elections
        points: 10
        description: A candidate needs the votes of a majority, and an election without a winner is repeated.
        rules:
          - two-of-five-elect-nobody
          - own-vote-elects-nobody
          - refusals-elect-nobody
          - old-votes-elect-nobody
          - votes-of-lost-elections-forgotten
          - elections-are-repeated
        plan: elections.yaml
        seeds: [1]

  - name: 3b
    description: All logs converge, and entries that a majority has are committed and never lost.
    items:
      - name: voters
        points: 5
        description: A node votes only for a candidate whose log is at least as up to date as its own.
        rules:
          - newer-last-term-wins
          - shorter-log-loses
          - newer-log-gets-vote
          - equal-log-gets-vote
          - refusal-leaves-vote-free
          - candidate-tells-its-log
          - follower-log-decides-vote
        plan: elections.yaml
        seeds: [1]
      - name: followers
        points: 8
        description: A follower adopts its leader's log, and never discards entries that may be committed.
        rules:
          - old-leader-refused
          - gap-refused
          - other-term-before-refused
          - conflict-replaced
          - entries-before-conflict-stay
          - late-append-deletes-nothing
          - repeated-entries-appended-once
          - commits-known-entries-only
          - acknowledges-what-came
        plan: lonely-leader.yaml
        seeds: [1]
      - name: leaders
        points: 7
        description: A leader commits entries of its own term once a majority has them, and repairs its followers' logs.
        rules:
          - write-waits-for-majority
          - two-of-five-commit-nothing
          - minority-does-not-matter
          - earlier-terms-not-counted
          - own-term-commits-earlier
          - old-acknowledgements-not-counted
          - acknowledgement-covers-its-append
          - followers-learned-anew
          - follower-led-back
          - conflicting-follower-led-back
          - followers-told-of-commits
          - lost-entries-sent-again
          - lost-acknowledgements-made-up-for
          - higher-term-ends-leadership
          - works-after-lost-leadership
        plan: lonely-leader.yaml
        seeds: [1]
      - name: cut-off
        points: 10
        description: The majority reaches agreement while any node is isolated, and all nodes agree after the partition heals.
        plan: lonely-leader.yaml
        seeds: [2]

  - name: 3c
    description: The term, the vote and the log are persisted before the node responds.
    items:
      - name: saved
        points: 10
        description: A restarted node still has its term, its vote and its log.
        rules:
          - vote-survives-restart
          - own-vote-survives-restart
          - term-survives-restart
          - log-survives-restart
          - own-entries-survive-restart
          - replaced-entries-stay-away
          - state-survives-restart
          - works-after-restart
        plan: restarts.yaml
        seeds: [1]
      - name: restarts
        points: 10
        description: No acknowledged write is lost when one node or all nodes are killed.
        plan: restarts.yaml
        seeds: [2]

  - name: 3d
    description: The log is compacted, and a snapshot contains all the state of the entries that it replaces.
    needs: [snapshot]
    items:
      - name: restarts
        points: 10
        description: A node recovers from its snapshot and the log entries after it.
        rules: [snapshot-remembered]
        plan: restarts-from-snapshots.yaml
        seeds: [1]
      - name: installs
        points: 10
        description: A follower that needs discarded entries is sent a snapshot, and catches up completely.
        rules:
          - snapshot-sent
          - installs-news
          - entries-behind-snapshot-stay
          - snapshot-brings-state
          - snapshot-counts-for-votes
        plan: left-behind.yaml
        seeds: [1]
      - name: left-behind
        points: 5
        description: A follower that caught up from a snapshot has all the data when it is needed for a quorum.
        plan: left-behind.yaml
        seeds: [2]
