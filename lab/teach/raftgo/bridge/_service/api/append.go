// The build adds this file to the student's package. It uses only what the course's tester did until 2024.
package service

import (
	"bridge/labrpc"
	"bridge/raft"
)

// RaftLabStart returns the new server's Persister, and the receivers of its RPCs: the service and its Raft.
func RaftLabStart(ends []*labrpc.ClientEnd, me, maxRaftState int) (*raft.Persister, []interface{}) {
	persister := raft.MakePersister()
	server := StartKVServer(ends, me, persister, maxRaftState)
	return persister, []interface{}{server, server.rf}
}

// RaftLabClerk passes a new Clerk to watch, and returns a function that calls its methods.
func RaftLabClerk(ends []*labrpc.ClientEnd, watch func(interface{})) func(f, key, value string, version uint64) map[string]interface{} {
	clerk := MakeClerk(ends)
	watch(clerk)
	return func(f, key, value string, _ uint64) map[string]interface{} {
		results := map[string]interface{}{}
		switch f {
		case "get":
			results["value"] = clerk.Get(key)
		case "put":
			clerk.Put(key, value)
		default:
			clerk.Append(key, value)
		}
		return results
	}
}
