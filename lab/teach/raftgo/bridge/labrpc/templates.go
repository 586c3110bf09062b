package labrpc

import (
	"reflect"
	"sync"
)

// templates supply the reply fields that the lab's fake followers omit. A fake follower sends only the fields
// of Figure 2, but a student's leader may expect more, such as ConflictIndex or an error name. Those values
// are taken from the replies of models.
type templates struct {
	sync.Mutex
	byKind    map[string]exchange // by the kind of request and the outcome, as in "heartbeat accepted"
	followers map[int]follower    // by peer
	echoes    map[*method][]echo
}

// A follower is a stand-in with the log of a fake follower. It generates that follower's rejections, and its
// replies to heartbeats without a position. With any other log, the indexes in those replies could mislead the
// leader for ever.
type follower struct {
	model
	log []position
}

func newTemplates() templates {
	return templates{byKind: map[string]exchange{}, followers: map[int]follower{}, echoes: map[*method][]echo{}}
}

// conflictHint is the pattern for the name of a field that matters only if the logs do not match.
const conflictHint = `conflict|^x(term|index|len)$`

// fillFromTemplate sets the extra fields of a reply, and returns the needed ones for which it has no value.
func (s *Server) fillFromTemplate(actual *exchange, outcome string, log []position) (unknown []field) {
	s.templates.Lock()
	defer s.templates.Unlock()
	m := actual.method
	var needed []field
	mayDescribeLog := false
	for _, f := range m.inReply.others {
		mayDescribeLog = mayDescribeLog || !f.matches(conflictHint)
		if m.extra(f, m.call+" response").Meaning != "ignored" && (outcome == "rejected" || !f.matches(conflictHint)) {
			needed = append(needed, f)
		}
	}
	var template exchange
	isOfStandIn := m.call == "InstallSnapshot" || m.call == "AppendEntries" && outcome == "rejected"
	if isOfStandIn {
		template = s.standInExchange(*actual, outcome, log, len(needed) > 0)
	} else if outcome == "accepted" && log != nil && mayDescribeLog {
		template = s.standInExchange(*actual, outcome, log, false)
		isOfStandIn = template.fits(*actual, outcome)
	}
	if !isOfStandIn {
		template = s.modelExchange(*actual, outcome)
	}
	if !template.fits(*actual, outcome) {
		for offset, jsonName := range []string{"matchIndex", "nextIndex"} {
			if m.inReply.has(jsonName) && outcome == "accepted" {
				setNumber(m.inReply.fields[jsonName].in(actual.response), m.lastIndexIn(actual.request)+int64(offset))
			}
		}
		return needed
	}
	before := template.facts()
	if isOfStandIn {
		before = before[:factFrom] // a stand-in has already replied with the actual peer numbers and indexes
	} else if m.call == "RequestVote" {
		before = before[:factsWithoutLog]
	}
	isKnown := template.adaptTo(actual, before)
	for _, e := range s.echoesOf(*actual) {
		e.inReply.in(actual.response).Set(e.inRequest.of(actual.request))
		isKnown[e.inReply.name] = true
	}
	for _, f := range needed {
		if !isOfStandIn && !isKnown[f.name] && f.describesModel(template.response) {
			unknown = append(unknown, f)
		}
	}
	return unknown
}

// fits reports whether a model has replied, and has decided as the peer did. It may not have, because of a
// bug or a lease. Some followers never report success for a heartbeat, so any reply to a matching one fits.
func (e exchange) fits(actual exchange, outcome string) bool {
	if !e.response.IsValid() || e.args != actual.args || e.reply != actual.reply {
		return false
	}
	isAccepted, isKnown := e.outcomeOf(e.response)
	isHeartbeat := kindOf(e.call, e.entriesIn(e.request).Len()) == "heartbeat"
	return !isKnown || isAccepted == (outcome == "accepted") || isHeartbeat && outcome == "accepted"
}

// standInExchange sends the actual request to a stand-in for the peer. An append keeps its entries, because some
// followers give no hints when they reject a heartbeat.
func (s *Server) standInExchange(actual exchange, outcome string, log []position, isNeeded bool) exchange {
	m := actual.method
	if m.call == "InstallSnapshot" {
		d := s.standIn(actual.to)
		defer d.stop()
		if outcome == "stale" {
			d.supportRival()
			return d.send(m, actual.request, earlierTerm)
		}
		return d.send(m, actual.request, laterTerm)
	}
	e := s.followerWith(log, actual.to).send(m, actual.request, laterTerm)
	if e.fits(actual, outcome) {
		return e
	}
	if m.entriesIn(actual.request).Len() > 0 {
		s.dropFollower(actual.to) // it may have accepted the entries, and then no longer has the peer's log
	}
	if !isNeeded {
		return e
	}
	// Some followers check their log only if there are entries, and none rejects an append at the log's start.
	previous := m.inArgs.get(actual.request, "prevLogIndex") - traits.Append.Index
	if previous < 1 {
		previous = 1
	}
	return s.followerWith(log, actual.to).append(previous, m.inArgs.get(actual.request, "prevLogTerm"), previous+1, laterTerm)
}

// followerWith returns the stand-in for a peer, and replaces it first if that peer's log has changed.
func (s *Server) followerWith(log []position, peer int) follower {
	d, exists := s.templates.followers[peer]
	if !exists || !reflect.DeepEqual(d.log, log) {
		s.dropFollower(peer)
		d = follower{s.standIn(peer), log}
		d.load(log)
		s.templates.followers[peer] = d
	}
	return d
}

func (s *Server) dropFollower(peer int) {
	if d, exists := s.templates.followers[peer]; exists {
		d.stop()
		delete(s.templates.followers, peer)
	}
}

// modelExchange returns a model's exchange of the same kind as the actual one.
func (s *Server) modelExchange(actual exchange, outcome string) exchange {
	byKind := s.templates.byKind
	key := kindOf(actual.call, actual.entriesIn(actual.request).Len()) + " " + outcome
	if _, isKnown := byKind[key]; isKnown {
		return byKind[key]
	}
	d := s.newModel()
	defer d.stop()
	switch {
	case outcome != "accepted":
		// The model must not follow or vote for the sender, or its replies would name this node as the leader
		// or candidate of the later term.
		d.supportRival()
		if actual.call == "RequestVote" {
			byKind["RequestVote rejected"] = d.requestVote(modelSender, sameTerm)
			byKind["RequestVote stale"] = d.requestVote(modelSender, earlierTerm)
		} else {
			byKind["heartbeat stale"] = d.append(modelLast, modelSecondTerm, modelLast, earlierTerm)
			byKind["AppendEntries stale"] = d.append(modelMiddle, modelFirstTerm, modelLast, earlierTerm)
		}
	case actual.call == "RequestVote":
		byKind[key] = d.requestVote(modelSender, laterTerm)
	default:
		byKind["AppendEntries accepted"] = d.fill()
		byKind["heartbeat accepted"] = d.append(modelLast, modelSecondTerm, modelLast, laterTerm)
	}
	return byKind[key]
}

// adaptTo copies the model's reply into another exchange. Each number that repeats one of the given facts of
// the model's exchange, such as the last index, is replaced by the same fact of the other exchange. It returns
// the names of the fields that were replaced.
func (e exchange) adaptTo(actual *exchange, before []int64) map[string]bool {
	reply, after, isReplaced := copyOf(e.response), actual.facts(), map[string]bool{}
	after[factRival] = int64(actual.to) // a peer can always have voted for itself
	for _, f := range fieldsOf(e.reply) {
		for i, fact := range before {
			isPeer := i >= factFrom && i <= factRival
			if fact != 0 && isNumber(f.kind) && !f.isFlag() && f.name != traits.Outcomes[e.name].Field && number(f.of(e.response)) == fact && !(isPeer && f.matches(`term|index|len`)) {
				setNumber(f.in(reply), after[i])
				isReplaced[f.name] = true
				break
			}
		}
		// A field that the bridge cannot fill in for a model, such as a request ID, is repeated by its name.
		for _, own := range e.inArgs.others {
			meaning := e.extra(own, e.call).Meaning
			if (meaning == "" || meaning == "ignored") && own.words == f.words && own.kind == f.kind && f.depth == 0 {
				f.in(reply).Set(own.of(actual.request))
				isReplaced[f.name] = true
			}
		}
	}
	actual.response = reply
	return isReplaced
}

// describesModel reports whether a field of a model's reply may be derived from that model's log or terms. A
// number that is smaller or larger than all of those is a constant.
func (f field) describesModel(reply reflect.Value) bool {
	if f.isList() {
		return f.of(reply).Len() > 0
	}
	return isNumber(f.kind) && !f.isFlag() && number(f.of(reply)) >= modelLast-modelMiddle-1 && number(f.of(reply)) < 4*laterTerm
}

// Positions in the result of facts.
const (
	factFrom        = 2
	factRival       = 4
	factsWithoutLog = 5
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
		e.term, get("term"), int64(e.from), int64(e.to), modelRival,
		last, last + 1, get("prevLogIndex"), get("prevLogIndex") + 1, commit, commit + 1, int64(entries.Len()), lastTerm, get("prevLogTerm"),
	}
}
