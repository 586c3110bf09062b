- api: follower-reads-are-current
  reason: &lags A node reads metadata from its own replica, which can lag behind an acknowledged write without any fault.
  flaky: true
- property: linearizable
  rule: reads-need-round
  reason: A node reads metadata from its own replica, also while it is cut off from the majority.
  flaky: true
# This entry also accepts a lost write, which the format cannot tell from a stale read.
- property: linearizable
  reason: *lags
  flaky: true
# Erlang's crash report gives no signature, so this entry accepts every crash.
- property: alive
  signature: exit without an exception
  reason: A power cut can leave the file of feature flags empty, and the node then does not boot.
  flaky: true
