# A short run in which every node restarts, and so must be unsealed again.
durationMs: 15000
schedule:
  - { id: restart, afterMs: 3000, fault: { kind: kill, target: all }, forMs: 500 }
