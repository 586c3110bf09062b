package kvraft

import (
	"math/rand"
	"time"

	"6.824/labrpc"
)

type Clerk struct {
	servers  []*labrpc.ClientEnd
	id       int64
	sequence int
	leader   int
}

func MakeClerk(servers []*labrpc.ClientEnd) *Clerk { return &Clerk{servers: servers, id: rand.Int63()} }

func (ck *Clerk) Get(key string) string    { return ck.perform("get", key, "") }
func (ck *Clerk) Put(key, value string)    { ck.perform("put", key, value) }
func (ck *Clerk) Append(key, value string) { ck.perform("append", key, value) }

// perform tries one server after another. Even one that claims to lead may be cut off.
func (ck *Clerk) perform(kind, key, value string) string {
	ck.sequence++
	for {
		reply := Reply{}
		if ck.servers[ck.leader].Call("KVServer.Perform", &Op{ck.id, ck.sequence, kind, key, value}, &reply) && reply.IsDone {
			return reply.Value
		}
		time.Sleep(20 * time.Millisecond)
		ck.leader = (ck.leader + 1) % len(ck.servers)
	}
}
