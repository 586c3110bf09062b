- rule: terms-grow
  reason: A heartbeat that waited for a paused node can overwrite a later term (docs/evidence/bugs.md, raft-term-goes-back).
  flaky: true
