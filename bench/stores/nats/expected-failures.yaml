- property: linearizable
  harm: rejected-write
  reason: >-
    While a deposed leader is reconnected and has not stepped down yet, a conditional write can be rejected and still
    take effect.
  flaky: true
