# A node is added while the leader is paused. Then another is removed while it is isolated, and tries to rejoin
# on its own. Neither change needs a joint configuration.
nodes: [n1, n2, n3, n4]
voters: [n1, n2, n3]
durationMs: 11500
workload: { name: registers, rate: 300, concurrency: 12, keys: 3, retries: false }
snapshotEntries: 100
schedule:
  - id: added
    afterMs: 800
    fault: { kind: membership, change: add, target: spare }
    forMs: 3500
  - id: leader-frozen
    afterMs: 1200
    fault: { kind: pause, target: leader }
    forMs: 800
  - id: cut-off
    afterMs: 6300
    fault: { kind: partition, shape: isolate, target: n3, cut: close }
    forMs: 2500
  - id: removed-while-cut-off
    afterMs: 6900
    fault: { kind: membership, change: remove, target: n3 }
    forMs: 4000
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: change:add, atLeast: 1 }
