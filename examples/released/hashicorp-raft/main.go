// A node that implements the contract (docs/reference/contract.md) with github.com/hashicorp/raft.
package main

import (
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"

	"bridge/contract"

	"github.com/hashicorp/raft"
)

func main() {
	settings := readSettings()
	registers := newRegisters()
	library, err := startRaft(settings, registers)
	if err != nil {
		log.Fatalf("raft: %v", err)
	}
	listener, err := net.Listen("tcp", settings.ListenClient)
	if err != nil {
		log.Fatalf("http: %v", err)
	}
	// Every acknowledged write is on disk already, so a node can stop at any moment.
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() { <-stop; os.Exit(0) }()
	driver := &driver{settings: settings, library: library, registers: registers}
	adminRoutes := map[string]contract.AdminHandler{"leader": driver.transfer}
	log.Fatal(http.Serve(listener, contract.Handler{Node: driver, Token: settings.Token, AdminRoutes: adminRoutes}))
}

// startRaft configures the library's settings, storage and network, and starts it.
func startRaft(settings settings, registers *registers) (*raft.Raft, error) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(settings.ID)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout = settings.ElectionMin
	config.ElectionTimeout = settings.ElectionMin
	config.LeaderLeaseTimeout = settings.leaderLease
	config.CommitTimeout = settings.Heartbeat
	config.SnapshotThreshold = uint64(settings.SnapshotEntries)
	config.SnapshotInterval = snapshotInterval
	config.TrailingLogs = uint64(settings.SnapshotEntries)

	log, snapshots, err := openDisk(settings.Data)
	if err != nil {
		return nil, err
	}
	network, err := listen(settings)
	if err != nil {
		return nil, err
	}
	hasState, err := raft.HasExistingState(log, log, snapshots)
	if err != nil {
		return nil, err
	}
	if !hasState {
		var first raft.Configuration
		for _, voter := range settings.Voters {
			server := raft.Server{ID: raft.ServerID(voter), Address: raft.ServerAddress(voter)}
			first.Servers = append(first.Servers, server)
		}
		if err := raft.BootstrapCluster(config, log, log, snapshots, network, first); err != nil {
			return nil, err
		}
	}
	return raft.NewRaft(config, registers, log, log, snapshots, network)
}
