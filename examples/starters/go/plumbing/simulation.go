package plumbing

// With the argument "simulate", the node runs in the lab's virtual time (docs/reference/simulation-protocol.md). It then reads
// events from standard input, and prints their effects instead of using the network and the disk.

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"

	"my-node/plumbing/seeded"
)

const responseMark = "\x1e" // what comes before it in the output is an ordinary print

// simulated is nil in real time. It is set before the variables of raft.go, which may depend on the settings.
var simulated = startSimulation()

type startEvent struct {
	ID              string
	Voters, Nodes   []string
	HeartbeatMs     float64
	ElectionMs      [2]float64
	SnapshotEntries int
	Seed            uint64
	Journal         []JournalRecord
	Trace           bool
}

// labEvent uses only the fields of its kind.
type labEvent struct {
	startEvent
	Event         string
	Now           float64
	Message       json.RawMessage
	Client        int
	Command       Command
	Key           string
	Members       Members
	ExpectedIndex int
}

// simulation is one life of a node. The lab starts a new process for the next.
type simulation struct {
	input   *json.Decoder
	start   startEvent
	now     float64
	effects []string // as JSON, because Raft may change a value after it has passed it on
	calls   map[int]call
	clients map[int]*Client
	tracer  *tracer // nil unless the lab asks for source lines
}

func startSimulation() *simulation {
	if !slices.Equal(os.Args[1:], []string{"simulate"}) {
		return nil
	}
	s := &simulation{input: json.NewDecoder(os.Stdin), calls: map[int]call{}, clients: map[int]*Client{}}
	s.start = s.next().startEvent
	seeded.Start(s.start.Seed)
	if s.start.Trace {
		s.tracer = &tracer{state: map[string]string{}}
	}
	return s
}

// setting returns the value that a variable of the environment would have in real time.
func (e startEvent) setting(name string) string {
	return map[string]string{
		"RAFT_ID":               e.ID,
		"RAFT_VOTERS":           strings.Join(e.Voters, ","),
		"RAFT_PEERS":            strings.Join(e.Nodes, "=simulated,") + "=simulated",
		"RAFT_HEARTBEAT_MS":     fmt.Sprint(e.HeartbeatMs),
		"RAFT_ELECTION_MS":      fmt.Sprint(e.ElectionMs[0], "-", e.ElectionMs[1]),
		"RAFT_SNAPSHOT_ENTRIES": fmt.Sprint(e.SnapshotEntries),
	}[name]
}

// next waits for an event. It ends the process if the lab stops the node.
func (s *simulation) next() labEvent {
	var e labEvent
	err := s.input.Decode(&e)
	if errors.Is(err, io.EOF) || e.Event == "stop" {
		os.Exit(0)
	}
	must(err)
	s.now = e.Now
	return e
}

func (s *simulation) run(a api) {
	for {
		fmt.Print(responseMark + `{"effects":[` + strings.Join(s.effects, ",") + "]" + s.tracer.take(a.raft) + "}\n")
		s.effects = nil
		e := s.next()
		seeded.ShuffleMaps()
		s.handle(e, a)
	}
}

func (s *simulation) handle(e labEvent, a api) {
	switch line := string(e.Message); e.Event {
	case "tick":
		a.raft.Tick()
	case "request":
		if response := responseTo(FromJSON[envelope](line), line, a.raft); response != "" {
			s.emit("respond", object{"message": json.RawMessage(response)})
		}
	case "response":
		if sent, isPending := s.calls[FromJSON[envelope](line).Re]; isPending {
			delete(s.calls, sent.id)
			sent.onResponse(line)
		}
	case "write":
		a.raft.OnWrite(e.Command, s.newClient(e.Client))
	case "read":
		a.raft.OnRead(e.Key, s.newClient(e.Client))
	case "change":
		a.raft.OnChange(e.Members, e.ExpectedIndex, s.newClient(e.Client))
	case "status":
		s.reply(e.Client, a.status(nil))
	case "membership":
		s.reply(e.Client, a.withFeature("membership", a.membership)(nil))
	case "snapshot":
		s.reply(e.Client, a.withFeature("snapshot", a.snapshot)(nil))
	case "timeout":
		if client := s.clients[e.Client]; client != nil {
			client.Maybe()
		}
	}
}

func (s *simulation) newClient(id int) *Client {
	s.clients[id] = &Client{deliver: func(outcome any) { s.reply(id, outcome) }}
	return s.clients[id]
}

func (s *simulation) reply(client int, body any) {
	delete(s.clients, client)
	status := http.StatusOK
	if body, isProblem := body.(problem); isProblem {
		status = body["status"].(int)
	}
	s.emit("reply", object{"client": client, "status": status, "body": body})
}

func (s *simulation) send(peer string, c call) {
	s.calls[c.id] = c
	s.emit("send", object{"to": peer, "message": json.RawMessage(c.line)})
}

func (s *simulation) emit(effect string, fields object) {
	head := object{"effect": effect}
	if s.tracer != nil {
		head["stack"] = s.tracer.visit()
	}
	s.effects = append(s.effects, merge(head, fields))
}
