// Package raft adapts a student's TinyKV Raft to the API of MIT's course, so that one node program can run
// the solutions of both courses. TinyKV's messages become RPCs. For each Ready, the state is persisted first,
// then the messages are sent and the committed entries are delivered on applyCh.
package raft

import (
	"fmt"
	"log"
	"os"
	"sync"
	"time"

	"bridge/eraftpb"
	"bridge/labrpc"
	"bridge/raftapi"
	student "bridge/student"
	"bridge/tester1"
)

const (
	electionTicks  = 10 // the minimum; the timeout is randomised up to twice this
	heartbeatTicks = 3
)

type Raft struct {
	lock    sync.Mutex // the student's code does no locking
	node    *student.RawNode
	me      uint64 // TinyKV numbers peers from 1
	peers   []*labrpc.ClientEnd
	disk    *disk
	toApply []raftapi.ApplyMsg
	hasMore *sync.Cond // signalled when toApply grows
	isDead  bool
}

func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg) *Raft {
	rf := &Raft{me: uint64(me) + 1, peers: peers, disk: openDisk(persister, len(peers))}
	rf.hasMore = sync.NewCond(&rf.lock)
	config := &student.Config{
		ID: rf.me, ElectionTick: electionTicks, HeartbeatTick: heartbeatTicks, Storage: rf.disk, Applied: rf.disk.covered,
	}
	student.RaftLabPeers(config, rf.disk.voters)
	node, err := student.NewRawNode(config)
	if node == nil || err != nil {
		log.Fatalf("raft-lab: NewRawNode returned no node (error: %v)", err)
	}
	rf.node = node
	go rf.tick()
	go rf.apply(applyCh)
	return rf
}

// tick calls Tick at the rate that gives the election timeout in RAFT_ELECTION_MS.
func (rf *Raft) tick() {
	electionMs := 150
	fmt.Sscanf(os.Getenv("RAFT_ELECTION_MS"), "%d", &electionMs)
	for every := time.Duration(electionMs) * time.Millisecond / electionTicks; !rf.killed(); time.Sleep(every) {
		rf.lock.Lock()
		rf.node.Tick()
		rf.processReady(student.None)
		rf.lock.Unlock()
	}
}

// processReady handles the pending Ready of the student's Raft, and sends the messages in it. A response
// addressed to requester is not sent, but returned to the caller. The caller holds the lock.
func (rf *Raft) processReady(requester uint64) (response *eraftpb.Message) {
	if !rf.node.HasReady() {
		return nil
	}
	ready := rf.node.Ready()
	rf.disk.save(ready)
	if metadata := ready.Snapshot.Metadata; metadata != nil && metadata.Index > 0 {
		rf.toApply = append(rf.toApply, raftapi.ApplyMsg{
			SnapshotValid: true, Snapshot: ready.Snapshot.Data, SnapshotIndex: int(metadata.Index), SnapshotTerm: int(metadata.Term),
		})
	}
	for _, entry := range entriesOf(ready.CommittedEntries) {
		// After a restart, a solution that ignores Config.Applied repeats the entry that compact has kept.
		if entry.Index == rf.disk.covered && entry.Index > rf.disk.entries[0].Index {
			continue
		}
		rf.toApply = append(rf.toApply, raftapi.ApplyMsg{CommandValid: true, CommandIndex: int(entry.Index), Command: entry.Command})
	}
	rf.hasMore.Signal()
	for _, message := range ready.Messages {
		if !isResponse(message.MsgType) {
			rf.send(message)
		} else if message.To == requester {
			own := message // copy it, because many solutions reuse the slice after Advance
			response = &own
		}
	}
	rf.node.Advance(ready)
	return response
}

// apply delivers committed entries on applyCh. It does not hold the lock while sending, because the receiver
// may be calling Snapshot, which needs the lock.
func (rf *Raft) apply(applyCh chan raftapi.ApplyMsg) {
	for !rf.killed() {
		rf.lock.Lock()
		for len(rf.toApply) == 0 && !rf.isDead {
			rf.hasMore.Wait()
		}
		messages := rf.toApply
		rf.toApply = nil
		rf.lock.Unlock()
		for _, message := range messages {
			applyCh <- message
		}
	}
}

// RaftLabFields returns the student's part, for the recording of a failure.
func (rf *Raft) RaftLabFields() interface{} { return rf.node }

func (rf *Raft) GetState() (int, bool) {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	return int(rf.node.Raft.Term), rf.node.Raft.State == student.StateLeader
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	term := int(rf.node.Raft.Term)
	if rf.node.Raft.State != student.StateLeader || rf.node.Propose([]byte(command.(string))) != nil {
		return 0, term, false
	}
	rf.processReady(student.None)
	return 0, term, true
}

func (rf *Raft) Snapshot(index int, data []byte) {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	rf.disk.compact(uint64(index), data)
}

func (rf *Raft) Kill() {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	rf.isDead = true
	rf.hasMore.Signal()
}

func (rf *Raft) killed() bool {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	return rf.isDead
}
