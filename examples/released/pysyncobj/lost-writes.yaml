# Forces several elections to raise the term. Then kills all nodes, and restarts only n1 and n2, which
# acknowledge more writes. Finally n3 returns for the next election. n3 is missing those writes, so its log
# must not count as more up to date than the logs of n1 and n2.
nodes: [n1, n2, n3]
electionMs: [300, 600]
recoverWithinMs: 10000
durationMs: 14000
snapshotEntries: 100000
workload: { name: registers, rate: 200, concurrency: 12, keys: 40 }
schedule:
  - id: second-leader
    afterMs: 500
    fault: { kind: pause, target: leader }
    forMs: 1000
  - id: third-leader
    afterMs: 2000
    fault: { kind: pause, target: leader }
    forMs: 1000
  - id: fourth-leader
    afterMs: 3500
    fault: { kind: pause, target: leader }
    forMs: 1000
  - id: third-node-out
    afterMs: 5000
    fault: { kind: kill, target: n3 }
    forMs: 6000
  - id: dark
    afterMs: 5000
    fault: { kind: kill, target: n1+n2 }
    forMs: 300
  - id: third-node-decides
    afterMs: 9500
    when: { condition: leader, withinMs: 3000 }
    fault: { kind: kill, target: leader }
    forMs: 4000
