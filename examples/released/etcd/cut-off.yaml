# Isolates a follower and then the leader. Each isolated node misses the other nodes' writes, while clients
# keep reading from it.
nodes: [n1, n2, n3]
durationMs: 12000
workload: { name: registers, rate: 300, concurrency: 30, keys: 3 }
schedule:
  - id: follower
    afterMs: 1000
    fault: { kind: partition, shape: isolate, target: 'followers:1', cut: black-hole }
    forMs: 3000
  - id: leader
    afterMs: 6000
    fault: { kind: partition, shape: isolate, target: leader, cut: black-hole }
    forMs: 3000
