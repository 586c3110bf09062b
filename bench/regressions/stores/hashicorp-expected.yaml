- rule: terms-grow
  reason: A heartbeat can overwrite a later term (docs/evidence/bugs.md, raft-term-goes-back).
  flaky: true
- property: linearizable
  reason: A deposed leader appends a write in the new term (docs/evidence/bugs.md, raft-two-values).
  flaky: true
