# Both followers are killed while they defragment their databases. The digests are compared at the end.
nodes: [n1, n2, n3]
durationMs: 13000
workload: { name: registers, rate: 200, concurrency: 24, keys: 5 }
requestTimeoutMs: 500
schedule:
  - { id: m1, afterMs: 800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m2, afterMs: 1600, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m3, afterMs: 2400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m4, afterMs: 3200, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m5, afterMs: 4000, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m6, afterMs: 4800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m7, afterMs: 5600, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m8, afterMs: 6400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m9, afterMs: 7200, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m10, afterMs: 8000, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m11, afterMs: 8800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m12, afterMs: 9600, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m13, afterMs: 10400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m14, afterMs: 11200, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m15, afterMs: 12000, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
  - { id: m16, afterMs: 12800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:2' } }
