// Runs a student's key-value service in the simulator: one server, or all clerks. The build adds the exports of
// ../../node, and the file of ../api for the student's year.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strconv"
	"strings"

	"bridge/host"
	"bridge/labrpc"
	kv "bridge/service"
)

type raftState interface{ GetState() (int, bool) }

type persister interface {
	ReadRaftState() []byte
	ReadSnapshot() []byte
}

var (
	me       = os.Getenv("RAFT_ID")
	servers  = strings.Split(os.Getenv("RAFT_VOTERS"), ",")
	services = labrpc.Services{}
	raft     raftState
	disk     persister
)

func serve(string) {
	if host.RecordsStacks {
		labrpc.Describe = describe
	}
	for number, name := range servers {
		if name == me {
			startServer(number)
		}
	}
	host.Emit(host.Ready, 0, nil)
}

// runTrial shows whether a server can start in the simulator at all.
func runTrial(string) {
	if number, err := strconv.Atoi(os.Getenv("RAFT_LAB_MEMBER")); err == nil {
		servers = make([]string, 3)
		startServer(number)
	}
}

func startServer(number int) {
	ready, ends := make(chan bool), dialAll(0)
	ends[number] = services.OwnEnd(ready)
	maxRaftState, err := strconv.Atoi(os.Getenv("RAFT_LAB_STATE_BYTES"))
	if err != nil {
		maxRaftState = -1
	}
	saved, receivers := kv.RaftLabStart(ends, number, maxRaftState)
	disk, raft = saved, receivers[1].(raftState)
	for _, receiver := range receivers {
		value := reflect.ValueOf(receiver)
		services[reflect.Indirect(value).Type().Name()] = value
	}
	close(ready)
	if host.RecordsStacks {
		recordFields(reflect.ValueOf(receivers[0]))
	}
}

func dialAll(clerk int) []*labrpc.ClientEnd {
	ends := make([]*labrpc.ClientEnd, len(servers))
	for number := range ends {
		ends[number] = labrpc.DialService(me, clerk, number)
	}
	return ends
}

func servePeer(id int, text []byte) { services.Handle(id, text) }

// serveClient reports a server's status or the sizes of its saved data, or has a clerk perform the operation in the body.
func serveClient(id int, text string) {
	var response string
	switch {
	case raft == nil:
		response = perform(text[strings.Index(text, "\n\n"):])
	case strings.Contains(text, "/sizes"):
		response = fmt.Sprintf(`{"state":%d,"snapshot":%d}`, len(disk.ReadRaftState()), len(disk.ReadSnapshot()))
	default:
		response = status()
	}
	host.Emit(host.ClientResponse, id, []byte("200\napplication/json\n"+response))
}

// status lists the feature snapshot once the server has saved one. Only the student's code could read its index.
func status() string {
	role, features := "follower", ""
	term, leads := raft.GetState()
	if leads {
		role = "leader"
	}
	if len(disk.ReadSnapshot()) > 0 {
		features = `"snapshot"`
	}
	return fmt.Sprintf(`{"id":%q,"role":%q,"term":%d,"leader":null,"features":[%s]}`, me, role, term, features)
}

func describe(message reflect.Value) (fields map[string]json.RawMessage) {
	recording.isBusy = true
	_ = json.Unmarshal(recording.watcher.JSON(message), &fields) // a message that is no struct has no fields
	recording.isBusy = false
	return fields
}
