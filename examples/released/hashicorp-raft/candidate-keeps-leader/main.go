// Runs two hashicorp/raft nodes without the lab. This program acts as their leader: it sends a snapshot to
// the lagging one while that is a candidate, and then falls silent. The two are a majority, but elect no
// leader.
package main

import (
	"fmt"
	"io"
	"log"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

const (
	timeout       = 50 * time.Millisecond
	timeoutsMax   = 100
	term          = 2
	snapshotIndex = 10
)

var (
	header  = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("leader"), Addr: []byte("leader")}
	members = raft.Configuration{Servers: []raft.Server{
		{ID: "leader", Address: "leader"}, {ID: "ahead", Address: "ahead"}, {ID: "behind", Address: "behind"},
	}}
)

func main() {
	fmt.Println("The leader's last message is a snapshot: ", run(false))
	fmt.Println("Control, with one heartbeat after it:    ", run(true))
}

func run(endsWithHeartbeat bool) string {
	ahead, aheadNetwork := start("ahead")
	defer ahead.Shutdown()
	behind, behindNetwork := start("behind")
	defer behind.Shutdown()
	_, leader := raft.NewInmemTransport("leader")
	leader.Connect("ahead", aheadNetwork)
	leader.Connect("behind", behindNetwork)

	replicate(leader, "ahead", snapshotIndex+1)
	replicate(leader, "behind", 2)
	if !becomes(behind, raft.Candidate) {
		log.Fatal("the lagging node did not time out")
	}
	install(leader, "behind")
	if endsWithHeartbeat {
		send(leader, "behind", &raft.AppendEntriesRequest{})
	}

	aheadNetwork.Connect("behind", behindNetwork)
	behindNetwork.Connect("ahead", aheadNetwork)
	if becomes(ahead, raft.Leader) {
		return "the node with the longer log is elected."
	}
	_, known := behind.LeaderWithID()
	return fmt.Sprintf("no election in %d timeouts. The lagging node is a %v, and its leader is %q.", timeoutsMax, behind.State(), known)
}

// start runs a real node that is not yet connected to any other.
func start(id raft.ServerID) (*raft.Raft, *raft.InmemTransport) {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = id, io.Discard
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout
	_, network := raft.NewInmemTransport(raft.ServerAddress(id))
	disk, snapshots := raft.NewInmemStore(), raft.NewInmemSnapshotStore()
	must(raft.BootstrapCluster(config, disk, disk, snapshots, network, members))
	node, err := raft.NewRaft(config, &raft.MockFSM{}, disk, disk, snapshots, network)
	must(err)
	return node, network
}

// replicate sends the entries that follow the initial configuration.
func replicate(leader raft.Transport, to raft.ServerID, upTo uint64) {
	request := &raft.AppendEntriesRequest{PrevLogEntry: 1, PrevLogTerm: 1}
	for index := uint64(2); index <= upTo; index++ {
		request.Entries = append(request.Entries, &raft.Log{Index: index, Term: term, Type: raft.LogNoop})
	}
	send(leader, to, request)
}

func send(leader raft.Transport, to raft.ServerID, request *raft.AppendEntriesRequest) {
	request.RPCHeader, request.Term = header, term
	var response raft.AppendEntriesResponse
	must(leader.AppendEntries(to, raft.ServerAddress(to), request, &response))
	if !response.Success {
		log.Fatalf("%s rejected the entries", to)
	}
}

func install(leader raft.Transport, to raft.ServerID) {
	const emptyState = "\x90" // an empty array in MessagePack
	var response raft.InstallSnapshotResponse
	must(leader.InstallSnapshot(to, raft.ServerAddress(to), &raft.InstallSnapshotRequest{
		RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: term,
		LastLogIndex: snapshotIndex, LastLogTerm: term, Size: int64(len(emptyState)),
		Configuration: raft.EncodeConfiguration(members), ConfigurationIndex: 1,
	}, &response, strings.NewReader(emptyState)))
	if !response.Success {
		log.Fatalf("%s rejected the snapshot", to)
	}
}

// becomes reports whether the node reaches the state within timeoutsMax election timeouts.
func becomes(node *raft.Raft, state raft.RaftState) bool {
	for range timeoutsMax {
		if node.State() == state {
			return true
		}
		time.Sleep(timeout)
	}
	return false
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
