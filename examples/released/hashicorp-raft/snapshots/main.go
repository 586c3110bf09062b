// Runs a hashicorp/raft follower without the lab. This program acts as the leader, and sends the follower
// valid snapshots that trigger three bugs.
package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/hashicorp/raft"
)

// state is an empty state machine.
type state struct{}

func (state) Apply(*raft.Log) any { return nil }
func (state) Snapshot() (raft.FSMSnapshot, error) {
	return nil, fmt.Errorf("there are no snapshots here")
}
func (state) Restore(from io.ReadCloser) error { return from.Close() }

type leader struct {
	*raft.InmemTransport
	term     uint64
	follower raft.ServerAddress
}

func main() {
	late := lead(2)
	late.install(36, 2)
	late.install(34, 2)
	if !late.agreesAt(36, 2) {
		fmt.Println("A snapshot up to entry 34 arrived late, and rolled back the snapshot up to entry 36.")
	}

	other := lead(2)
	other.append(2, 12)
	other.term = 5
	other.install(10, 4)
	if other.agreesAt(12, 2) {
		fmt.Println("A snapshot up to entry 10 conflicted with the log, but the follower kept its entries 11 and 12.")
	}

	edge := lead(2)
	edge.install(36, 2)
	edge.follow(36, 2)
	edge.term = 3
	isStuck := !edge.follow(36, 2)
	edge.install(36, 2)
	if isStuck && !edge.follow(36, 2) {
		fmt.Println("The follower refuses to replace entry 37, directly after its snapshot, even after it receives the snapshot again.")
	}
}

// lead starts a real follower, and returns a fake leader that is connected to the follower and uses the given
// term.
func lead(term uint64) *leader {
	address, network := raft.NewInmemTransport("follower")
	mine, leading := raft.NewInmemTransport("leader")
	leading.Connect(address, network)
	network.Connect(mine, leading)

	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput = "follower", io.Discard
	disk := raft.NewInmemStore()
	_, err := raft.NewRaft(config, state{}, disk, disk, raft.NewInmemSnapshotStore(), network)
	must(err)
	return &leader{leading, term, address}
}

func (l *leader) header() raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("leader"), Addr: []byte("leader")}
}

func (l *leader) install(index, term uint64) {
	members := raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{
		{ID: "follower", Address: "follower"}, {ID: "leader", Address: "leader"}, {ID: "third", Address: "third"},
	}})
	var response raft.InstallSnapshotResponse
	must(l.InstallSnapshot("follower", l.follower, &raft.InstallSnapshotRequest{
		RPCHeader: l.header(), SnapshotVersion: raft.SnapshotVersionMax, Term: l.term, Leader: []byte("leader"),
		LastLogIndex: index, LastLogTerm: term, Configuration: members, ConfigurationIndex: 1, Size: 1,
	}, &response, strings.NewReader("x")))
}

// append sends entries 1 to upTo, all of the given term.
func (l *leader) append(term, upTo uint64) {
	var entries []*raft.Log
	for index := uint64(1); index <= upTo; index++ {
		entries = append(entries, &raft.Log{Index: index, Term: term, Type: raft.LogNoop})
	}
	l.send(&raft.AppendEntriesRequest{Entries: entries})
}

// follow sends one entry of the leader's term after the given entry, and reports whether the follower
// accepted it.
func (l *leader) follow(index, term uint64) bool {
	next := &raft.Log{Index: index + 1, Term: l.term, Type: raft.LogNoop}
	return l.send(&raft.AppendEntriesRequest{PrevLogEntry: index, PrevLogTerm: term, Entries: []*raft.Log{next}})
}

// agreesAt reports whether the follower has this entry.
func (l *leader) agreesAt(index, term uint64) bool {
	return l.send(&raft.AppendEntriesRequest{PrevLogEntry: index, PrevLogTerm: term})
}

func (l *leader) send(request *raft.AppendEntriesRequest) bool {
	request.RPCHeader, request.Term, request.Leader = l.header(), l.term, []byte("leader")
	var response raft.AppendEntriesResponse
	must(l.AppendEntries("follower", l.follower, request, &response))
	return response.Success
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
