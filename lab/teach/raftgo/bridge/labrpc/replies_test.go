package labrpc

import (
	"reflect"
	"testing"
)

type Status int

const (
	refused Status = iota
	stale
	taken
	busy
)

type EchoArgs struct {
	Term, LeaderId, PrevLogIndex, PrevLogTerm, LeaderCommit, Ticket int
	Inner                                                           struct{ Last int }
	Entries                                                         []Entry
}

type EchoReply struct {
	Term                          int
	Status                        Status
	Follower, Count, Next, Ticket int
	Inner                         struct{ Last int }
}

// An echoing follower has a status code in place of success, and repeats parts of the request in its reply.
type echoing struct {
	student
	me, term int
	terms    []int
}

func (f *echoing) GetState() (int, bool) { return f.term, false }

func (f *echoing) AppendEntries(args *EchoArgs, reply *EchoReply) {
	if args.Term < f.term {
		*reply = EchoReply{Term: f.term, Status: stale}
		return
	}
	f.term, reply.Term = args.Term, args.Term
	if args.PrevLogIndex < len(f.terms) && f.terms[args.PrevLogIndex] == args.PrevLogTerm {
		f.terms = f.terms[:args.PrevLogIndex+1]
		for _, entry := range args.Entries {
			f.terms = append(f.terms, entry.Term)
		}
		*reply = EchoReply{f.term, taken, f.me, len(args.Entries), len(f.terms), args.Ticket, struct{ Last int }{len(f.terms) - 1}}
	}
}

func echoingServer(t *testing.T, given map[string]string) (*Server, *method) {
	withState(t, given, Traits{Outcomes: map[string]outcomeField{}})
	s := serverFor(&echoing{})
	s.Model = func(_, me int, _ FakeHandler) reflect.Value {
		return reflect.ValueOf(&echoing{me: me, terms: []int{0}})
	}
	m := s.methods["AppendEntries"]
	(&learner{Server: s}).learnOutcome(m)
	return s, m
}

func TestRepliesAreThoseOfTheStudentsFollower(t *testing.T) {
	s, m := echoingServer(t, nil)
	args := reflect.ValueOf(EchoArgs{Term: 3, PrevLogIndex: 7, PrevLogTerm: 2, Ticket: 99, Entries: []Entry{{"a", 3}, {"b", 3}}})
	for _, test := range []struct {
		response response
		expected EchoReply
	}{
		{response{Term: 3, Success: true}, EchoReply{3, taken, 2, 2, 10, 99, struct{ Last int }{9}}},
		{response{Term: 3}, EchoReply{Term: 3, Status: refused, Ticket: 99}},
		{response{Term: 8}, EchoReply{Term: 8, Status: stale, Ticket: 99}},
	} {
		if got, unknown := s.replyFor(m, args, 2, test.response); got.Interface() != test.expected || len(unknown) > 0 {
			t.Errorf("got %+v, expected %+v", got, test.expected)
		}
	}
}

func TestAStatusCodeIsReadOnlyIfAModelHasUsedIt(t *testing.T) {
	_, m := echoingServer(t, nil)
	for status, expected := range map[Status]interface{}{taken: true, refused: false, stale: false, busy: nil} {
		got := m.encodeResponse(reflect.ValueOf(EchoReply{Status: status}), envelope{}, 0)
		if got["success"] != expected || (got["unmapped"] != nil) != (expected == nil) {
			t.Errorf("status %d: got %v", status, got)
		}
	}
}

func TestAnIndexIsReportedOnlyIfTheLeaderReliesOnIt(t *testing.T) {
	_, m := echoingServer(t, nil)
	trusted := acknowledgement{Field: "EchoReply.Next", Offset: 1, TrustedAfterEntries: true}
	withNoOp := trusted
	withNoOp.HasNoOp = true
	for _, test := range []struct {
		learned     acknowledgement
		count, next int
		expected    interface{}
	}{
		{acknowledgement{}, 2, 10, nil},
		{trusted, 2, 10, int64(9)},
		{trusted, 2, 6, int64(5)},
		{trusted, 2, 0, nil},
		{trusted, 0, 10, nil},
		{withNoOp, 2, 10, nil},
		{withNoOp, 2, 6, int64(5)},
	} {
		traits.Acknowledgement = test.learned
		request := envelope{PrevLogIndex: 4, Entries: make([]struct{}, test.count)}
		if got := m.encodeResponse(reflect.ValueOf(EchoReply{Status: taken, Next: test.next}), request, 0); got["matchIndex"] != test.expected {
			t.Errorf("%+v: got %v", test, got)
		}
	}
}
