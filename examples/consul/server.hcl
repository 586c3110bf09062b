disable_update_check = true
retry_interval = "1s"

# One datacenter needs no WAN gossip, which a leaving server would wait for.
ports {
  serf_wan = -1
}

# A server that gossip has declared dead reconnects only after 30 s. Until then, its request to leave is lost.
gossip_lan {
  suspicion_mult = 120
}

# The Raft timeouts that Consul recommends for production.
performance {
  raft_multiplier = 1
  leave_drain_time = "100ms"
}

autopilot {
  # Otherwise Consul removes a killed server from its voters.
  cleanup_dead_servers = false
  server_stabilization_time = "1s"
}

# By default, Consul keeps 10,000 entries for a slow follower.
raft_snapshot_threshold = 100
raft_trailing_logs = 100
raft_snapshot_interval = "500ms"
