# Bugs that rqlite 10.2.7 inherits from hashicorp/raft 1.7.3. The reasons name sections of docs/evidence/bugs.md.

- case: late-snapshot-changes-nothing
  rule: installs-news
  reason: A follower installs a snapshot that is older than its own (raft-late-snapshot).
- case: other-history-discarded
  rule: installs-news
  reason: &keeps-log A follower keeps entries that conflict with a snapshot (raft-keeps-other-history).
- case: entries-before-snapshot-stay-away
  rule: installs-news
  reason: *keeps-log
- case: old-answers-end-with-leadership
  rule: reads-need-round
  reason: A linearizable read relies on VerifyLeader, which accepts old responses (raft-stale-reads).
- case: commits-known-entries-only
  rule: follower-commit
  reason: A follower commits up to the end of its own log (raft-commits-ahead).
  flaky: true

# Races that any test case or cluster run can hit, mostly on a busy machine.

- rule: entries-keep-term
  reason: A deposed leader appends or sends entries of a later term (raft-two-values, raft-later-entries).
  flaky: true
