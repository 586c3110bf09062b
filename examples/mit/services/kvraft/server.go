// Package kvraft is a correct solution of the course's key-value lab as it was until 2024.
package kvraft

import (
	"bytes"
	"sync"
	"time"

	"6.824/labgob"
	"6.824/labrpc"
	"6.824/raft"
)

type Op struct {
	Clerk            int64
	Sequence         int
	Kind, Key, Value string
}

type Reply struct {
	IsAccepted, IsDone bool
	Value              string
}

// state is what a snapshot holds.
type state struct {
	Values map[string]string
	Latest map[int64]int // the sequence number of each clerk's last operation
}

type result struct {
	op    Op
	value string
}

type KVServer struct {
	mu        sync.Mutex
	rf        *raft.Raft
	persister *raft.Persister
	bytesMax  int
	state     state
	waiters   map[int]chan result // by index
}

func StartKVServer(servers []*labrpc.ClientEnd, me int, persister *raft.Persister, maxraftstate int) *KVServer {
	labgob.Register(Op{})
	kv := &KVServer{persister: persister, bytesMax: maxraftstate, waiters: map[int]chan result{}}
	kv.restore(persister.ReadSnapshot())
	applyCh := make(chan raft.ApplyMsg)
	kv.rf = raft.Make(servers, me, persister, applyCh)
	go func() {
		for message := range applyCh {
			kv.apply(message)
		}
	}()
	return kv
}

// Perform sends reads through the log too, so that a deposed leader cannot serve them.
func (kv *KVServer) Perform(op *Op, reply *Reply) {
	applied := make(chan result, 1)
	kv.mu.Lock() // or the entry could be applied before it has a waiter
	index, _, leads := kv.rf.Start(*op)
	if leads {
		kv.waiters[index] = applied
	}
	kv.mu.Unlock()
	if reply.IsAccepted = leads; !leads {
		return
	}
	select {
	case found := <-applied:
		// Another leader may have put another entry at this index.
		reply.IsDone = found.op == *op
		reply.Value = found.value
	case <-time.After(time.Second):
	}
}

func (kv *KVServer) apply(message raft.ApplyMsg) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if message.SnapshotValid {
		kv.restore(message.Snapshot)
		return
	}
	op, index := message.Command.(Op), message.CommandIndex
	if op.Sequence > kv.state.Latest[op.Clerk] {
		kv.state.Latest[op.Clerk] = op.Sequence
		if op.Kind == "put" {
			kv.state.Values[op.Key] = ""
		}
		kv.state.Values[op.Key] += op.Value
	}
	if waiter := kv.waiters[index]; waiter != nil {
		waiter <- result{op, kv.state.Values[op.Key]}
		delete(kv.waiters, index)
	}
	if kv.bytesMax >= 0 && kv.persister.RaftStateSize() >= kv.bytesMax {
		snapshot := new(bytes.Buffer)
		labgob.NewEncoder(snapshot).Encode(kv.state)
		kv.rf.Snapshot(index, snapshot.Bytes())
	}
}

func (kv *KVServer) restore(snapshot []byte) {
	kv.state = state{map[string]string{}, map[int64]int{}}
	if len(snapshot) == 0 {
		return
	}
	if err := labgob.NewDecoder(bytes.NewReader(snapshot)).Decode(&kv.state); err != nil {
		panic(err)
	}
}
