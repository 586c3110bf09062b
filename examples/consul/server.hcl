disable_update_check = true
retry_interval = "1s"

# The timeouts that Consul recommends for production.
performance { raft_multiplier = 1 }

# Otherwise Consul removes a killed server from its voters.
autopilot { cleanup_dead_servers = false }
