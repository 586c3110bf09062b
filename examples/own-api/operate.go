package main

import (
	"encoding/json"
	"net/http"
	"time"

	"github.com/hashicorp/raft"
)

const operateTimeout = time.Second

// members serves GET /members, which lists the voters and the learners.
func (a *api) members(writer http.ResponseWriter) {
	named := map[string][]raft.ServerID{"voters": {}, "learners": {}}
	for _, server := range a.servers() {
		kind := "learners"
		if server.Suffrage == raft.Voter {
			kind = "voters"
		}
		named[kind] = append(named[kind], server.ID)
	}
	json.NewEncoder(writer).Encode(named)
}

// operate serves the admin API: POST /operate/{snapshot,lead,add,promote,remove}?node=n4&address=n4:7000
func (a *api) operate(writer http.ResponseWriter, request *http.Request) {
	node := raft.ServerID(request.FormValue("node"))
	address := raft.ServerAddress(request.FormValue("address"))
	for _, server := range a.servers() {
		if server.ID == node {
			address = server.Address
		}
	}
	var done raft.Future
	switch request.URL.Path {
	case "/operate/snapshot":
		done = a.library.Snapshot()
	case "/operate/lead":
		done = a.library.LeadershipTransferToServer(node, address)
	case "/operate/add":
		done = a.library.AddNonvoter(node, address, 0, operateTimeout)
	case "/operate/promote":
		done = a.library.AddVoter(node, address, 0, operateTimeout)
	case "/operate/remove":
		done = a.library.RemoveServer(node, 0, operateTimeout)
	default:
		http.NotFound(writer, request)
		return
	}
	switch err := done.Error(); err {
	case nil:
		if request.URL.Path == "/operate/lead" && !a.waitForLeader(node) {
			http.Error(writer, "another node was elected", http.StatusInternalServerError)
		}
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		http.Error(writer, "not the leader", http.StatusMisdirectedRequest)
	default:
		http.Error(writer, err.Error(), http.StatusInternalServerError)
	}
}

// waitForLeader reports whether this node follows the given leader within the timeout. The check is needed
// because the library reports a leadership transfer as successful even if another node wins the election.
func (a *api) waitForLeader(leader raft.ServerID) bool {
	for until := time.Now().Add(operateTimeout); time.Now().Before(until); time.Sleep(operateTimeout / 100) {
		if a.leader() == leader {
			return true
		}
	}
	return false
}
