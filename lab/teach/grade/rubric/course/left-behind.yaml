# Students choose their own election timeouts, often up to a second, and persist their whole log on every
# change. This plan therefore uses longer timeouts and a lighter workload than the default plans.
nodes: [n1, n2, n3]
electionMs: [500, 1000]
heartbeatMs: 100
recoverWithinMs: 10000
requestTimeoutMs: 1500
durationMs: 16000
workload: { name: registers, rate: 80, concurrency: 9, keys: 4, retries: false }
snapshotEntries: 30
schedule:
  - id: left-behind
    afterMs: 2000
    fault: { kind: fall-behind, target: 'followers:1', cut: close }
    forMs: 6000
  - id: leader-gone
    afterMs: 11000
    fault: { kind: partition, shape: isolate, target: leader, cut: close }
    forMs: 4000
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: snapshot-installs, atLeast: 1 }
