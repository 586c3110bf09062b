package labrpc

import (
	"encoding/json"
	"reflect"
	"sync"
)

// templates supply the reply fields that the lab's fake followers omit. A fake follower sends only the fields
// of Figure 2, but a student's leader may expect more, such as ConflictIndex or an error name. Those values
// are taken from the replies of models.
type templates struct {
	sync.Mutex
	byKind map[string]exchange // by the kind of request and the outcome, as in "heartbeat accepted"
	// A follower with an empty log, used to generate rejections. These rejections make the leader resend from
	// the first entry, which is safe whatever the real follower's log contains.
	empty model
}

// A response is a peer's response in the format of docs/rpc.md.
type response struct {
	Gob                  []byte
	Term                 int64
	VoteGranted, Success bool
}

// decodeResponse fills in the student's reply from a peer's response, and reports whether it could.
func (s *Server) decodeResponse(m *method, text []byte, args reflect.Value, to int, reply interface{}) bool {
	var r response
	if json.Unmarshal(text, &r) != nil {
		return false
	}
	if r.Gob != nil {
		return unpack(r.Gob, reply)
	}
	// Copy the reply through gob as the course's network does, so that zero values do not overwrite the
	// caller's fields. Some student solutions rely on that.
	return len(m.whyNotRead()) == 0 && unpack(packed(s.replyFor(m, args, to, r).Interface()), reply)
}

// replyFor builds the reply that the student's own follower would give.
func (s *Server) replyFor(m *method, args reflect.Value, to int, r response) reflect.Value {
	actual := exchange{m, args, reflect.New(m.reply).Elem(), s.numberOf(s.Me), to, r.Term}
	isAccepted := r.Success || r.VoteGranted
	if len(m.inReply.others) > 0 || m.inReply.has("matchIndex") || m.inReply.has("nextIndex") {
		outcome := "rejected"
		if r.Term > m.inArgs.get(args, "term") {
			outcome = "stale"
		} else if isAccepted || m.call == "InstallSnapshot" {
			outcome = "accepted"
		}
		// A template is not used if the model, because of a bug or a lease, decided otherwise than the peer.
		template := s.template(m, args, outcome)
		if template.response.IsValid() && template.method == m {
			if agrees, isKnown := m.outcomeOf(template.response); !isKnown || agrees == isAccepted {
				actual.response = template.adaptedTo(actual)
			}
		}
	}
	setNumber(m.inReply.fields["term"].in(actual.response), r.Term)
	if m.inReply.has(m.outcomeName()) {
		m.inReply.fields[m.outcomeName()].in(actual.response).SetBool(isAccepted)
	}
	if m.isPreVote(args) && traits.PreVote != nil {
		m.completePreVote(args, actual.response, r)
	}
	return actual.response
}

func (s *Server) template(m *method, args reflect.Value, outcome string) exchange {
	t := &s.templates
	t.Lock()
	defer t.Unlock()
	if m.call == "InstallSnapshot" {
		d := s.newModel()
		defer d.stop()
		accepted := d.send(m, args, laterTerm)
		if outcome == "stale" {
			return d.send(m, args, earlierTerm)
		}
		return accepted
	}
	if m.call == "AppendEntries" && outcome == "rejected" {
		if !t.empty.raft.IsValid() {
			t.empty = s.newModel()
		}
		// The entries are removed, so that the model's log stays empty even if it accepts the request.
		without, entries := copyOf(args), m.inArgs.fields["entries"]
		entries.in(without).Set(reflect.Zero(entries.kind))
		return t.empty.send(m, without, laterTerm)
	}
	key := kindOf(m.call, m.entriesIn(args).Len()) + " " + outcome
	if _, isKnown := t.byKind[key]; !isKnown {
		d := s.newModel()
		defer d.stop()
		if m.call == "RequestVote" {
			t.byKind["RequestVote accepted"] = d.requestVote(modelSender, laterTerm)
			t.byKind["RequestVote rejected"] = d.requestVote(modelID-2, sameTerm)
			t.byKind["RequestVote stale"] = d.requestVote(modelSender, earlierTerm)
		} else {
			t.byKind["AppendEntries accepted"] = d.fill()
			t.byKind["heartbeat accepted"] = d.append(modelLast, modelSecondTerm, modelLast, laterTerm)
			t.byKind["heartbeat stale"] = d.append(modelLast, modelSecondTerm, modelLast, earlierTerm)
			t.byKind["AppendEntries stale"] = d.append(modelMiddle, modelFirstTerm, modelLast, earlierTerm)
		}
	}
	return t.byKind[key]
}

// adaptedTo returns the model's reply as it would be for another request. Each number that repeats a fact of
// the model's exchange, such as the last index, is replaced by the same fact of the other exchange.
func (e exchange) adaptedTo(actual exchange) reflect.Value {
	reply, before, after := copyOf(e.response), e.facts(), actual.facts()
	// A model that was sent the actual request has already replied with the right indexes.
	if e.call == "InstallSnapshot" || !e.isAboutModelLog() {
		before = before[:factsWithoutLog]
	}
	for _, f := range fieldsOf(e.reply) {
		for i, fact := range before {
			isPeer := i == factFrom || i == factTo
			if isNumber(f.kind) && !f.isFlag() && f.name != traits.Outcomes[e.name].Field && number(f.of(e.response)) == fact && !(isPeer && f.matches(`term|index|len`)) {
				setNumber(f.in(reply), after[i])
				break
			}
		}
		// A field that the bridge cannot fill in for a model, such as a request ID, is repeated by its name.
		for _, own := range e.inArgs.others {
			meaning := e.extra(own, e.call).Meaning
			if (meaning == "" || meaning == "ignored") && own.words == f.words && own.kind == f.kind && f.depth == 0 {
				f.in(reply).Set(own.of(actual.request))
			}
		}
	}
	return reply
}

func (e exchange) isAboutModelLog() bool {
	isAccepted, _ := e.outcomeOf(e.response)
	return e.call == "AppendEntries" && (isAccepted || e.term > e.inArgs.get(e.request, "term"))
}

// Positions in the result of facts.
const (
	factFrom        = 2
	factTo          = 3
	factsWithoutLog = 4
)

// facts lists the numbers that a reply may repeat, in the student's numbering.
func (e exchange) facts() []int64 {
	get := func(jsonName string) int64 { return e.inArgs.get(e.request, jsonName) }
	entries, last, lastTerm, commit := e.entriesIn(e.request), e.lastIndexIn(e.request), get("prevLogTerm"), get("leaderCommit")
	if entries.Len() > 0 {
		lastTerm = e.inEntry.get(entries.Index(entries.Len()-1), "term")
	}
	if commit > last {
		commit = last
	}
	return []int64{
		e.term, get("term"), int64(e.from), int64(e.to),
		last, last + 1, get("prevLogIndex"), get("prevLogIndex") + 1, commit, commit + 1, int64(entries.Len()), lastTerm, get("prevLogTerm"),
	}
}

// outcomeName returns the field of docs/rpc.md that says whether the request was accepted.
func (m *method) outcomeName() string {
	if m.call == "RequestVote" {
		return "voteGranted"
	}
	return "success"
}

// outcomeOf reports whether a reply accepts the request, and whether the bridge can tell.
func (m *method) outcomeOf(reply reflect.Value) (isAccepted, isKnown bool) {
	if m.inReply.has(m.outcomeName()) {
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

// encodeResponse converts a student's reply to the format of docs/rpc.md. That format requires the node's
// current term. Many student solutions reply with an outdated term or with none, so the term is corrected
// here.
func (m *method) encodeResponse(reply reflect.Value, request envelope, own int64) line {
	if problems := m.whyNotRead(); len(problems) > 0 {
		return line{"term": own, "unmapped": describe(problems)}
	}
	isAccepted, isKnown := m.outcomeOf(reply)
	encoded := line{"term": m.inReply.get(reply, "term")}
	if request.PreVote {
		encoded["term"] = own
	} else if isAccepted {
		encoded["term"] = request.Term
	} else if m.inReply.get(reply, "term") < own {
		encoded["term"] = own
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
