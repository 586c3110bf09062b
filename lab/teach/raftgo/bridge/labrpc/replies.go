package labrpc

import (
	"encoding/json"
	"reflect"
)

// A response is a peer's response in the format of docs/reference/rpc.md.
type response struct {
	Gob                  []byte
	Term                 int64
	VoteGranted, Success bool
	// Log describes the log of a fake follower that rejects an append, or accepts a heartbeat without a position:
	// the last entry of its snapshot, followed by the last entry of each term after the snapshot.
	Log []position
}

// decodeResponse fills in the student's reply from a peer's response, and reports whether it could. It also
// returns the problems with any fields for which it has no value.
func (s *Server) decodeResponse(m *method, text []byte, args reflect.Value, to int, reply interface{}) (bool, []problem) {
	r := response{Gob: leadingGob(text)}
	if r.Gob == nil && json.Unmarshal(text, &r) != nil {
		return false, nil
	}
	if r.Gob != nil {
		return unpack(r.Gob, reply), nil
	}
	if len(m.whyNotRead()) > 0 {
		return false, nil
	}
	built, unknown := s.replyFor(m, args, to, r)
	var problems []problem
	for _, f := range unknown {
		problems = append(problems, problem{Text: "the lab cannot tell what a real peer would put in " + f.name})
	}
	// Copy the reply through gob as the course's network does, so that zero values do not overwrite the
	// caller's fields. Some student solutions rely on that.
	return len(problems) == 0 && unpack(packed(built.Interface()), reply), problems
}

// replyFor builds the reply that the student's own follower would give. It also returns the fields that the
// student's code reads, but for which no value is known.
func (s *Server) replyFor(m *method, args reflect.Value, to int, r response) (reflect.Value, []field) {
	actual := exchange{m, args, reflect.New(m.reply).Elem(), s.numberOf(s.Me), to, r.Term}
	outcome := "rejected"
	if r.Term > m.inArgs.get(args, "term") {
		outcome = "stale"
	} else if r.Success || r.VoteGranted || m.call == "InstallSnapshot" {
		outcome = "accepted"
	}
	var unknown []field
	if len(m.inReply.others) > 0 || m.inReply.has("matchIndex") || m.inReply.has("nextIndex") {
		unknown = s.fillFromTemplate(&actual, outcome, r.Log)
	}
	setNumber(m.inReply.fields["term"].in(actual.response), r.Term)
	if m.hasNamedOutcome() {
		m.inReply.fields[m.outcomeName()].in(actual.response).SetBool(r.Success || r.VoteGranted)
	}
	if m.isPreVote(args) && traits.PreVote != nil {
		m.completePreVote(args, actual.response, r)
	}
	return actual.response, unknown
}

// outcomeName returns the field of docs/reference/rpc.md that says whether the request was accepted.
func (m *method) outcomeName() string {
	if m.call == "RequestVote" {
		return "voteGranted"
	}
	return "success"
}

// hasNamedOutcome reports whether the outcome is in a boolean like success, and not in a field that Learn found.
func (m *method) hasNamedOutcome() bool {
	_, isLearned := traits.Outcomes[m.name]
	return !isLearned && m.inReply.has(m.outcomeName())
}

// outcomeOf reports whether a reply accepts the request, and whether the bridge can tell.
func (m *method) outcomeOf(reply reflect.Value) (isAccepted, isKnown bool) {
	if m.hasNamedOutcome() {
		return m.inReply.fields[m.outcomeName()].of(reply).Bool(), true
	}
	learned := traits.Outcomes[m.name]
	for _, f := range m.inReply.others {
		if f.name == learned.Field {
			value := jsonOf(f.of(reply))
			return contains(learned.Accepted, value), contains(learned.Accepted, value) || contains(learned.Rejected, value)
		}
	}
	return false, false
}

// encodeResponse converts a student's reply to the format of docs/reference/rpc.md. That format requires the node's
// current term. Many student solutions reply with an outdated term or with none, so such a term is raised,
// but never above own, the node's term after the request. A term that is in neither the request nor the reply is
// marked as inferred, because the node may have reached it after its handler returned, and not yet persisted it.
func (m *method) encodeResponse(reply reflect.Value, request envelope, own int64) line {
	if problems := m.whyNotRead(); len(problems) > 0 {
		return line{"term": own, "isTermInferred": true, "unmapped": describe(problems)}
	}
	isAccepted, isKnown := m.outcomeOf(reply)
	if isAccepted && !request.PreVote && own > request.Term {
		own = request.Term // the node may have moved on since it accepted the request
	}
	stated := m.inReply.get(reply, "term")
	encoded := line{"term": stated}
	if request.PreVote || stated < own {
		encoded["term"] = own
	}
	if own > stated && own > request.Term {
		encoded["isTermInferred"] = true
	}
	if isKnown {
		encoded[m.outcomeName()] = isAccepted
	} else if m.call != "InstallSnapshot" {
		encoded["unmapped"] = traits.Outcomes[m.name].Field + " has a value whose meaning the lab does not know"
	}
	if index, isStated := m.matchIndexIn(reply, request); isAccepted && isStated {
		encoded["matchIndex"] = index
	}
	return encoded
}
