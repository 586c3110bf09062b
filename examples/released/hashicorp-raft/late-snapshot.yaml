# Delays each message of one follower by a random time of up to three seconds, in three periods. The leader
# times out after half a second and sends the next snapshot over a new connection, so snapshots arrive out of
# order. An older snapshot must not roll back a newer one.
nodes: [n1, n2, n3]
electionMs: [1500, 2000]
recoverWithinMs: 20000
durationMs: 19000
snapshotEntries: 50
workload: { name: registers, rate: 250, concurrency: 15, keys: 5 }
schedule:
  - id: uneven-1
    afterMs: 500
    fault: { kind: latency, target: 'followers:1', latencyMs: 1500, jitterMs: 1500 }
    forMs: 5000
  - id: uneven-2
    afterMs: 7000
    fault: { kind: latency, target: 'followers:1', latencyMs: 1500, jitterMs: 1500 }
    forMs: 5000
  - id: uneven-3
    afterMs: 13500
    fault: { kind: latency, target: 'followers:1', latencyMs: 1500, jitterMs: 1500 }
    forMs: 5000
