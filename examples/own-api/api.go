package main

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// api serves GET /raft, and GET and PUT /kv/{key} with the value as the body. A PUT can be conditional. With
// the header If-Value, the key must have that value. With If-None, the key must be absent. If the condition
// fails, the response is 412 with the current value, or 404 if the key is absent.
type api struct {
	library *raft.Raft
	store   *store
}

const applyTimeout = time.Second

func (a *api) ServeHTTP(writer http.ResponseWriter, request *http.Request) {
	key, isKey := strings.CutPrefix(request.URL.Path, "/kv/")
	switch {
	case request.URL.Path == "/raft":
		leader := a.leader()
		stats := a.library.Stats()
		stats["leader"] = string(leader)
		json.NewEncoder(writer).Encode(stats)
	case request.URL.Path == "/members":
		a.members(writer)
	case strings.HasPrefix(request.URL.Path, "/operate/"):
		a.operate(writer, request)
	case isKey && request.Method == "GET":
		a.respond(writer, command{Do: "get", Key: key})
	case isKey && request.Method == "PUT":
		value, err := io.ReadAll(request.Body)
		if err != nil {
			http.Error(writer, err.Error(), http.StatusBadRequest)
			return
		}
		cmd := command{Do: "put", Key: key, Value: string(value)}
		if old, isConditional := request.Header["If-Value"]; isConditional {
			cmd.Do, cmd.Old = "swap", &old[0]
		} else if request.Header.Get("If-None") != "" {
			cmd.Do = "swap"
		}
		a.respond(writer, cmd)
	default:
		http.NotFound(writer, request)
	}
}

// respond appends a command to the Raft log, even if it is a read, and responds once this node has applied
// it.
func (a *api) respond(writer http.ResponseWriter, cmd command) {
	entry, err := json.Marshal(cmd)
	if err != nil {
		panic(err) // cannot happen: a command contains only strings
	}
	applied := a.library.Apply(entry, applyTimeout)
	switch err := applied.Error(); err {
	case nil:
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		leader := a.leader()
		writer.Header().Set("Leader", string(leader))
		http.Error(writer, "not the leader", http.StatusMisdirectedRequest)
		return
	default:
		http.Error(writer, err.Error(), http.StatusInternalServerError)
		return
	}
	switch result := applied.Response().(result); {
	case result.Done && cmd.Do != "get":
		writer.WriteHeader(http.StatusNoContent)
	case result.Value == nil:
		writer.WriteHeader(http.StatusNotFound)
	default:
		if !result.Done {
			writer.WriteHeader(http.StatusPreconditionFailed)
		}
		io.WriteString(writer, *result.Value)
	}
}
