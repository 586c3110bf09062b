# Students choose their own election timeouts, often up to a second, and persist their whole log on every
# change. This plan therefore uses longer timeouts and a lighter workload than the default plans.
nodes: [n1, n2, n3]
electionMs: [500, 1000]
heartbeatMs: 100
recoverWithinMs: 10000
requestTimeoutMs: 1500
durationMs: 16000
workload: { name: registers, rate: 50, concurrency: 9, keys: 20, retries: false }
snapshotEntries: 50
schedule:
  - id: leader-dies
    afterMs: 2000
    fault: { kind: kill, target: leader }
    forMs: 2000
  - id: dark
    afterMs: 6500
    fault: { kind: kill, target: all }
    forMs: 400
  - id: dark-again
    afterMs: 11500
    fault: { kind: kill, target: all }
    forMs: 400
coverage:
  - { name: operations-ok, atLeast: 60 }
  - { name: fault:kill, atLeast: 1 }
