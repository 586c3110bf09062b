- rule: term-remembered
  reason: The term is not persisted. Only the writes that are lost as a result count.
  flaky: true
- rule: one-leader-a-term
  reason: The term is not persisted, so a restarted majority uses old terms again.
  flaky: true
- property: available
  signature: 'stall: no write'
  reason: A follower may never catch up (docs/evidence/bugs.md, pysyncobj-endless-catch-up).
  flaky: true
