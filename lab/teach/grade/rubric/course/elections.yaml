# Students choose their own election timeouts, often up to a second, and persist their whole log on every
# change. This plan therefore uses longer timeouts and a lighter workload than the default plans.
nodes: [n1, n2, n3]
electionMs: [500, 1000]
heartbeatMs: 100
recoverWithinMs: 10000
requestTimeoutMs: 1500
durationMs: 15000
workload: { name: registers, rate: 50, concurrency: 9, keys: 4, retries: false }
snapshotEntries: 100000
schedule:
  - id: frozen
    afterMs: 3000
    fault: { kind: pause, target: leader }
    forMs: 3000
  - id: gone
    afterMs: 9000
    fault: { kind: partition, shape: isolate, target: leader, cut: close }
    forMs: 3000
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: fault:pause, atLeast: 1 }
  - { name: fault:partition, atLeast: 1 }
