- property: available
  signature: 'stall: no write'
  reason: >-
    A secondary that has just chosen a primary as its sync source can keep waiting for it when it falls silent. It votes
    for the next primary, but does not replicate from it, so no write reaches a majority.
  flaky: true
