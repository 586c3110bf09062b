# Followers are killed while they defragment their databases. The digests are compared at the end.
nodes: [n1, n2, n3]
durationMs: 7000
workload: { name: registers, rate: 300, concurrency: 9, keys: 5 }
schedule:
  - { id: m1, afterMs: 400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m2, afterMs: 800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m3, afterMs: 1200, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m4, afterMs: 1600, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m5, afterMs: 2000, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m6, afterMs: 2400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m7, afterMs: 2800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m8, afterMs: 3200, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m9, afterMs: 3600, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m10, afterMs: 4000, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m11, afterMs: 4400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m12, afterMs: 4800, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m13, afterMs: 5200, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m14, afterMs: 5600, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m15, afterMs: 6000, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
  - { id: m16, afterMs: 6400, forMs: 1, fault: { kind: maintenance-kill, target: 'followers:1' } }
