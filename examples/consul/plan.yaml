# A short run that isolates one leader and kills the next.
durationMs: 14000
schedule:
  - id: isolated
    afterMs: 500
    fault: { kind: partition, shape: isolate, target: leader, cut: black-hole }
    forMs: 6000
  - id: killed
    afterMs: 8000
    when: { condition: leader, withinMs: 4000 }
    fault: { kind: kill, target: leader }
    forMs: 1000
