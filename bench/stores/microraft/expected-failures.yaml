- property: available
  signature: 'stall: no leader'
  reason: >-
    A node does not adopt the term of a rejected pre-vote. One with the later term and one with the longer log then
    reject each other for as long as no third node is reachable.
  flaky: true
