# All nodes lose power, long before their first periodic flush.
nodes: [n1, n2, n3]
durationMs: 9000
workload: { name: mixed, rate: 150, concurrency: 9, keys: 5 }
schedule:
  - id: cut
    afterMs: 2000
    forMs: 500
    fault: { kind: power-cut, target: all }
