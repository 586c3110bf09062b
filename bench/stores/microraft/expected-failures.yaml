- property: quorum
  rule: committed-on-quorum
  reason: >-
    With an even number of voters, MicroRaft commits on half of them, and elects with more than half, so the two
    quorums still intersect (RaftState.logReplicationQuorumSize).
  flaky: true
