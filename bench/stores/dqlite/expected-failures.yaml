- property: linearizable
  rule: reads-need-round
  reason: A leader reads from its own state without asking a majority, so one that was paused and replaced returns old values.
  flaky: true
