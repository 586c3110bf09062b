# The steps of the tutorial in docs/learn, and their checkpoints. A checkpoint needs nothing from a later step.
# The previous step's solution fails one of its first checks, and the pages quote that failure.
# A check is listed again at a later step if it also covers one of that step's lines.
labs:
  - title: Elections
    page: 1-election.md
    steps:
      - title: Elect a leader
        api: [one-leader]
        cases:
          - two-of-five-elect-nobody
          - own-vote-elects-nobody
          - refusals-elect-nobody
          - elections-are-repeated
          - votes-of-lost-elections-forgotten
          - time-outs-drawn-anew
          - heartbeats-keep-quiet
          - silence-brings-election
          - two-of-four-elect-nobody
          - three-of-five-elect
          - heartbeats-are-regular
          - slow-votes-elect
          - granted-vote-resets-timer
          - status-names-current-leader
      - title: Vote once per term
        cases:
          - one-vote
          - candidate-votes-for-itself-only
          - leader-keeps-its-vote
          - own-vote-remembered-under-a-leader
          - vote-given-again
      - title: Reject old terms
        cases:
          - no-vote-for-older-term
          - refusals-tell-the-term
          - old-leader-does-not-keep-quiet
          - deposed-leader-waits
      - title: Ignore late responses
        cases:
          - old-votes-elect-nobody
          - resumed-candidate-counts-current-votes
        checkedLater: [late-acknowledgement-commits-nothing, old-acknowledgements-not-counted]
        search:
          seeds: 4
          kinds: [partition, pause, message]
          without: [snapshot, membership]
          # With writes, a node in the middle of lab 2 would violate rules that its author has yet to learn.
          readOnly: true
          judgedBy: [alive, answers, status-promises, messages]

  - title: Replication
    page: 2-replication.md
    steps:
      - title: Commit a write
        api: [reads-what-was-written]
        cases:
          - leads-and-commits
          - write-waits-for-majority
          - two-of-five-commit-nothing
          - two-of-four-commit-nothing
          - heartbeat-acknowledges-no-entries
          - acknowledgement-covers-its-append
          - followers-told-of-commits
          - minority-does-not-matter
          - lost-entries-sent-again
          - lost-acknowledgements-made-up-for
          - higher-term-ends-leadership
          - earlier-leader-does-not-depose
          - concurrent-writes-acknowledged
          - writes-need-no-heartbeat
          - only-voter-needs-no-response
        checkedLater: [followers-learned-anew]
      - title: Store entries on the followers
        cases:
          - gap-refused
          - other-term-before-refused
          - late-append-deletes-nothing
          - commits-known-entries-only
          - entries-before-conflict-stay
          - old-leader-refused
          - candidate-follows-leader
          - candidate-ignores-earlier-leader
          - vote-remembered-under-its-leader
          - empty-follower-refuses
          - late-append-of-older-entries-deletes-nothing
          - follower-appends-nothing-itself
          - status-shows-log
          - late-acknowledgement-commits-nothing
      - title: Repair a follower
        cases:
          - follower-led-back
          - conflicting-follower-led-back
          - row-of-refusals-led-back
          - conflict-replaced
          - repeated-entries-appended-once
          - applied-in-order
          - other-term-before-refused
          - empty-follower-refuses
          - laggard-caught-up-at-once
      - title: Elect only complete logs
        cases:
          - shorter-log-loses
          - newer-last-term-wins
          - newer-log-gets-vote
          - equal-log-gets-vote
          - refusal-leaves-vote-free
          - candidate-tells-its-log
          - hopeless-candidate-keeps-nobody-quiet
      - title: Commit inherited entries
        cases:
          - no-read-before-own-entry
          - earlier-terms-not-counted
          - own-term-commits-earlier
          - reads-need-no-write
          - only-voter-reads-need-no-write
      - title: Report unknown outcomes
        cases:
          - replaced-write-not-acknowledged
          - no-is-never
          - followers-learned-anew
          - works-after-lost-leadership
          - deposed-leader-ends-writes
          - resumed-leader-acknowledges-no-replaced-write
        plan: lonely-leader.yaml
        judgedBy: &writes [alive, answers, quorum, status-promises, recovers, linearizable-writes]
        search:
          seeds: 6
          kinds: [partition, pause, message, burst, quiet]
          without: [snapshot, membership]
          judgedBy:
            &writeRules [alive, answers, quorum, status-promises, messages, recovers, linearizable-writes]

  - title: Persistence
    page: 3-persistence.md
    steps:
      - title: Survive a restart
        api: [restart-keeps-data, kill-keeps-data]
      - title: Survive a power cut
        cases:
          - log-survives-restart
          - term-survives-restart
          - own-entries-survive-restart
          - state-survives-restart
          - acknowledgement-waits-for-disk
          - own-copy-waits-for-disk
          - begins-as-follower
      - title: Remember your vote
        cases:
          - vote-survives-restart
          - own-vote-survives-restart
          - vote-waits-for-disk
      - title: Recover an overwritten log
        cases:
          - replaced-entries-stay-away
          - replaced-last-entry-stays-away
          - crash-in-vote
          - crash-in-append
          - crash-in-truncation
          - kill-before-flush
        plan: power-cut.yaml
        judgedBy: *writes
        search: { seeds: 6, without: [snapshot, membership], judgedBy: *writeRules }

  - title: Reads
    page: 4-reads.md
    steps:
      - title: Read only at the leader
        cases:
          - follower-does-not-read-alone
          - read-before-election-not-stale
      - title: Step down without a quorum
        cases:
          - leader-without-majority-steps-down
          - slow-votes-elect
          - slow-majority-keeps-leader
          - follower-keeps-its-leader
      - title: Confirm your leadership
        cases:
          # The others prove nothing about a node that no longer serves reads.
          - reads-need-no-write
          - read-confirms-leadership
          - only-voter-needs-no-response
          - deposed-leader-ends-reads
      - title: Ignore old confirmations
        cases:
          - old-answers-confirm-nothing
          - sleeper-reads-nothing-old
          - later-reads-wait-for-themselves
          - resumed-leader-ignores-old-confirmations
        plan: deposed-leader.yaml
        judgedBy: &all [alive, answers, quorum, status-promises, recovers, linearizable]
        search:
          seeds: 6
          without: [snapshot, membership]
          judgedBy:
            &allRules [alive, answers, quorum, status-promises, messages, converges, recovers, linearizable]

  - title: Retries and snapshots
    page: 5-retries-and-snapshots.md
    steps:
      - title: Apply each request once
        cases:
          - repeated-request-once
          - repeated-request-same-answer
          - late-request-without-effect
          - sessions-are-replicated
          - repeated-entry-applied-once
          - repeated-request-answered-by-next-leader
          - outdated-request-gets-error
        needs: [idempotency]
      - title: Compact the log
        api: [snapshot-compacts, restart-keeps-data]
        cases:
          - compacts-when-due
          - own-snapshot-keeps-term-of-its-end
          - own-snapshot-leaves-uncommitted-entries
          - own-snapshot-keeps-vote
          - own-snapshot-and-log-make-state
          - entries-behind-own-snapshot-stay
          - gap-refused-behind-snapshot
          - other-term-before-refused-behind-snapshot
          - conflict-replaced-behind-snapshot
          - entries-before-conflict-stay-behind-snapshot
          - late-append-deletes-nothing-behind-snapshot
          - repeated-entries-appended-once-behind-snapshot
          - commits-known-entries-only-behind-snapshot
          - applied-in-order-behind-snapshot
          - shorter-log-loses-behind-snapshot
          - newer-last-term-wins-behind-snapshot
          - equal-log-gets-vote-behind-snapshot
          - candidate-tells-its-log-behind-snapshot
          - log-survives-restart-behind-snapshot
          - own-entries-survive-restart-behind-snapshot
          - state-survives-restart-behind-snapshot
          - replaced-entries-stay-away-behind-snapshot
          - two-of-five-commit-nothing-behind-snapshot
          - own-term-commits-earlier-behind-snapshot
          - replaced-write-not-acknowledged-behind-snapshot
          - no-read-before-own-entry-behind-snapshot
          - status-shows-log-behind-snapshot
        needs: [snapshot]
      - title: Send a snapshot
        cases:
          - lagging-follower-brought-back
          - lost-snapshot-sent-again
          - refused-snapshot-sent-again
          - snapshot-names-term-of-its-end
          - followers-at-snapshot-end-go-on
          - own-snapshot-keeps-sessions
          - response-covers-its-snapshot
          - old-snapshot-response-ignored
          - snapshot-response-tells-the-term
          - old-snapshot-responses-confirm-nothing
          - follower-led-back-behind-snapshot
          - conflicting-follower-led-back-behind-snapshot
          - row-of-refusals-led-back-behind-snapshot
        needs: [snapshot]
      - title: Install a snapshot
        cases:
          - log-goes-on-after-snapshot
          - snapshot-brings-state
          - snapshot-brings-sessions
          - snapshot-of-old-leader-refused
          - snapshot-counts-for-votes
          - snapshot-told-in-elections
          - half-a-snapshot-is-none
          - unfinished-snapshot-gives-way
          - snapshot-survives-restart
          - snapshot-begins-anew-after-restart
          - repeated-middle-chunk-harmless
          - chunks-of-two-snapshots-not-mixed
          - snapshot-counts-as-heartbeat
          - status-shows-installed-snapshot
        needs: [snapshot]
      - title: Handle late snapshots
        cases:
          - entries-behind-snapshot-stay
          - old-snapshot-changes-nothing
          - late-snapshot-changes-nothing
          - other-history-discarded
          - entries-behind-snapshot-applied
          - crash-in-compaction
          - crash-in-snapshot-install
        needs: [snapshot]
        plan: left-behind.yaml
        judgedBy: *all
        search: { seeds: 6, without: [membership], judgedBy: *allRules }

  - title: Membership changes
    page: 6-membership.md
    steps:
      - title: Read the configuration from the log
        api: [membership-is-reported]
        cases:
          - replaced-configuration-not-in-force
          - configuration-survives-restart
          - learners-do-not-commit
          - learners-confirm-nothing
          - absent-peers-brought-back
          - waits-to-be-added
          - snapshot-brings-configuration
          - snapshot-replaces-configuration
          - works-alone
          - configuration-needs-no-later-entry
          - former-voter-does-not-campaign
          - own-snapshot-has-committed-configuration
          - sent-snapshot-has-its-configuration
          - newcomer-sends-no-empty-configuration
          - replaced-configuration-not-in-force-behind-snapshot
          - configuration-survives-restart-behind-snapshot
        needs: [membership]
      - title: Change one server at a time
        api: [membership-in-force, membership-needs-if-match]
        cases:
          - one-change-at-a-time
          - change-needs-own-entry
          - works-after-broken-off-change
          - two-voters-not-removed-at-once
          - learner-added-and-removed
          - follower-refuses-change
          - new-leader-refuses-change
          - deposed-leader-ends-change
        needs: [membership]
      - title: Let a new server catch up
        cases:
          - newcomer-catches-up-first
          - stuck-change-is-given-up
        needs: [membership]
      - title: Remove a server
        cases:
          - removed-leader-leaves
          - leader-defended
          - campaigns-until-removal-commits
          - former-voter-does-not-campaign
          - disruptive-term-ignored
          - unlisted-node-votes
        needs: [membership]
        plan: joiner-and-leaver.yaml
        judgedBy: &members [alive, answers, quorum, status-promises, recovers, membership, linearizable]
        search:
          seeds: 6
          without: [joint]
          judgedBy:
            &memberRules [
              alive,
              answers,
              quorum,
              status-promises,
              messages,
              converges,
              recovers,
              membership,
              linearizable,
            ]
      - title: Use joint consensus
        cases:
          - several-voters-change-jointly
          - joint-election-needs-old-voters
          - joint-election-needs-new-voters
          - joint-commit-needs-new-voters
          - leaving-leader-does-not-count
          - own-vote-counts-for-old-voters
          - outgoing-voter-campaigns
          - joint-configuration-left
          - snapshot-keeps-configuration
        needs: [membership, joint]
        optional: true
        plan: swap.yaml
        judgedBy: *members
        search: { seeds: 6, judgedBy: *memberRules }
