# The control for damaged-block.yaml: the follower is down for as long, but keeps its files.
nodes: [n1, n2, n3]
durationMs: 22000
workload: { name: mixed, rate: 150, concurrency: 9, keys: 5, ballastBytes: 14680064 }
schedule:
  - id: kill
    afterMs: 2000
    forMs: 18500
    fault: { kind: kill, target: 'followers:1' }
