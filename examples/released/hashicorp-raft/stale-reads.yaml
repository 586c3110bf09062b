# Transfers leadership three times while the leader's links are slow. For half a second after each transfer,
# clients write at the new leader while the old leader still receives delayed responses from its followers.
# The old leader must not treat those responses as confirmation that it can serve reads.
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
