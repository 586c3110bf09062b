// Runs a student's Raft as a node of Raft Lab (docs/contract.md).
package main

import (
	"fmt"
	"log"
	"math/rand"
	"net/http"
	"os"
	"os/exec"
	"sort"
	"strconv"
	"strings"
	"time"

	"bridge/contract"
	"bridge/labrpc"
)

// How often to poll GetState. The course's API does not announce a loss of leadership, so the node polls for
// it and then ends the waiting client requests.
const pollInterval = 10 * time.Millisecond

func main() {
	seedRandom()
	data := os.Getenv("RAFT_DATA")
	if len(os.Args) > 1 && os.Args[1] == "learn" {
		orDie(labrpc.Learn(data, modelOf))
		return
	}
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
	server.OnLeader, server.LedTerm = service.onLeader, service.ledTerm
	server.Term = func() int { term, _ := service.pollState(); return term }
	server.Model = modelOf

	if !countsFromZero && !labrpc.Recall(data) {
		// Run this program again as a helper process that detects the conventions of the student's Raft. The
		// helper's errors are ignored: if the student's Raft crashes there, it will crash again below, and
		// that crash is reported.
		program, err := os.Executable()
		orDie(err)
		exec.Command(program, "learn").Run()
		labrpc.Recall(data)
	}
	persister, applyCh := newPersister(), newApplyCh(0)
	service.restore(savedSnapshot(persister)) // restore before calling Make, as the course's key-value servers do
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
		Node: service, Token: os.Getenv("RAFT_CLUSTER_TOKEN"), AdminRoutes: map[string]contract.AdminHandler{"snapshot": service.requestSnapshot},
	}

	go func() { orDie(server.Serve(os.Getenv("RAFT_LISTEN_PEER"))) }()
	go func() { orDie(http.ListenAndServe(os.Getenv("RAFT_LISTEN_CLIENT"), handler)) }()
	for ; ; time.Sleep(pollInterval) {
		service.pollState()
	}
}

// seedRandom seeds the global generator, as the course's tester does. Go does so by itself only since 1.20.
// Without a seed, all nodes would draw the same election timeouts.
func seedRandom() { rand.Seed(time.Now().UnixNano() ^ int64(os.Getpid())<<32) }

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
