package main

// Your Raft. The plumbing calls one method at a time, so you need no goroutines and no locks.
//
// A method must return promptly: never sleep, and never wait for a response.

import (
	. "my-node/plumbing" // the dot lets you write Send instead of plumbing.Send
)

// The lab tests only the features that you list. Labs 5 and 6 add to them.
var Features = []string{"rpc"}

type Raft struct {
	currentTerm int
	role        Role
	leader      string // "" if unknown
}

func NewRaft() *Raft {
	r := &Raft{role: Follower}
	return r
}

// Status serves GET /status.
func (r *Raft) Status() Status {
	return Status{Role: r.role, Term: r.currentTerm, Leader: r.leader}
}

// Tick is called every 10 ms.
func (r *Raft) Tick() {
}

// Elections (lab 1)

func (r *Raft) OnRequestVote(request VoteRequest) VoteResponse {
	return VoteResponse{Term: r.currentTerm, VoteGranted: false}
}

// Heartbeats (lab 1) and replication (lab 2)

// OnWrite is called when a client asks for a write or a compare-and-set.
func (r *Raft) OnWrite(command Command, client *Client) {
	client.NotLeader("")
}

func (r *Raft) OnAppendEntries(request AppendRequest) AppendResponse {
	return AppendResponse{Term: r.currentTerm, Success: false}
}

// Reads (labs 2 and 4)

// OnRead is called when a client asks for the value of a key.
func (r *Raft) OnRead(key string, client *Client) {
	client.NotLeader("")
}

// Retries and snapshots (lab 5)

// TakeSnapshot is called for POST /snapshot.
func (r *Raft) TakeSnapshot() {
}

func (r *Raft) OnInstallSnapshot(request SnapshotRequest) SnapshotResponse {
	return SnapshotResponse{Term: r.currentTerm}
}

// Membership changes (lab 6)

// Membership serves GET /membership.
func (r *Raft) Membership() Configuration {
	return Configuration{Index: 0, Members: Members{Voters: Voters}}
}

// OnChange is called when an operator wants to replace the configuration at expectedIndex.
func (r *Raft) OnChange(members Members, expectedIndex int, client *Client) {
	client.Reject("unsupported")
}
