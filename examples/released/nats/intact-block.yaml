# The control for damaged-block.yaml: the follower is down for as long, but keeps its files.
nodes: [n1, n2, n3]
durationMs: 25000
workload: { name: mixed, rate: 150, concurrency: 9, keys: 5, ballastBytes: 14680064 }
schedule:
  - id: kill
    afterMs: 0
    forMs: 18500
    fault: { kind: kill, target: 'followers:1' }
  - { id: lead, afterMs: 24500, forMs: 1, fault: { kind: transfer, target: 'like:kill' } }
