# Students choose their own election timeouts, often up to a second, and persist their whole log on every
# change. This plan therefore uses longer timeouts and a lighter workload than the default plans.
nodes: [n1, n2, n3]
electionMs: [500, 1000]
heartbeatMs: 100
recoverWithinMs: 10000
requestTimeoutMs: 1500
durationMs: 18000
workload: { name: registers, rate: 50, concurrency: 9, keys: 4, retries: false }
snapshotEntries: 100000
schedule:
  - id: alone
    afterMs: 2000
    fault: { kind: partition, shape: isolate, target: leader, cut: black-hole }
    forMs: 4000
  - id: alone-again
    afterMs: 7500
    fault: { kind: partition, shape: isolate, target: leader, cut: hold }
    forMs: 4000
  - id: halves
    afterMs: 13000
    fault: { kind: partition, shape: halves, cut: close }
    anewEveryMs: 2000
    forMs: 4000
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: fault:partition, atLeast: 1 }
