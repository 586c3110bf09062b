# Two of five nodes miss entries that the other three commit. Then those three are isolated until they have no
# leader. Only one of them rejoins the stale nodes, which must not win the election, because a leader must have
# all committed entries. The faults then repeat with the roles swapped.
nodes: [n1, n2, n3, n4, n5]
durationMs: 13500
workload: { name: registers, rate: 200, concurrency: 10, keys: 3, retries: false }
snapshotEntries: 100000
schedule:
  - id: two-are-away
    afterMs: 400
    fault: { kind: partition, shape: isolate, target: n4+n5, cut: close }
    forMs: 1600
  - id: two-leave
    afterMs: 1700
    fault: { kind: partition, shape: isolate, target: n1+n2, cut: close }
    forMs: 4300
  - id: one-returns
    afterMs: 1700
    fault: { kind: partition, shape: isolate, target: n3, cut: close }
    forMs: 700
  - id: the-others-are-away
    afterMs: 7400
    fault: { kind: partition, shape: isolate, target: n1+n2, cut: close }
    forMs: 1600
  - id: the-others-leave
    afterMs: 8700
    fault: { kind: partition, shape: isolate, target: n4+n5, cut: close }
    forMs: 4300
  - id: one-returns-again
    afterMs: 8700
    fault: { kind: partition, shape: isolate, target: n3, cut: close }
    forMs: 700
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: fault:partition, atLeast: 3 }
