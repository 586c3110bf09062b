// A small key-value service on github.com/hashicorp/raft with its own API. It has no code specific to Raft
// Lab: adapter.ts connects the two.
package main

import (
	"errors"
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

func main() {
	id := flag.String("id", "", "name of this node")
	data := flag.String("data", "", "folder for the log and the snapshots")
	listen := flag.String("listen", "", "address for clients")
	peerListen := flag.String("peer-listen", "", "address for other nodes")
	peers := flag.String("peers", "", "every node with its address: n1=host:port,n2=...")
	election := flag.Duration("election", time.Second, "election timeout")
	entries := flag.Uint64("snapshot-entries", 8192, "entries between snapshots, and trailing entries to keep after one")
	interval := flag.Duration("snapshot-interval", 2*time.Minute, "how often to check whether a snapshot is due")
	joins := flag.Bool("join", false, "wait until the others add this node")
	flag.Parse()

	store := newStore()
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*id)
	config.HeartbeatTimeout = *election
	config.ElectionTimeout = *election
	config.LeaderLeaseTimeout = *election / 2
	config.SnapshotThreshold, config.TrailingLogs = *entries, *entries
	config.SnapshotInterval = *interval
	library, err := startRaft(config, *data, *peerListen, *peers, *joins, store)
	if err != nil {
		log.Fatalf("raft: %v", err)
	}
	log.Fatal(http.ListenAndServe(*listen, &api{library, store}))
}

func startRaft(config *raft.Config, data, listen, peers string, joins bool, store *store) (*raft.Raft, error) {
	logs, err := boltdb.NewBoltStore(filepath.Join(data, "log"))
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(data, 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	if err := flushDirectories(filepath.Join(data, "snapshots"), data); err != nil {
		return nil, err
	}
	var all raft.Configuration
	var advertised net.Addr
	for _, peer := range strings.Split(peers, ",") {
		name, address, _ := strings.Cut(peer, "=")
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
		if name == string(config.LocalID) {
			if advertised, err = net.ResolveTCPAddr("tcp", address); err != nil {
				return nil, err
			}
		}
	}
	transport, err := raft.NewTCPTransport(listen, advertised, 3, time.Second, os.Stderr)
	if err != nil {
		return nil, err
	}
	if hasState, err := raft.HasExistingState(logs, logs, snapshots); err != nil {
		return nil, err
	} else if !hasState && !joins {
		if err := raft.BootstrapCluster(config, logs, logs, snapshots, transport, all); err != nil {
			return nil, err
		}
	}
	return raft.NewRaft(config, store, logs, logs, snapshots, transport)
}

// flushDirectories makes the names in these directories durable. The log store does not flush the name of its
// file, and an earlier process may have been killed before it flushed the name of a snapshot.
func flushDirectories(paths ...string) error {
	for _, path := range paths {
		directory, err := os.Open(path)
		if err != nil {
			return err
		}
		if err := errors.Join(directory.Sync(), directory.Close()); err != nil {
			return err
		}
	}
	return nil
}
