# Repeats the following sequence six times. The leader n1 is isolated. It keeps receiving delayed responses,
# so it does not step down. Meanwhile the other nodes elect a leader and commit entries. Then n1 receives a
# heartbeat from the new leader and a client write, but none of the new entries yet. n1 must not keep that
# write at an index where the other nodes have a different entry. To detect such a conflict, clients read the
# same registers alternately at n1 and at the new leader.
nodes: [n1, n2, n3]
electionMs: [1000, 2000]
recoverWithinMs: 20000
durationMs: 36500
snapshotEntries: 100000
workload: { name: registers, rate: 150, concurrency: 15, keys: 500 }
schedule:
  # Regular clients avoid n1, and only the request bursts below reach it. So n1 has no extra log entries at
  # the moment when it is isolated.
  - id: rest
    afterMs: 0
    fault: { kind: rest, target: n1 }
    forMs: 36500
  - id: lead-1
    afterMs: 500
    fault: &lead { kind: transfer, target: n1 }
    forMs: 400
  - id: read-n1-1
    afterMs: 1000
    fault: &read-n1 { kind: burst, target: n1, of: read, count: 5 }
    forMs: 100
  # With little bandwidth, a heartbeat arrives long before the entries that were sent at the same time.
  - id: narrow-1
    afterMs: 1200
    fault: &narrow { kind: bandwidth, target: n1, kilobytesPerSecond: 4 }
    forMs: 4700
  # Responses from n3 are delayed longer than those from n2, so that n1 receives a response in every second
  # and does not step down.
  - id: late3-1
    afterMs: 1300
    fault: &late3 { kind: latency, target: n1, direction: inbound, others: n3, latencyMs: 2800, jitterMs: 0 }
    forMs: 3550
  - id: mute3-1
    afterMs: 1450
    fault:
      &mute3 { kind: partition, shape: one-way, direction: outbound, target: n1, others: n3, cut: black-hole }
    forMs: 4250
  - id: late2-1
    afterMs: 2300
    fault: &late2 { kind: latency, target: n1, direction: inbound, others: n2, latencyMs: 900, jitterMs: 0 }
    forMs: 2550
  # Now no message from n1 gets through, and the others elect a leader.
  - id: mute2-1
    afterMs: 2450
    fault:
      &mute2 { kind: partition, shape: one-way, direction: outbound, target: n1, others: n2, cut: black-hole }
    forMs: 3250
  # Drop what the new leader has sent to n1 so far. The leader resends it, together with all later writes.
  - id: deaf-1
    afterMs: 4290
    fault: &deaf { kind: partition, shape: one-way, direction: inbound, target: n1, cut: black-hole }
    forMs: 410
  # At this point the new leader's heartbeat has reached n1, but its entries have not.
  - id: write-1
    afterMs: 5020
    fault: &write { kind: burst, target: n1, of: write, count: 5 }
    forMs: 100
  - id: read-next-1
    afterMs: 5800
    fault: &read-next { kind: burst, target: leader, of: read, count: 5 }
    forMs: 100

  # Repeat five more times.
  - { id: lead-2, afterMs: 6500, fault: *lead, forMs: 400 }
  - { id: read-n1-2, afterMs: 7000, fault: *read-n1, forMs: 100 }
  - { id: narrow-2, afterMs: 7200, fault: *narrow, forMs: 4700 }
  - { id: late3-2, afterMs: 7300, fault: *late3, forMs: 3550 }
  - { id: mute3-2, afterMs: 7450, fault: *mute3, forMs: 4250 }
  - { id: late2-2, afterMs: 8300, fault: *late2, forMs: 2550 }
  - { id: mute2-2, afterMs: 8450, fault: *mute2, forMs: 3250 }
  - { id: deaf-2, afterMs: 10290, fault: *deaf, forMs: 410 }
  - { id: write-2, afterMs: 11020, fault: *write, forMs: 100 }
  - { id: read-next-2, afterMs: 11800, fault: *read-next, forMs: 100 }

  - { id: lead-3, afterMs: 12500, fault: *lead, forMs: 400 }
  - { id: read-n1-3, afterMs: 13000, fault: *read-n1, forMs: 100 }
  - { id: narrow-3, afterMs: 13200, fault: *narrow, forMs: 4700 }
  - { id: late3-3, afterMs: 13300, fault: *late3, forMs: 3550 }
  - { id: mute3-3, afterMs: 13450, fault: *mute3, forMs: 4250 }
  - { id: late2-3, afterMs: 14300, fault: *late2, forMs: 2550 }
  - { id: mute2-3, afterMs: 14450, fault: *mute2, forMs: 3250 }
  - { id: deaf-3, afterMs: 16290, fault: *deaf, forMs: 410 }
  - { id: write-3, afterMs: 17020, fault: *write, forMs: 100 }
  - { id: read-next-3, afterMs: 17800, fault: *read-next, forMs: 100 }

  - { id: lead-4, afterMs: 18500, fault: *lead, forMs: 400 }
  - { id: read-n1-4, afterMs: 19000, fault: *read-n1, forMs: 100 }
  - { id: narrow-4, afterMs: 19200, fault: *narrow, forMs: 4700 }
  - { id: late3-4, afterMs: 19300, fault: *late3, forMs: 3550 }
  - { id: mute3-4, afterMs: 19450, fault: *mute3, forMs: 4250 }
  - { id: late2-4, afterMs: 20300, fault: *late2, forMs: 2550 }
  - { id: mute2-4, afterMs: 20450, fault: *mute2, forMs: 3250 }
  - { id: deaf-4, afterMs: 22290, fault: *deaf, forMs: 410 }
  - { id: write-4, afterMs: 23020, fault: *write, forMs: 100 }
  - { id: read-next-4, afterMs: 23800, fault: *read-next, forMs: 100 }

  - { id: lead-5, afterMs: 24500, fault: *lead, forMs: 400 }
  - { id: read-n1-5, afterMs: 25000, fault: *read-n1, forMs: 100 }
  - { id: narrow-5, afterMs: 25200, fault: *narrow, forMs: 4700 }
  - { id: late3-5, afterMs: 25300, fault: *late3, forMs: 3550 }
  - { id: mute3-5, afterMs: 25450, fault: *mute3, forMs: 4250 }
  - { id: late2-5, afterMs: 26300, fault: *late2, forMs: 2550 }
  - { id: mute2-5, afterMs: 26450, fault: *mute2, forMs: 3250 }
  - { id: deaf-5, afterMs: 28290, fault: *deaf, forMs: 410 }
  - { id: write-5, afterMs: 29020, fault: *write, forMs: 100 }
  - { id: read-next-5, afterMs: 29800, fault: *read-next, forMs: 100 }

  - { id: lead-6, afterMs: 30500, fault: *lead, forMs: 400 }
  - { id: read-n1-6, afterMs: 31000, fault: *read-n1, forMs: 100 }
  - { id: narrow-6, afterMs: 31200, fault: *narrow, forMs: 4700 }
  - { id: late3-6, afterMs: 31300, fault: *late3, forMs: 3550 }
  - { id: mute3-6, afterMs: 31450, fault: *mute3, forMs: 4250 }
  - { id: late2-6, afterMs: 32300, fault: *late2, forMs: 2550 }
  - { id: mute2-6, afterMs: 32450, fault: *mute2, forMs: 3250 }
  - { id: deaf-6, afterMs: 34290, fault: *deaf, forMs: 410 }
  - { id: write-6, afterMs: 35020, fault: *write, forMs: 100 }
  - { id: read-next-6, afterMs: 35800, fault: *read-next, forMs: 100 }
