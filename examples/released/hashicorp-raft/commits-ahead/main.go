// Runs three nodes of hashicorp/raft in one process, without the lab. A deposed leader has uncommitted
// entries, and its disk fails to delete them. It then learns of a higher commit index, and applies those
// stale entries.
package main

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const (
	election = 400 * time.Millisecond
	// Small batches reproduce the bug within seconds. With the library's default of 64 entries per batch, the
	// disk would have to fail for minutes.
	entriesAtOnce = 4
	refusals      = 8
	timeout       = time.Minute
)

type disk struct {
	*raft.InmemStore
	isFull  atomic.Bool
	refused atomic.Int64
}

func (d *disk) DeleteRange(from, to uint64) error {
	if d.isFull.Load() {
		d.refused.Add(1)
		return errors.New("no space left on device")
	}
	return d.InmemStore.DeleteRange(from, to)
}

// node is a Raft server together with its state machine.
type node struct {
	*raft.Raft
	disk    *disk
	network *raft.InmemTransport

	mutex   sync.Mutex
	applied []string
}

func (n *node) Apply(entry *raft.Log) any {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.applied = append(n.applied, string(entry.Data))
	return nil
}

func (n *node) Snapshot() (raft.FSMSnapshot, error) {
	return nil, errors.New("there are no snapshots here")
}
func (n *node) Restore(from io.ReadCloser) error { return from.Close() }

func (n *node) values() []string {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	return append([]string(nil), n.applied...)
}

func main() {
	nodes := start("a", "b", "c")
	old := leaderAmong(nodes)
	write(old, "common", 10)
	time.Sleep(election)

	var others []*node
	for _, other := range nodes {
		if other != old {
			others = append(others, other)
			other.network.Disconnect(old.network.LocalAddr())
		}
	}
	old.network.DisconnectAll()
	for i := range 20 {
		old.Raft.Apply([]byte(fmt.Sprint("never committed ", i)), time.Second)
	}
	next := leaderAmong(others)
	write(next, "committed", 40)

	old.disk.isFull.Store(true)
	connect(nodes)
	waitUntil(func() bool { return old.disk.refused.Load() >= refusals })
	old.disk.isFull.Store(false)
	waitUntil(func() bool { return old.AppliedIndex() >= next.AppliedIndex() })

	for i, value := range next.values() {
		if applied := old.values()[i]; applied != value {
			fmt.Printf("%s has applied %q where the cluster has committed %q.\n", old, applied, value)
			return
		}
	}
	fmt.Println("All nodes have applied the same entries.")
}

func start(names ...string) []*node {
	var nodes []*node
	var all raft.Configuration
	for _, name := range names {
		address, network := raft.NewInmemTransport(raft.ServerAddress(name))
		nodes = append(nodes, &node{disk: &disk{InmemStore: raft.NewInmemStore()}, network: network})
		all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(name), Address: address})
	}
	connect(nodes)
	for i, server := range nodes {
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput, config.MaxAppendEntries = all.Servers[i].ID, io.Discard, entriesAtOnce
		config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = election, election, election/2
		snapshots := raft.NewInmemSnapshotStore()
		must(raft.BootstrapCluster(config, server.disk, server.disk, snapshots, server.network, all))
		library, err := raft.NewRaft(config, server, server.disk, server.disk, snapshots, server.network)
		must(err)
		server.Raft = library
	}
	return nodes
}

func connect(nodes []*node) {
	for _, server := range nodes {
		for _, other := range nodes {
			if server != other {
				server.network.Connect(other.network.LocalAddr(), other.network)
			}
		}
	}
}

func leaderAmong(nodes []*node) (found *node) {
	waitUntil(func() bool {
		for _, server := range nodes {
			if server.State() == raft.Leader {
				found = server
			}
		}
		return found != nil
	})
	return found
}

func write(leader *node, what string, count int) {
	for i := range count {
		must(leader.Raft.Apply([]byte(fmt.Sprint(what, " ", i)), time.Second).Error())
	}
}

func waitUntil(holds func() bool) {
	for end := time.Now().Add(timeout); !holds(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			panic("timed out")
		}
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
