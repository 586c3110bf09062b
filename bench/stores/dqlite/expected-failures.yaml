- property: linearizable
  harm: stale-read
  reason: A leader reads from its own state without asking a majority, so one that was paused and replaced returns old values.
  flaky: true
- property: available
  signature: 'stall: no write'
  reason: After elections on slow links, two nodes can fail to elect a leader for as long as the third is away.
  flaky: true
