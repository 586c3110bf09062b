// Package kvraft is a small key/value service on the sample Raft. It applies each request once.
package kvraft

import (
	"sync"
	"time"

	"../labgob"
	"../labrpc"
	"../raft"
)

type Request struct {
	ID          int
	Key, Suffix string
}

type Response struct {
	IsApplied bool
	Value     string
}

type Server struct {
	mu      sync.Mutex
	rf      *raft.Raft
	values  map[string]string
	applied map[int]bool
}

func StartServer(peers []*labrpc.ClientEnd, me int) *Server {
	labgob.Register(Request{})
	applyCh := make(chan raft.ApplyMsg)
	kv := &Server{values: map[string]string{}, applied: map[int]bool{}}
	kv.rf = raft.Make(peers, me, &raft.Persister{}, applyCh)
	go func() {
		for message := range applyCh {
			kv.apply(message.Command.(Request))
			// The write to a disk.
			time.Sleep(100 * time.Microsecond)
		}
	}()
	return kv
}

func (kv *Server) apply(request Request) {
	kv.mu.Lock()
	defer kv.mu.Unlock()
	if !kv.applied[request.ID] {
		kv.values[request.Key] += request.Suffix
		kv.applied[request.ID] = true
	}
}

// Append does not wait for the commit. The client repeats its request until that has been applied.
func (kv *Server) Append(request *Request, response *Response) {
	kv.mu.Lock()
	*response = Response{kv.applied[request.ID], kv.values[request.Key]}
	kv.mu.Unlock()
	if !response.IsApplied {
		kv.rf.Start(*request)
	}
}
