package labrpc

import "reflect"

// checkTranslation converts one request of each kind to the lab's format and back. If a model accepts the
// original but not the copy, the bridge has misread a field, and the failure of a test case would prove nothing.
func (l *learner) checkTranslation() {
	isChecked := map[string]bool{}
	for _, r := range l.sent(func(r request) bool { return r.call != "" }) {
		kind := kindOf(r.call, r.entriesIn(r.args).Len())
		if isChecked[kind] || r.isPreVote(r.args) || l.methods.handlerFor(kind) != r.method || len(r.whyNotSent()) > 0 {
			continue
		}
		isChecked[kind] = true
		copied := r.read(fieldsOfLine(textOfLine(r.request(r.args))), modelID, r.to)
		if !l.isAccepted(r, copied) && l.isAccepted(r, r.args) {
			doubt := problem{Text: r.name + " accepts a request from its own peer, but not the lab's translation of that request"}
			l.update(func() { traits.Doubts = append(traits.Doubts, doubt) })
		}
	}
}

// isAccepted reports whether a new model of the receiver of a request accepts the given arguments.
func (l *learner) isAccepted(r request, args reflect.Value) bool {
	d := l.standIn(r.to)
	defer d.stop()
	e := d.send(r.method, args, laterTerm)
	if !e.response.IsValid() {
		return false
	}
	isAccepted, _ := r.outcomeOf(e.response)
	return isAccepted
}
