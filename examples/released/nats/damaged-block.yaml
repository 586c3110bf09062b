# The ballast closes the stream's first block, and makes NATS compact its Raft log. One follower then loses a bit
# of that block. It gets time to catch up, and then becomes the leader.
nodes: [n1, n2, n3]
durationMs: 9000
workload: { name: mixed, rate: 150, concurrency: 9, keys: 5, ballastBytes: 14680064 }
schedule:
  - id: flip
    afterMs: 0
    forMs: 500
    fault: { kind: corrupt, target: 'followers:1', how: flip, file: streams/registers/msgs/1.blk, at: 0.3 }
  - { id: lead, afterMs: 6000, forMs: 1, fault: { kind: transfer, target: 'like:flip' } }
