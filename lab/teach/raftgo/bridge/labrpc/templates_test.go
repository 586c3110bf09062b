package labrpc

import (
	"bufio"
	"net"
	"reflect"
	"testing"
)

type BallotArgs struct{ Term, CandidateId, LastLogIndex, LastLogTerm int }

type BallotReply struct {
	Term, VotedFor int
	Verdict        string
}

type ChattyArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit, Serial int
	Entries                                                         []Entry
}

type ChattyReply struct {
	Term, Leader, Retry, InReplyTo, Half int
	Success                              bool
}

type ImageArgs struct {
	Term, LeaderId, LastIncludedIndex, LastIncludedTerm int
	Data                                                []byte
}

type ImageReply struct{ Term, Leader int }

// A chatty follower tells its peers whom it follows and whom it voted for. It does not check its log for a
// request without entries. If set, quirk can change each reply to an append.
type chatty struct {
	term, leader, votedFor, last int
	quirk                        func(*ChattyArgs, *ChattyReply)
}

func (f *chatty) GetState() (int, bool) { return f.term, false }

func (f *chatty) enter(term, leader int) bool {
	if term > f.term {
		f.term, f.leader, f.votedFor = term, leader, -1
	}
	return term == f.term
}

func (f *chatty) RequestVote(args *BallotArgs, reply *BallotReply) {
	reply.Verdict = "no"
	if f.enter(args.Term, -1) && (f.votedFor == -1 || f.votedFor == args.CandidateId) {
		f.votedFor, reply.Verdict = args.CandidateId, "yes"
	}
	reply.Term, reply.VotedFor = f.term, f.votedFor
}

func (f *chatty) AppendEntries(args *ChattyArgs, reply *ChattyReply) {
	isCurrent := f.enter(args.Term, args.LeaderId)
	*reply = ChattyReply{Term: f.term, Leader: f.leader, InReplyTo: args.Serial}
	if isCurrent && len(args.Entries) > 0 && args.PrevLogIndex > f.last {
		reply.Retry = args.PrevLogIndex
	} else if isCurrent {
		reply.Success = true
		if len(args.Entries) > 0 {
			f.last = args.PrevLogIndex + len(args.Entries)
		}
	}
	if f.quirk != nil {
		f.quirk(args, reply)
	}
}

func (f *chatty) InstallSnapshot(args *ImageArgs, reply *ImageReply) {
	f.enter(args.Term, args.LeaderId)
	*reply = ImageReply{f.term, f.leader}
}

// chattyServer returns the server of peer 0.
func chattyServer(t *testing.T, quirk func(*ChattyArgs, *ChattyReply)) *Server {
	withState(t, map[string]string{}, Traits{Outcomes: map[string]outcomeField{}})
	s := serverFor(&chatty{})
	s.Model = func(int, int, FakeHandler) reflect.Value { return reflect.ValueOf(&chatty{quirk: quirk}) }
	(&learner{Server: s}).learnOutcome(s.methods["RequestVote"])
	s.unmapped = ""
	return s
}

// callFakePeer calls peer 2, which responds as the lab does. It returns whether the call succeeded, and
// whether the lab was told that a message is unmapped.
func callFakePeer(s *Server, name string, args, reply interface{}, response line) (isOK, isUnmapped bool) {
	near, far := net.Pipe()
	end := &ClientEnd{peer: "n3", number: 2, local: s, link: &link{connection: near, waiting: map[uint64]chan []byte{}}}
	s.LedTerm = func() int { return 0 }
	done := make(chan bool)
	go func() {
		defer close(done)
		for lines := bufio.NewScanner(far); lines.Scan(); {
			if fieldsOfLine(lines.Bytes())["unmapped"] != nil {
				isUnmapped = true
			}
			select {
			case end.link.waiting[1] <- textOfLine(response):
			default:
			}
		}
	}()
	isOK = end.Call("Raft."+name, args, reply)
	near.Close()
	<-done
	return isOK, isUnmapped
}

var oneEntry = []Entry{{"a", 3}}

func TestAReplyFromALaterTermDoesNotNameTheNodeAsLeader(t *testing.T) {
	s := chattyServer(t, nil)
	for _, entries := range [][]Entry{nil, oneEntry} {
		var reply ChattyReply
		if isOK, _ := callFakePeer(s, "AppendEntries", &ChattyArgs{Term: 3, Entries: entries}, &reply, line{"term": 9}); !isOK || reply.Leader != -1 {
			t.Errorf("got %+v", reply)
		}
	}
	var reply ImageReply
	if callFakePeer(s, "InstallSnapshot", &ImageArgs{Term: 3}, &reply, line{"term": 9}); reply != (ImageReply{9, -1}) {
		t.Errorf("got %+v", reply)
	}
}

func TestARefusedVoteWentToAnotherPeer(t *testing.T) {
	s := chattyServer(t, nil)
	for _, term := range []int{3, 9} {
		var reply BallotReply
		if callFakePeer(s, "RequestVote", &BallotArgs{Term: 3}, &reply, line{"term": term}); reply != (BallotReply{term, 2, "no"}) {
			t.Errorf("got %+v", reply)
		}
	}
}

func TestARejectionHasTheFollowersOwnHint(t *testing.T) {
	s := chattyServer(t, nil)
	for _, previous := range []int{1, modelID, modelSender} {
		var reply ChattyReply
		callFakePeer(s, "AppendEntries", &ChattyArgs{Term: 3, PrevLogIndex: previous, Entries: oneEntry}, &reply, line{"term": 3})
		if reply != (ChattyReply{Term: 3, Retry: previous}) {
			t.Errorf("after %d: got %+v", previous, reply)
		}
	}
}

func TestARejectionHasHintsThatOnlyAnAppendWithEntriesGets(t *testing.T) {
	s := chattyServer(t, func(args *ChattyArgs, reply *ChattyReply) { reply.Success = reply.Success && args.PrevLogIndex == 0 })
	// A stand-in accepts the first append, and must not keep its entries.
	for _, previous := range []int{0, 2} {
		var reply ChattyReply
		callFakePeer(s, "AppendEntries", &ChattyArgs{Term: 3, PrevLogIndex: previous, Entries: []Entry{{"a", 3}, {"b", 3}}}, &reply, line{"term": 3})
		if reply.Retry == 0 || reply.Success {
			t.Errorf("after %d: got %+v", previous, reply)
		}
	}
}

func TestAReplyDescribesTheLogOfTheFakeFollower(t *testing.T) {
	s := chattyServer(t, nil)
	s.Model = func(int, int, FakeHandler) reflect.Value {
		f := &chatty{}
		f.quirk = func(_ *ChattyArgs, reply *ChattyReply) { reply.Retry = f.last + 1 }
		return reflect.ValueOf(f)
	}
	for last, log := range map[int][]position{0: {{0, 0}}, 8: {{8, 2}}, 12: {{8, 2}, {10, 2}, {12, 3}}} {
		var reply ChattyReply
		callFakePeer(s, "AppendEntries", &ChattyArgs{Term: 3, PrevLogIndex: 20, Entries: oneEntry}, &reply, line{"term": 3, "log": log})
		if reply != (ChattyReply{Term: 3, Retry: last + 1}) {
			t.Errorf("%v: got %+v", log, reply)
		}
		callFakePeer(s, "AppendEntries", &ChattyArgs{Term: 3}, &reply, line{"term": 3, "success": true, "log": log})
		if reply != (ChattyReply{Term: 3, Retry: last + 1, Success: true}) {
			t.Errorf("%v, to a heartbeat without a position: got %+v", log, reply)
		}
	}
}

func TestARequestIDIsRepeatedUnderAnyName(t *testing.T) {
	var reply ChattyReply
	callFakePeer(chattyServer(t, nil), "AppendEntries", &ChattyArgs{Term: 3, Serial: 17, Entries: oneEntry}, &reply, line{"term": 3, "success": true})
	if reply != (ChattyReply{Term: 3, InReplyTo: 17, Success: true}) {
		t.Errorf("got %+v", reply)
	}
}

func TestAReplyThatCannotBeFilledInIsUnmapped(t *testing.T) {
	for name, quirk := range map[string]func(*ChattyArgs, *ChattyReply){
		"panics":   func(*ChattyArgs, *ChattyReply) { panic("bug") },
		"rejects":  func(_ *ChattyArgs, reply *ChattyReply) { reply.Success = false },
		"computes": func(args *ChattyArgs, reply *ChattyReply) { reply.Half = args.Term / 2 },
	} {
		args, accepted := &ChattyArgs{Term: 3, Entries: oneEntry}, line{"term": 3, "success": true}
		if isOK, isUnmapped := callFakePeer(chattyServer(t, quirk), "AppendEntries", args, &ChattyReply{}, accepted); isOK || !isUnmapped {
			t.Errorf("a follower that %s: got %v, %v", name, isOK, isUnmapped)
		}
		s := chattyServer(t, quirk)
		for _, f := range s.methods["AppendEntries"].inReply.others {
			hints[f.name] = "ignored"
		}
		if isOK, isUnmapped := callFakePeer(s, "AppendEntries", args, &ChattyReply{}, accepted); !isOK || isUnmapped {
			t.Errorf("with hints, a follower that %s: got %v, %v", name, isOK, isUnmapped)
		}
	}
}

func TestAFollowerNeedNotReportSuccessForHeartbeats(t *testing.T) {
	s := chattyServer(t, func(args *ChattyArgs, reply *ChattyReply) { reply.Success = reply.Success && len(args.Entries) > 0 })
	if isOK, _ := callFakePeer(s, "AppendEntries", &ChattyArgs{Term: 3}, &ChattyReply{}, line{"term": 3, "success": true}); !isOK {
		t.Error("the call failed")
	}
}

func TestARequestFromAnUnknownPeerIsUnmapped(t *testing.T) {
	if got := serverFor(student{}).respond([]byte(`{"type":"RequestVote","id":1,"from":"n9","term":4}`)); got["unmapped"] == nil {
		t.Errorf("got %v", got)
	}
}

func TestTheFirstElectionDoesNotExplainFieldsAboutTheLog(t *testing.T) {
	args := reflect.ValueOf(struct {
		LogLength, CommitIndex int
		Terms                  []int
	}{})
	for i, expected := range []string{"", "leaderCommit", ""} {
		f := fieldsOf(args.Type())[i]
		if got := explain(f, "RequestVote", []sample{{args, situation{from: modelID, to: 1}}}); got.Meaning != expected {
			t.Errorf("%s: got %v", f.name, got)
		}
	}
}

func TestACountOfCommandsIsNotTakenForAnIndex(t *testing.T) {
	type entry struct{ Index int }
	for name, test := range map[string]struct {
		origin, firstIndex int64
		commands, values   []int
		expected           string
	}{
		"an index":                     {0, 1, []int{0, 1}, []int{1, 2}, "index"},
		"an index after a dummy entry": {0, 0, []int{0, 1}, []int{0, 1}, "index"},
		"an unset field":               {0, 1, []int{1, 1}, []int{0, 0}, "index"},
		"a count":                      {0, 1, []int{0, 1}, []int{0, 1}, ""},
		"a count, or an index from 0":  {-1, 0, []int{0, 1}, []int{0, 1}, ""},
		"another numbering":            {-1, 0, []int{1, 1}, []int{1, 2}, ""},
	} {
		withState(t, nil, Traits{Append: position{Index: test.origin}})
		var samples []sample
		for i, value := range test.values {
			samples = append(samples, sample{reflect.ValueOf(entry{value}), situation{count: test.commands[i], index: test.firstIndex + int64(i)}})
		}
		if got := explain(fieldsOf(reflect.TypeOf(entry{}))[0], "entry", samples); got.Meaning != test.expected {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestAnAmbiguousPeerInASnapshotIsNotGuessed(t *testing.T) {
	for i, f := range fieldsOf(reflect.TypeOf(struct{ LeaderId, PeerId int }{})) {
		if got := (&method{}).extra(f, "InstallSnapshot"); got.Meaning != []string{"from", ""}[i] {
			t.Errorf("%s: got %v", f.name, got)
		}
	}
}

func TestASuccessHasOnlyATermThatTheNodeHasReached(t *testing.T) {
	m := chattyServer(t, nil).methods["AppendEntries"]
	for _, test := range []struct{ stated, own, expected int64 }{
		{20, 20, 20}, {20, 30, 20}, {10, 20, 20}, {0, 30, 20}, {10, 10, 10}, {0, 10, 10}, {30, 30, 30},
	} {
		reply := reflect.ValueOf(ChattyReply{Term: int(test.stated), Success: true})
		if got := m.encodeResponse(reply, envelope{Term: 20}, test.own); got["term"] != test.expected {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}

func TestATermInNeitherTheRequestNorTheReplyIsInferred(t *testing.T) {
	m := chattyServer(t, nil).methods["AppendEntries"]
	for _, test := range []struct {
		stated, own int64
		isInferred  bool
	}{{20, 30, true}, {25, 30, true}, {0, 30, true}, {30, 30, false}, {10, 20, false}} {
		got := m.encodeResponse(reflect.ValueOf(ChattyReply{Term: int(test.stated)}), envelope{Term: 20}, test.own)
		if got["term"] != test.own || (got["isTermInferred"] == true) != test.isInferred {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}
