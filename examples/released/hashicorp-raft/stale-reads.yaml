# Transfers leadership three times while the leader's links are slow. After each transfer, the old leader
# receives delayed responses from the followers for another half second. Meanwhile clients write at the new
# leader. The old leader must not take those responses as proof that it still leads, or it would serve stale
# reads.
nodes: [n1, n2, n3]
electionMs: [3000, 4000]
recoverWithinMs: 40000
durationMs: 20500
snapshotEntries: 100000
workload: { name: registers, rate: 300, concurrency: 30, keys: 2 }
schedule:
  - id: first-slow
    afterMs: 1000
    fault: { kind: latency, target: leader, latencyMs: 500, jitterMs: 0 }
    forMs: 6000
  - id: first-handover
    afterMs: 2500
    fault: { kind: transfer, target: 'followers:1' }
    forMs: 1000
  - id: second-slow
    afterMs: 7500
    fault: { kind: latency, target: leader, latencyMs: 500, jitterMs: 0 }
    forMs: 6000
  - id: second-handover
    afterMs: 9000
    fault: { kind: transfer, target: 'followers:1' }
    forMs: 1000
  - id: third-slow
    afterMs: 14000
    fault: { kind: latency, target: leader, latencyMs: 500, jitterMs: 0 }
    forMs: 6000
  - id: third-handover
    afterMs: 15500
    fault: { kind: transfer, target: 'followers:1' }
    forMs: 1000
