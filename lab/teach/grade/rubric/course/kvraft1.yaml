# The rubric for the key-value lab of MIT's 6.5840 since 2025. Part 4A is the package rsm, which these parts test
# through the service.
version: 1
title: Key-value service with versions for 6.5840
service: versioned
buildSeconds: 900
caps: { data: 80, progress: 90, harmless: 100 }

parts:
  - name: 4b
    points: 60
    description: Every clerk is served, and its results are linearizable, despite retries, new leaders and restarts.
    scenarios: [kv]
    episodes: 60
    limits: true
    neighbours: 110

  - name: 4c
    points: 40
    description: The service compacts its log, and a snapshot contains all its state.
    scenarios: [kv-snapshots]
    episodes: 48
    limits: true
    neighbours: 65
    needs: [snapshot]
