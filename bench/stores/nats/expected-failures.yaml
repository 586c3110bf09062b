- property: linearizable
  harm: rejected-write
  reason: >-
    While a deposed leader is reconnected and has not stepped down yet, a conditional write can be rejected and still
    take effect.
  flaky: true
- property: available
  signature: 'stall: no leader'
  reason: A follower may try to catch up for ever, without a leader (docs/evidence/bugs.md, nats-endless-reset).
  flaky: true
