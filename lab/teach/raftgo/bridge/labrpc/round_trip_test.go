package labrpc

import (
	"reflect"
	"testing"
)

type TicketArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit, Ticket int
	Entries                                               []Entry
}

type TicketReply struct {
	Term, Reached int
	Success       bool
}

// A ticketed follower needs a field that Figure 2 does not have.
type ticketed struct{ student }

func (ticketed) GetState() (int, bool) { return 0, false }

func (ticketed) AppendEntries(args *TicketArgs, reply *TicketReply) { reply.Success = args.Ticket != 0 }

func learnerFor(t *testing.T, raft interface{}, given map[string]string) (*learner, *method) {
	withState(t, given, Traits{Outcomes: map[string]outcomeField{}})
	l := &learner{Server: serverFor(raft)}
	l.Model = func(int, int, FakeHandler) reflect.Value { return reflect.ValueOf(raft) }
	return l, l.methods["AppendEntries"]
}

func TestAMeaningThatAModelContradictsPreventsTheTestCases(t *testing.T) {
	for meaning, expected := range map[string]int{"from": 0, "ignored": 1} {
		l, m := learnerFor(t, ticketed{}, map[string]string{"TicketArgs.Ticket": meaning})
		l.requests = []request{{m, reflect.ValueOf(TicketArgs{Term: 1, Ticket: modelID}), 1}}
		l.checkTranslation()
		if fatal, _ := l.methods.problems(); len(fatal) != expected {
			t.Errorf("%s: got %v", meaning, fatal)
		}
	}
}

// An agreeable follower reports success for every log. If it is honest, it rejects with the index -1.
type agreeable struct {
	ticketed
	isHonest bool
}

func (f agreeable) AppendEntries(args *TicketArgs, reply *TicketReply) {
	reply.Success, reply.Reached = true, args.PrevLogIndex+len(args.Entries)
	if f.isHonest && reply.Reached > modelLast {
		reply.Reached = -1
	}
}

func TestSuccessForAMismatchedLogIsNoWitnessIfAnotherFieldRejects(t *testing.T) {
	for _, isHonest := range []bool{true, false} {
		l, m := learnerFor(t, agreeable{isHonest: isHonest}, map[string]string{"TicketArgs.Ticket": "ignored"})
		l.learnOutcome(m)
		if fatal, _ := l.methods.problems(); len(fatal) > 0 != isHonest {
			t.Errorf("honest %t: got %v", isHonest, fatal)
		}
	}
}
