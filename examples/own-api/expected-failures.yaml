# Bugs of hashicorp/raft 1.7.3 that this service cannot avoid. docs/reference/expected-failures.md explains the format.

- case: late-snapshot-changes-nothing
  rule: installs-news
  reason: The library installs a snapshot even if it is older than the node's own.
- case: other-history-discarded
  rule: installs-news
  reason: &keeps-log The library keeps conflicting log entries when it installs a snapshot.
- case: entries-before-snapshot-stay-away
  rule: installs-news
  reason: *keeps-log
- case: commits-known-entries-only
  rule: follower-commit
  reason: A follower commits up to the end of its own log, not up to the last entry that the leader sent.
  flaky: true
- case: deposed-leader-appends-nothing
  rule: entries-keep-term
  reason: A deposed leader appends a write in the new term (docs/evidence/bugs.md, raft-two-values).
  flaky: true
- case: snapshot-of-old-leader-refused
  rule: earlier-terms-ignored
  reason: A heartbeat can overwrite a later term, so that the old snapshot is installed (docs/evidence/bugs.md, raft-term-goes-back).
  flaky: true

# Races that any test case or cluster run can hit, mostly on a busy machine.

- rule: entries-keep-term
  reason: A deposed leader sends entries of a later term (docs/evidence/bugs.md, raft-later-entries).
  flaky: true
- rule: terms-grow
  reason: A heartbeat can overwrite a later term (docs/evidence/bugs.md, raft-term-goes-back).
  flaky: true
