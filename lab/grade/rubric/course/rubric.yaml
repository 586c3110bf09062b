# The four parts of the Raft lab of MIT's 6.5840 (formerly 6.824), for unmodified raft.go files:
# docs/grading.md.
# Test cases use the student's own RPC types. If the lab cannot decode those, the item's plan runs instead.
# No part may require a feature of a later part. Some rules have test cases for several parts, so test cases
# are listed individually.
version: 1
title: Raft for 6.5840
# In a container, Go also compiles its standard library for every build.
buildSeconds: 900

parts:
  - name: 3a
    says: One node leads in each term, and another one when it is gone.
    items:
      - name: one-leader
        points: 5
        says: The nodes elect one leader, and all of them know it.
        contract: [readiness, status]
      - name: votes
        points: 10
        says: A node votes once in a term, and never for a candidate of an earlier one.
        rules: [no-vote-for-older-term, one-vote, vote-given-again, candidate-votes-for-itself-only]
        plan: elections.yaml
        seeds: [1]
      - name: elections
        points: 10
        says: Only the votes of a majority make a leader, and silence brings another election.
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
    says: All logs become the same, and what a majority has is committed and stays.
    items:
      - name: voters
        points: 5
        says: A node votes only for a log that is as up to date as its own.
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
        says: A follower takes its leader's log, and loses nothing that a majority may have.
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
        says: A leader commits what a majority has, of its own term, and brings its followers back.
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
        says: Whoever is cut off, the others agree, and all do when the network is whole.
        plan: lonely-leader.yaml
        seeds: [2]

  - name: 3c
    says: Term, vote and log are saved before anybody is told.
    items:
      - name: saved
        points: 10
        says: A restarted node knows its term, its vote and its log.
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
        says: Nodes are killed, one and all, and nothing that was acknowledged is missing.
        plan: restarts.yaml
        seeds: [2]

  - name: 3d
    says: The log stays short, and a snapshot holds all that the log did.
    needs: [snapshot]
    items:
      - name: restarts
        points: 10
        says: A node comes back from its snapshot and the log behind it.
        rules: [snapshot-remembered]
        plan: restarts-from-snapshots.yaml
        seeds: [1]
      - name: installs
        points: 10
        says: A follower that lacks what was discarded gets a snapshot, and lacks nothing then.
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
        says: A follower that comes back to a snapshot is needed then, and lacks nothing.
        plan: left-behind.yaml
        seeds: [2]
