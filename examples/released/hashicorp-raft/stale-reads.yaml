# Three times, transfers leadership while the leader's links are slow. For half a second afterwards, clients
# write at the new leader while the old one still receives delayed responses from its followers. Those
# responses must not confirm its leadership for reads.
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
