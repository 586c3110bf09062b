- property: linearizable
  harm: stale-read
  reason: Both versions have the bug of the case etcd-stale-read-index.
  flaky: true
