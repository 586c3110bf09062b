package labrpc

import "reflect"

// preVoteTerms says which terms a student's pre-votes carry, relative to the sender's current term. In
// docs/reference/rpc.md a pre-vote has the current term, but many students send the next one. The lab reads and responds to
// a node's pre-votes, and sends none itself.
type preVoteTerms struct{ Request, Grant int64 }

// preVote is the pattern for the name of a method or a flag that marks a pre-vote.
const preVote = `prevote|^(is)?pre$|^pre.*vote`

var unknownPreVotes = problem{Text: "the lab cannot interpret the pre-votes of this Raft"}

func (m *method) isPreVote(args reflect.Value) bool {
	return m.isForPreVotes || m.inArgs.has("preVote") && m.inArgs.fields["preVote"].of(args).Bool()
}

// learnPreVotes sends a new node's first pre-vote to a model, which is still in the same term as that node.
func (l *learner) learnPreVotes(m *method, args reflect.Value) {
	if !m.isMapped() {
		return
	}
	d := l.newModel()
	defer d.stop()
	current := number(d.raft.MethodByName("GetState").Call(nil)[0])
	terms := preVoteTerms{Request: m.inArgs.get(args, "term") - current}
	if terms.Request != 0 && terms.Request != 1 {
		return
	}
	if e := d.send(m, args, terms.Request); e.response.IsValid() && m.inReply.get(e.response, "term") > current {
		terms.Grant = terms.Request
	}
	traits.PreVote = &terms
}

// completePreVote turns the reply to a vote request into the reply to a pre-vote. The reply comes from a peer
// that has reached at least the sender's term, because some candidates ignore replies from earlier terms.
func (m *method) completePreVote(args, reply reflect.Value, r response) {
	term := m.inArgs.get(args, "term") - traits.PreVote.Request + oneIf(r.VoteGranted)*traits.PreVote.Grant
	if term > r.Term {
		setNumber(m.inReply.fields["term"].in(reply), term)
	}
	for _, f := range m.inReply.others {
		if isBool(f.kind) && f.matches(preVote) {
			f.in(reply).SetBool(true)
		}
	}
}
