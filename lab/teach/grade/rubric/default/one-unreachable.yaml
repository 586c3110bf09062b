# The leader is paused, then a follower is isolated, and then the leader is isolated for longer
# than the time limit for an election. The other two nodes must elect a leader and serve requests.
nodes: [n1, n2, n3]
durationMs: 12000
workload: { name: registers, rate: 200, concurrency: 9, keys: 4, retries: false }
snapshotEntries: 100000
schedule:
  - id: frozen
    afterMs: 800
    fault: { kind: pause, target: leader }
    forMs: 1200
  - id: follower-cut
    afterMs: 3000
    fault: { kind: partition, shape: isolate, target: followers:1, cut: close }
    forMs: 1200
  - id: long-gone
    afterMs: 5200
    fault: { kind: partition, shape: isolate, target: leader, cut: close }
    forMs: 6400
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: fault:partition, atLeast: 2 }
  - { name: fault:pause, atLeast: 1 }
