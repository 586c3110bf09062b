# examples/plans/power-cut.yaml with a kill, for systems on which processes cannot lose power.
nodes: [n1, n2, n3]
durationMs: 6000
workload: { name: registers, rate: 300, concurrency: 15, keys: 40 }
schedule:
  - id: dead
    afterMs: 2000
    fault: { kind: kill, target: all }
    forMs: 700
