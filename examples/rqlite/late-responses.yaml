# Six times, everything that a follower receives is delayed by up to 300 ms. That is longer than the timeout
# for a forwarded write in short-timeout.ts, and too short to cause an election.
nodes: [n1, n2, n3]
durationMs: 14000
electionMs: [1000, 2000]
recoverWithinMs: 20000
workload: { name: registers, rate: 150, concurrency: 15, keys: 2 }
schedule:
  - id: delay-1
    afterMs: 1000
    fault: &delay { kind: partition, shape: one-way, direction: inbound, target: 'followers:1', cut: hold }
    forMs: 300
  - { id: delay-2, afterMs: 3000, fault: *delay, forMs: 300 }
  - { id: delay-3, afterMs: 5000, fault: *delay, forMs: 300 }
  - { id: delay-4, afterMs: 7000, fault: *delay, forMs: 300 }
  - { id: delay-5, afterMs: 9000, fault: *delay, forMs: 300 }
  - { id: delay-6, afterMs: 11000, fault: *delay, forMs: 300 }
