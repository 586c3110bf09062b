package labrpc

import (
	"reflect"
	"time"
)

// An acknowledgement describes a field of the AppendEntries reply from which the student's leader takes the
// follower's match index. The lab is told that index only if the leader is known to rely on it. Many replies
// hold the follower's last index merely as a hint for rejections, and that is no claim about a match.
type acknowledgement struct {
	Field  string
	Offset int64 // 1 if the field holds the index after the match
	// Whether the leader believes an index beyond the end of its request, with and without entries.
	TrustedAfterEntries, TrustedAfterHeartbeat bool
	// A leader that appends a no-op entry overwrites what a follower has beyond the leader's log, so a higher
	// index does no harm there.
	HasNoOp bool
}

// matchIndexIn returns the index that a successful reply acknowledges, if it differs from the request's last
// index in a way that matters to the student's leader.
func (m *method) matchIndexIn(reply reflect.Value, request envelope) (index int64, isStated bool) {
	a := traits.Acknowledgement
	for offset, jsonName := range []string{"matchIndex", "nextIndex"} {
		if m.inReply.has(jsonName) {
			a = acknowledgement{m.inReply.fields[jsonName].name, int64(offset), true, true, false}
		}
	}
	hasEntries := len(request.Entries) > 0
	for _, f := range fieldsOf(m.reply) {
		// A field with the value 0 was probably not set.
		if f.name != a.Field || m.call != "AppendEntries" || f.of(reply).IsZero() {
			continue
		}
		index = atLeastZero(number(f.of(reply)) - a.Offset - traits.Append.Index)
		isTrusted := hasEntries && a.TrustedAfterEntries || !hasEntries && a.TrustedAfterHeartbeat
		last := request.PrevLogIndex + int64(len(request.Entries))
		return index, isTrusted && (index < last && hasEntries || index > last && !a.HasNoOp)
	}
	return 0, false
}

// learnAcknowledgement looks for a reply field that follows the last index of an append, but not always. It
// then tests whether the leader relies on that field.
func (l *learner) learnAcknowledgement() {
	d := l.newModel()
	defer d.stop()
	usual := d.fill()
	if !usual.response.IsValid() {
		return
	}
	var candidates []acknowledgement
	for _, f := range usual.inReply.others {
		if _, hint := f.hint(); hint != "" || !isNumber(f.kind) {
			continue
		}
		if number(f.of(usual.response)) == modelSecondTerm {
			return // the leader can check the follower's index against this term, so the index alone claims nothing
		}
		if offset := number(f.of(usual.response)) - usual.lastIndexIn(usual.request); offset == 0 || offset == 1 {
			candidates = append(candidates, acknowledgement{Field: f.name, Offset: offset, HasNoOp: l.hasNoOp()})
		}
	}
	if len(candidates) == 0 {
		return
	}
	short := []exchange{d.append(modelMiddle, modelFirstTerm, modelMiddle, laterTerm), d.append(0, 0, modelCommit/2, laterTerm)}
	for _, a := range candidates {
		f := usual.replyField(a.Field)
		differs := false
		for _, e := range short {
			if e.response.IsValid() && e.reply == usual.reply && !f.of(e.response).IsZero() {
				isAccepted, _ := e.outcomeOf(e.response)
				differs = differs || isAccepted && number(f.of(e.response)) != e.lastIndexIn(e.request)+a.Offset
			}
		}
		if !differs {
			continue
		}
		a.TrustedAfterEntries, a.TrustedAfterHeartbeat = l.believes(f, a.Offset, 1), l.believes(f, a.Offset, 0)
		if a.TrustedAfterEntries || a.TrustedAfterHeartbeat {
			l.update(func() { traits.Acknowledgement = a })
			return
		}
	}
}

func (m *method) replyField(name string) (found field) {
	for _, f := range m.inReply.others {
		if f.name == name {
			found = f
		}
	}
	return found
}

// How long the leader gets to announce a commit that a false acknowledgement has caused.
const commitWait = 400 * time.Millisecond

// believes reports whether the leader commits an entry that no follower has received, only because the field
// says so. The false claim is made in the replies to appends with count entries.
func (l *learner) believes(f field, offset int64, count int) bool {
	if !l.replicate(1) {
		return false
	}
	last, held, release := l.lastIndex()+int64(count), make(chan bool, modelPeers), make(chan bool)
	l.respondWith(func(m *method, args reflect.Value, to int) reflect.Value {
		if m.lastIndexIn(args) != last || m.entriesIn(args).Len() != count || !l.isFirstTo(to) {
			return reflect.Value{}
		}
		held <- true
		<-release
		reply := l.accept(m, args, to)
		if f.name == m.replyField(f.name).name {
			setNumber(f.in(reply), last+1+offset)
		}
		return reply
	})
	l.start(count)
	hasQuorum := l.waitUntil(stepTimeout, func() bool { return len(held) > modelPeers/2 })
	l.start(1)
	close(release)
	return hasQuorum && l.waitUntil(commitWait, func() bool { return l.commitIndex() > last })
}
