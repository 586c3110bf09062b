package labrpc

import (
	"reflect"
	"testing"
)

func TestAStringOfAnyNameCanBeTheOutcome(t *testing.T) {
	m := chattyServer(t, nil).methods["RequestVote"]
	for verdict, expected := range map[string]interface{}{"yes": true, "no": false, "maybe": nil} {
		if got := m.encodeResponse(reflect.ValueOf(BallotReply{Verdict: verdict}), envelope{}, 0); got["voteGranted"] != expected {
			t.Errorf("%s: got %v", verdict, got)
		}
	}
}

type PoliteReply struct {
	Term           int
	OK, IsInFavour bool
}

// A polite voter sets OK in every reply, to show that the request arrived.
type polite struct{ chatty }

func (f *polite) RequestVote(args *BallotArgs, reply *PoliteReply) {
	var own BallotReply
	f.chatty.RequestVote(args, &own)
	*reply = PoliteReply{own.Term, true, own.Verdict == "yes"}
}

func TestABooleanThatIsAlsoSetInRefusalsIsNotTheOutcome(t *testing.T) {
	withState(t, nil, Traits{Outcomes: map[string]outcomeField{}})
	s := serverFor(&polite{})
	s.Model = func(int, int, FakeHandler) reflect.Value { return reflect.ValueOf(&polite{}) }
	m := s.methods["RequestVote"]
	(&learner{Server: s}).learnOutcome(m)
	for _, isGranted := range []bool{true, false} {
		var reply PoliteReply
		callFakePeer(s, "RequestVote", &BallotArgs{Term: 3}, &reply, line{"term": 3, "voteGranted": isGranted})
		own := PoliteReply{3, true, isGranted}
		if got := m.encodeResponse(reflect.ValueOf(own), envelope{Term: 3}, 3); reply != own || got["voteGranted"] != isGranted {
			t.Errorf("got %+v and %v", reply, got)
		}
	}
}

type OddBallotArgs struct{ Term, Runner, LastLogIndex, LastLogTerm int }

type oddlyNamed struct{ chatty }

func (f *oddlyNamed) RequestVote(args *OddBallotArgs, reply *BallotReply) {
	f.chatty.RequestVote(&BallotArgs{Term: args.Term, CandidateId: args.Runner}, reply)
}

func TestTheOutcomeIsLearnedWhateverTheCandidatesFieldIsNamed(t *testing.T) {
	withState(t, nil, Traits{Handlers: map[string]string{}, Extras: map[string]extra{}, Outcomes: map[string]outcomeField{}})
	l := &learner{Server: serverFor(&oddlyNamed{})}
	l.Model = func(int, int, FakeHandler) reflect.Value { return reflect.ValueOf(&oddlyNamed{}) }
	// This voter grants a repeated request, so two candidates must not look the same to it.
	l.grant(l.methods["RequestVote"], reflect.ValueOf(OddBallotArgs{Term: 1, Runner: modelID}), 1)
	if got := traits.Outcomes["RequestVote"]; got.Field != "BallotReply.Verdict" {
		t.Errorf("got %+v", got)
	}
}

type NumberedReply struct{ Term, Vote, Ballot, Chosen int }

type numbered struct{ chatty }

func (f *numbered) RequestVote(args *BallotArgs, reply *NumberedReply) {
	var own BallotReply
	f.chatty.RequestVote(args, &own)
	*reply = NumberedReply{own.Term, 0, 2, -1}
	if own.Verdict == "yes" {
		*reply = NumberedReply{own.Term, 1, 0, args.CandidateId}
	}
}

func TestAnIntegerCanBeTheOutcome(t *testing.T) {
	for hinted, expected := range map[string]string{"": "NumberedReply.Vote", "Ballot": "NumberedReply.Ballot", "Chosen": ""} {
		withState(t, map[string]string{}, Traits{Outcomes: map[string]outcomeField{}})
		if hinted != "" {
			hints["NumberedReply."+hinted] = "voteGranted"
		}
		s := serverFor(&numbered{})
		s.Model = func(int, int, FakeHandler) reflect.Value { return reflect.ValueOf(&numbered{}) }
		m := s.methods["RequestVote"]
		if offered := m.whyNotRead()[0].Hints["NumberedReply.Ballot"]; hinted == "" && !contains(offered, "voteGranted") {
			t.Errorf("offered %v", offered)
		}
		(&learner{Server: s}).learnOutcome(m)
		if got := traits.Outcomes["RequestVote"].Field; got != expected || len(s.methods.unusedHints()) > 0 {
			t.Errorf("%q: got %q and %v", hinted, got, s.methods.unusedHints())
		}
		if isGranted, _ := m.outcomeOf(reflect.ValueOf(NumberedReply{3, 1, 0, 1})); isGranted != (expected != "") {
			t.Errorf("%q: granted is %v", hinted, isGranted)
		}
	}
}
