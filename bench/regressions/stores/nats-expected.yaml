- property: available
  signature: 'stall: no leader'
  reason: A follower may reset its stream for ever (docs/evidence/bugs.md, nats-endless-reset).
  flaky: true
