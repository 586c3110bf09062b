package labrpc

import (
	"encoding/json"
	"reflect"
	"regexp"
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

// fieldsIn extracts the names of struct fields from the problem messages, and joins them with spaces.
func fieldsIn(problems []string) string {
	return strings.Join(regexp.MustCompile(`\w+\.\w+`).FindAllString(strings.Join(problems, "\n"), -1), " ")
}

func TestUnrecognisedFieldsAreReported(t *testing.T) {
	_, problems := readMethods(reflect.TypeOf(student{}))
	if len(problems) != 2 || fieldsIn(problems) != "AppendEntriesArgs.PreLogTrm AppendEntriesArgs.PrvLogIndex" {
		t.Errorf("got %q", problems)
	}
	for _, call := range []string{"RequestVote", "AppendEntries"} {
		if len(figure2[call]) == 0 {
			t.Errorf("figure2 has no entry for %s", call)
		}
	}
}

func TestAmbiguousFieldsAreReported(t *testing.T) {
	type VoteArgs struct{ MyTerm, YourTerm, CandidateId, LastLogIndex, LastLogTerm int }
	if _, problems := readShape(reflect.TypeOf(VoteArgs{}), "RequestVote"); len(problems) != 1 || fieldsIn(problems) != "VoteArgs.MyTerm VoteArgs.YourTerm" {
		t.Errorf("got %q", problems)
	}
	hints["VoteArgs.MyTerm"], hints["VoteArgs.YourTerm"] = "term", "ignored"
	defer func() { hints = map[string]string{} }()
	if shape, problems := readShape(reflect.TypeOf(VoteArgs{}), "RequestVote"); len(problems) > 0 || shape["term"] != 0 {
		t.Errorf("got %v, %q", shape, problems)
	}
}

func TestAnUnusedHintIsReported(t *testing.T) {
	hints["AppendEntriesArgs.Missing"] = "term"
	defer func() { hints = map[string]string{} }()
	_, problems := readMethods(reflect.TypeOf(student{}))
	if !strings.Contains(fieldsIn(problems), "AppendEntriesArgs.Missing") {
		t.Errorf("got %q", problems)
	}
}

func TestRejectedIsNotMappedToSuccess(t *testing.T) {
	type Reply struct {
		Term     int
		Rejected bool
	}
	if _, problems := readShape(reflect.TypeOf(Reply{}), "AppendEntries response"); len(problems) != 1 {
		t.Errorf("got %q", problems)
	}
}

// Converting a request to the lab's format and back must give the original request.
func TestRequestRoundTrip(t *testing.T) {
	defer func() { origin.Append = position{} }()
	origin.Append = position{-1, -1}
	hints["AppendEntriesArgs.PreLogTrm"], hints["AppendEntriesArgs.PrvLogIndex"] = "ignored", "ignored"
	defer func() { hints = map[string]string{} }()
	methods, problems := readMethods(reflect.TypeOf(student{}))
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	method := methods["AppendEntries"]
	for _, sent := range []AppendEntriesArgs{
		{LeaderTerm: 5, LeaderId: 2, PrevLogIdx: -1, PrevLogTerm: -1, LeaderCommit: -1},
		{LeaderTerm: 5, LeaderId: 2, PrevLogIdx: 6, PrevLogTerm: 4, LeaderCommit: 3, Entries: []*Entry{{`{"do":"get"}`, 5}, {nil, 5}}},
	} {
		request := method.request(reflect.ValueOf(sent))
		request["from"] = "n3"
		var message map[string]json.RawMessage
		json.Unmarshal(textOfLine(request), &message)
		if index := numberIn(message["prevLogIndex"]); index != int64(sent.PrevLogIdx)+1 {
			t.Errorf("the lab receives prevLogIndex %d", index)
		}
		var received AppendEntriesArgs
		method.read(message, []string{"n1", "n2", "n3"}, reflect.ValueOf(&received).Elem())
		if !reflect.DeepEqual(received, sent) {
			t.Errorf("got %+v, expected %+v", received, sent)
		}
	}
}

func TestTheSentinelEntryIsNotSent(t *testing.T) {
	hints["AppendEntriesArgs.PreLogTrm"], hints["AppendEntriesArgs.PrvLogIndex"] = "ignored", "ignored"
	defer func() { hints = map[string]string{} }()
	methods, _ := readMethods(reflect.TypeOf(student{}))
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
