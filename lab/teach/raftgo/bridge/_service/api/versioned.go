// The build adds this file to the student's package. It uses only what the course's tester has since 2025.
package service

import (
	"bridge/labrpc"
	"bridge/rpc"
	"bridge/tester1"
)

// RaftLabStart returns the new server's Persister, and the receivers of its RPCs: the service and its Raft.
func RaftLabStart(ends []*labrpc.ClientEnd, me, maxRaftState int) (persister *tester.Persister, receivers []interface{}) {
	persister, tester.MaxRaftState = tester.MakePersister(), maxRaftState
	for _, receiver := range StartKVServer(ends, tester.GRP0, me, persister, maxRaftState) {
		receivers = append(receivers, receiver)
	}
	return persister, receivers
}

// RaftLabClerk passes a new Clerk to watch, and returns a function that calls its methods.
func RaftLabClerk(ends []*labrpc.ClientEnd, watch func(interface{})) func(f, key, value string, version uint64) map[string]interface{} {
	clerk := MakeClerk(tester.RaftLabClnt(ends))
	watch(clerk)
	return func(f, key, value string, version uint64) map[string]interface{} {
		results := map[string]interface{}{}
		if f == "get" {
			results["value"], results["version"], results["err"] = clerk.Get(key)
		} else {
			results["err"] = clerk.Put(key, value, rpc.Tversion(version))
		}
		return results
	}
}
