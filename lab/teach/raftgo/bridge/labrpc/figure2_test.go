package labrpc

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sort"
	"strings"
	"testing"
)

type Entry struct {
	Command interface{}
	Term    int
}

type AppendEntriesArgs struct {
	LeaderTerm, LeaderId   int
	PrvLogIndex, PreLogTrm int
	PrevLogIdx             int
	PrevLogTerm            int64
	Entries                []*Entry
	LeaderCommit           int
}

type AppendEntriesReply struct {
	Term, XTerm, XIndex int
	Success             bool
}

type student struct{}

func (student) RequestVote(*struct {
	Term, CandidateId, LastLogIndex, LastLogTerm int
}, *struct {
	Term        int
	VoteGranted bool
}) {
}

func (student) AppendEntries(args AppendEntriesArgs, _ *AppendEntriesReply) {}

// withState sets the hints and the traits for one test.
func withState(t *testing.T, given map[string]string, learned Traits) {
	hints, traits = given, learned
	t.Cleanup(func() { hints, traits = map[string]string{}, Traits{} })
}

var withoutOddFields = map[string]string{"AppendEntriesArgs.PreLogTrm": "ignored", "AppendEntriesArgs.PrvLogIndex": "ignored"}

// fieldsIn lists the fields for which the problems offer hints.
func fieldsIn(problems []problem) string {
	var names []string
	for _, p := range problems {
		for name := range p.Hints {
			names = append(names, name)
		}
	}
	sort.Strings(names)
	return strings.Join(names, " ")
}

func TestUnrecognisedFieldsPreventOnlySending(t *testing.T) {
	all := readMethods(reflect.TypeOf(student{}))
	fatal, partial := all.problems()
	if len(fatal) > 0 || fieldsIn(partial) != "AppendEntriesArgs.PreLogTrm AppendEntriesArgs.PrvLogIndex" {
		t.Errorf("got %v and %v", fatal, partial)
	}
	if request := all["AppendEntries"].request(reflect.ValueOf(AppendEntriesArgs{LeaderTerm: 4})); request["term"] != int64(4) {
		t.Errorf("got %v", request)
	}
	s := serverFor(student{})
	if response := s.respond([]byte(`{"type":"AppendEntries","id":1,"from":"n2","term":4}`)); response["unmapped"] == nil {
		t.Errorf("got %v", response)
	}
	if response := s.respond([]byte(`{"type":"RequestVote","id":2,"from":"n2","term":4}`)); response["voteGranted"] != false {
		t.Errorf("got %v", response)
	}
}

func TestAFieldThatIsOnlyPrintedNeedsNoValue(t *testing.T) {
	onlyPrinted["PreLogTrm"] = true
	defer delete(onlyPrinted, "PreLogTrm")
	if _, partial := readMethods(reflect.TypeOf(student{})).problems(); fieldsIn(partial) != "AppendEntriesArgs.PrvLogIndex" {
		t.Errorf("got %v", partial)
	}
}

func serverFor(raft interface{}) *Server {
	s := NewServer("n1", []string{"n1", "n2", "n3"})
	s.Term, s.OnLeader = func() int { return 0 }, func(string, int) {}
	s.Use(reflect.ValueOf(raft))
	return s
}

func TestAmbiguousFieldsAreReported(t *testing.T) {
	type VoteArgs struct{ MyTerm, YourTerm, LastLogIndex, LastLogTerm int }
	gaps := readShape(reflect.TypeOf(VoteArgs{}), "RequestVote").gaps
	if fieldsIn(gaps) != "VoteArgs.MyTerm VoteArgs.YourTerm" || gaps[0].Hints["VoteArgs.MyTerm"][0] != "term" {
		t.Errorf("got %v", gaps)
	}
	withState(t, map[string]string{"VoteArgs.MyTerm": "term", "VoteArgs.YourTerm": "ignored"}, Traits{})
	if shape := readShape(reflect.TypeOf(VoteArgs{}), "RequestVote"); len(shape.gaps) > 0 || shape.fields["term"].name != "VoteArgs.MyTerm" {
		t.Errorf("got %v", shape)
	}
}

func TestAnUnusedHintIsReported(t *testing.T) {
	for name, meaning := range map[string]string{"AppendEntriesArgs.Missing": "term", "AppendEntriesArgs.PreLogTrm": "hasEntries"} {
		withState(t, map[string]string{name: meaning}, Traits{})
		if fatal, _ := readMethods(reflect.TypeOf(student{})).problems(); !strings.Contains(describe(fatal), name) {
			t.Errorf("got %v", fatal)
		}
	}
}

func TestRejectedIsNotMappedToSuccess(t *testing.T) {
	type Reply struct {
		Term     int
		Rejected bool
	}
	if gaps := readShape(reflect.TypeOf(Reply{}), "AppendEntries response").gaps; len(gaps) != 1 {
		t.Errorf("got %v", gaps)
	}
}

func TestTheIndexOfASnapshotNeedNotBeCalledIndex(t *testing.T) {
	type Args struct {
		Term, LastIncluded, LastIncludedTerm int
		Data                                 []byte
	}
	if shape := readShape(reflect.TypeOf(Args{}), "InstallSnapshot"); shape.fields["lastIncludedIndex"].name != "Args.LastIncluded" {
		t.Errorf("got %v", shape)
	}
}

func TestAConflictTermIsNotTheTermOfAReply(t *testing.T) {
	type Reply struct {
		ConflictTermId, TermId int
		OK                     bool
	}
	if shape := readShape(reflect.TypeOf(Reply{}), "AppendEntries response"); len(shape.gaps) > 0 || shape.fields["term"].name != "Reply.TermId" {
		t.Errorf("got %v", shape)
	}
}

type Header struct{ Term, LeaderId int }

type SnapshotArgs struct {
	Header
	LeaderCommit int
	Snapshot     *struct {
		Index, Term int
		Data        []byte
	}
}

type nesting struct{ student }

func (nesting) InstallSnapshot(*SnapshotArgs, *struct{ Term int }) {}

func TestNestedFieldsAreMapped(t *testing.T) {
	m := readMethods(reflect.TypeOf(nesting{}))["InstallSnapshot"]
	if problems := m.whyNotSent(); len(problems) > 0 {
		t.Fatal(problems)
	}
	args := m.read(fieldsOfLine([]byte(`{"term":7,"lastIncludedIndex":20,"lastIncludedTerm":3,"data":"ab"}`)), 2, 0)
	if got := jsonOf(args); got != `{"Term":7,"LeaderId":2,"LeaderCommit":20,"Snapshot":{"Index":20,"Term":3,"Data":"YWI="}}` {
		t.Errorf("got %s", got)
	}
	if request := m.request(args); request["lastIncludedTerm"] != int64(3) || request["term"] != int64(7) || request["data"] != "ab" {
		t.Errorf("got %v", request)
	}
}

func TestExtraFieldsAreExplainedBySamples(t *testing.T) {
	type Args struct {
		Laeder, Dest, Size, Sequence, FirstTerm int
		IsEmpty, IsRetry, PreVote, IsPing       bool
	}
	samples := []sample{
		{reflect.ValueOf(Args{5, 0, 0, 1, 1, true, false, false, true}), situation{from: 5, to: 0, count: 0}},
		{reflect.ValueOf(Args{5, 1, 1, 2, 1, false, false, false, false}), situation{from: 5, to: 1, count: 1}},
		{reflect.ValueOf(Args{5, 2, 3, 3, 1, false, true, false, false}), situation{from: 5, to: 2, count: 3}},
		{reflect.ValueOf(Args{5, 3, 0, 4, 1, true, false, false, false}), situation{from: 5, to: 3, count: 0}},
	}
	expected := []extra{{Meaning: "from"}, {Meaning: "to"}, {Meaning: "entryCount"}, {}, {}, {"flag", [3]string{"false", "true"}}, {}, {}, {"flag", [3]string{"false", "false", "true"}}}
	for i, f := range fieldsOf(reflect.TypeOf(Args{})) {
		if got := explain(f, "AppendEntries", samples); got != expected[i] {
			t.Errorf("%s: got %v, expected %v", f.name, got, expected[i])
		}
	}
}

func TestAFlagIsNotLearnedFromHeartbeatsAlone(t *testing.T) {
	args := reflect.ValueOf(struct{ IsHeartbeat bool }{true})
	if got := explain(fieldsOf(args.Type())[0], "AppendEntries", []sample{{args, situation{}}}); got.Meaning != "" {
		t.Errorf("got %v", got)
	}
}

type FlaggedArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
	IsSnapshot                                    bool
}

type flagging struct{ student }

func (flagging) AppendEntries(*FlaggedArgs, *AppendEntriesReply) {}

func TestAFlagWithAnUnseenValueIsNotRead(t *testing.T) {
	withState(t, nil, Traits{Extras: map[string]extra{"AppendEntries FlaggedArgs.IsSnapshot": {"flag", [3]string{"false", "false"}}}})
	m := readMethods(reflect.TypeOf(flagging{}))["AppendEntries"]
	for _, isSet := range []bool{false, true} {
		if request := m.request(reflect.ValueOf(FlaggedArgs{IsSnapshot: isSet})); (request["unmapped"] != nil) != isSet {
			t.Errorf("got %v", request)
		}
	}
}

func TestAnOpaqueRequestNamesTheLeader(t *testing.T) {
	withState(t, nil, Traits{OtherRPCs: []string{"PreVote"}})
	s, leader := serverFor(student{}), ""
	s.OnLeader = func(name string, term int) { leader = fmt.Sprint(name, " ", term) }
	s.respond(textOfLine(line{"type": "Raft.AppendEntries", "method": "AppendEntries", "id": 1, "from": "n2", "gobFrom": "n2", "ledTerm": 3, "gob": packed(AppendEntriesArgs{})}))
	if s.unmapped == "" || leader != "n2 3" {
		t.Errorf("got %q", leader)
	}
}

// Converting a request to the lab's format and back must give the original request.
func TestRequestRoundTrip(t *testing.T) {
	withState(t, withoutOddFields, Traits{Append: position{-1, -1}})
	method := readMethods(reflect.TypeOf(student{}))["AppendEntries"]
	for _, sent := range []AppendEntriesArgs{
		{LeaderTerm: 5, LeaderId: 2, PrevLogIdx: -1, PrevLogTerm: -1, LeaderCommit: -1},
		{LeaderTerm: 5, LeaderId: 2, PrevLogIdx: 6, PrevLogTerm: 4, LeaderCommit: 3, Entries: []*Entry{{`{"do":"get"}`, 5}, {nil, 5}}},
	} {
		message := fieldsOfLine(textOfLine(method.request(reflect.ValueOf(sent))))
		if index := numberIn(message["prevLogIndex"]); index != int64(sent.PrevLogIdx)+1 {
			t.Errorf("the lab receives prevLogIndex %d", index)
		}
		received := method.read(message, 2, 0).Interface()
		if !reflect.DeepEqual(received, sent) {
			t.Errorf("got %+v, expected %+v", received, sent)
		}
	}
}

func TestTheSentinelEntryIsNotSent(t *testing.T) {
	methods := readMethods(reflect.TypeOf(student{}))
	sent := AppendEntriesArgs{LeaderTerm: 5, PrevLogIdx: -1, Entries: []*Entry{{nil, 0}, {"one", 4}}}
	request := methods["AppendEntries"].request(reflect.ValueOf(sent))
	if entries := request["entries"].([]line); request["prevLogIndex"] != int64(0) || len(entries) != 1 || entries[0]["term"] != int64(4) {
		t.Errorf("got %v", request)
	}
}

func TestSnapshotChunksAreAssembled(t *testing.T) {
	chunk := func(offset int, data string, done bool) map[string]json.RawMessage {
		var request map[string]json.RawMessage
		json.Unmarshal(textOfLine(line{"from": "n2", "term": 3, "lastIncludedIndex": 9, "offset": offset, "data": data, "done": done}), &request)
		return request
	}
	var chunks chunks
	if whole, next := chunks.add(chunk(0, textOf([]byte{1, 200}), false)); whole != nil || next != 2 {
		t.Errorf("got %v, %d", whole, next)
	}
	if whole, next := chunks.add(chunk(7, "late", true)); whole != nil || next != 2 {
		t.Errorf("got %v, %d", whole, next)
	}
	whole, _ := chunks.add(chunk(2, textOf([]byte{255}), true))
	if got := bytesOf(textIn(whole["data"])); !reflect.DeepEqual(got, []byte{1, 200, 255}) {
		t.Errorf("got %v", got)
	}
}

func TestASnapshotFromAPeerOrTheLabIsAnnounced(t *testing.T) {
	s, announced := serverFor(nesting{}), 0
	s.OnSnapshot = func(data []byte) { announced += strings.Count(string(data), "state") }
	args := s.methods["InstallSnapshot"].read(fieldsOfLine([]byte(`{"data":"state"}`)), 1, 0)
	s.respond(textOfLine(line{"from": "n2", "gobFrom": "n2", "method": "InstallSnapshot", "gob": packed(args.Interface())}))
	s.respond(textOfLine(line{"type": "InstallSnapshot", "from": "n2", "data": "state", "done": true}))
	if announced != 2 {
		t.Errorf("got %d", announced)
	}
}

type erring struct{ student }

func (erring) AppendEntries(*AppendEntriesArgs, *AppendEntriesReply) error { return nil }

func TestAHandlerMayReturnAnError(t *testing.T) {
	if fatal, _ := readMethods(reflect.TypeOf(erring{})).problems(); len(fatal) > 0 {
		t.Errorf("got %v", fatal)
	}
}

func TestAnIndexMayBeCalledAnID(t *testing.T) {
	args := struct{ Term, CandidateID, LastLogID, LastLogTerm int }{}
	if got := readShape(reflect.TypeOf(args), "RequestVote").fields["lastLogIndex"].words; got != "lastlogid" {
		t.Errorf("got %q", got)
	}
}
