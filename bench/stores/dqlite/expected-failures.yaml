- property: linearizable
  rule: reads-need-round
  reason: A leader reads from its own state without asking a majority, so one that was paused and replaced returns old values.
  flaky: true
# This entry also accepts a lost write, which the format cannot tell from a stale read.
- property: linearizable
  reason: Such a leader still returns old values for a moment after it has been reconnected.
  flaky: true
- property: available
  signature: 'stall: no write'
  reason: After elections on slow links, two nodes can fail to elect a leader for as long as the third is away.
  flaky: true
