# This entry also accepts a lost write, which the format cannot tell from this behaviour.
- property: linearizable
  reason: >-
    While a deposed leader is reconnected and has not stepped down yet, a conditional write can be rejected and still
    take effect.
  flaky: true
