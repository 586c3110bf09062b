// Package raft is a placeholder for the student's package, so that the bridge can be compiled and tested
// alone. It is correct only in a cluster of one node.
package raft

import (
	"sync"

	"bridge/labrpc"
	"bridge/raftapi"
	"bridge/tester1"
)

type Raft struct {
	lock    sync.Mutex
	last    int
	applyCh chan raftapi.ApplyMsg
}

func Make(_ []*labrpc.ClientEnd, _ int, _ *tester.Persister, applyCh chan raftapi.ApplyMsg) raftapi.Raft {
	return &Raft{applyCh: applyCh}
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.lock.Lock()
	defer rf.lock.Unlock()
	rf.last++
	rf.applyCh <- raftapi.ApplyMsg{CommandValid: true, Command: command, CommandIndex: rf.last}
	return rf.last, 1, true
}

func (rf *Raft) GetState() (int, bool) { return 1, true }

func (rf *Raft) Snapshot(int, []byte) {}

func (rf *Raft) PersistBytes() int { return 0 }
