// Runs a student's Raft as a node of Raft Lab (docs/reference/contract.md): as a process (main.go), or as a WebAssembly
// module in the simulator (simulated.go).
package main

import (
	"fmt"
	"log"
	"os"
	"reflect"
	"sort"
	"strconv"
	"strings"
	"time"

	"bridge/contract"
	"bridge/labrpc"
)

// startNode starts the student's Raft and the service. The caller connects them to peers and clients.
func startNode(data string, persister, applyCh reflect.Value) (*service, *labrpc.Server, contract.Handler) {
	me := os.Getenv("RAFT_ID")
	voters := strings.Split(os.Getenv("RAFT_VOTERS"), ",")
	sort.Strings(voters)
	number := sort.SearchStrings(voters, me)
	if number == len(voters) || voters[number] != me {
		log.Fatal("raft-lab: this node is not in RAFT_VOTERS, and course code does not support membership changes")
	}
	snapshotEvery, _ := strconv.Atoi(os.Getenv("RAFT_SNAPSHOT_ENTRIES"))
	service := newService(me, snapshotEvery)
	server := labrpc.NewServer(me, voters)
	server.OnLeader, server.OnSnapshot, server.LedTerm = service.onLeader, service.keepCopy, service.ledTerm
	server.Term = func() int { term, _ := service.pollState(); return term }
	server.OnRequest, server.Model = service.onRequest, modelOf

	service.resume(data, savedSnapshot(persister)) // restore before calling Make, as the course's key-value servers do
	service.isRestart = labrpc.MethodOf(persister, "RaftStateSize").Call(nil)[0].Int() > 0
	go service.apply(applyCh)
	service.student = makeStudent(endsOf(voters, server), number, persister, applyCh)
	service.features = []string{"idempotency"}
	if service.student.canSnapshot() {
		service.features = append(service.features, "snapshot")
	}
	if problem := server.Use(service.student.raft); problem == "" {
		service.features = append(service.features, "rpc")
	} else {
		fmt.Printf("raft-lab: no feature rpc: %s\n", problem)
	}
	close(service.made)
	handler := contract.Handler{
		Node: service, Token: os.Getenv("RAFT_CLUSTER_TOKEN"), AdminRoutes: map[string]contract.AdminHandler{"snapshot": service.routeFor(service.compact)},
	}
	return service, server, handler
}

// runTrial starts the student's Raft outside any cluster (lab/teach/raftgo/trial-start.ts).
func runTrial(data string) {
	if me, err := strconv.Atoi(os.Getenv("RAFT_LAB_MEMBER")); err == nil {
		modelOf(3, me, nil)
		time.Sleep(100 * time.Millisecond) // for the goroutines that Make has started
		return
	}
	orDie(labrpc.Learn(data, modelOf, compactModel))
}

// keepPolling calls GetState for ever. The course's API does not announce a loss of leadership, so the node
// polls for it and then ends the waiting client requests.
func (s *service) keepPolling(interval time.Duration) {
	for ; ; time.Sleep(interval) {
		s.pollState()
	}
}

func orDie(err error) {
	if err != nil {
		log.Fatal("raft-lab: ", err)
	}
}

// endsOf creates a ClientEnd for each voter, with its address from RAFT_PEERS.
func endsOf(voters []string, server *labrpc.Server) []*labrpc.ClientEnd {
	addresses := map[string]string{}
	for _, peer := range strings.Split(os.Getenv("RAFT_PEERS"), ",") {
		if at := strings.Index(peer, "="); at > 0 {
			addresses[peer[:at]] = peer[at+1:]
		}
	}
	ends := make([]*labrpc.ClientEnd, len(voters))
	for i, voter := range voters {
		ends[i] = labrpc.Dial(voter, addresses[voter], server)
	}
	return ends
}
