package labrpc

// A placeholder is an entry that a leader puts into its heartbeats in place of an empty list. No real entry has
// its term.
type placeholder struct {
	Term    int64
	Entries []byte // the list with that entry, as gob
}

// learnPlaceholder looks for an append whose only entry has a term below 1. The dummy entry at the start of a
// log has such a term too, but is sent at the index that a vote request gives for an empty log.
func (l *learner) learnPlaceholder() {
	if traits.Placeholder != nil {
		return
	}
	for _, r := range l.sent(func(r request) bool { return r.entriesIn(r.args).Len() == 1 }) {
		_, hasOwnEntry := r.origin()
		if hasOwnEntry || len(r.inArgs.gaps)+len(r.inEntry.gaps) > 0 || r.lastIndexIn(r.args) == traits.Vote.Index {
			continue
		}
		entries := r.inArgs.fields["entries"].of(r.args)
		if term := r.inEntry.get(entries.Index(0), "term"); term < 1 {
			l.update(func() { traits.Placeholder = &placeholder{term, packed(entries.Interface())} })
		}
	}
}

// origin returns the position before the first entry of the log, if this is one of the first appends of the
// learner's leader and contains an entry that this leader has created.
func (r request) origin() (before position, hasOwnEntry bool) {
	before, entries, term := r.positionIn(r.args, "prevLog"), r.entriesIn(r.args), r.inArgs.get(r.args, "term")
	for i := 0; i < entries.Len() && len(r.inEntry.gaps) == 0; i++ {
		entry := entries.Index(i)
		entryTerm := r.inEntry.get(entry, "term")
		if entryTerm != term && r.inEntry.fields["command"].of(entry).Interface() != learnerCommand {
			before = position{before.Index + 1, entryTerm} // a dummy entry, sent like any other
			continue
		}
		// A leader may assume that its followers have its earlier entries, such as a no-op.
		if before.Index > traits.Vote.Index && before.Term == term {
			return traits.Vote, true
		}
		return before, true
	}
	return before, false
}

// learnOrigin sets Traits.Append, and the traits that depend on it. A leader may guess prevLogTerm, so its appends
// only suggest terms, and a model with an empty log decides. The order of the appends does not matter.
func (l *learner) learnOrigin(appends []request) {
	first, doubts := appends[0], traits.Doubts
	try := func(origin position) (isRejected bool) {
		traits.Append, traits.CommitOffset, traits.Doubts = origin, first.commitOffset(origin), doubts
		delete(traits.Outcomes, first.name)
		l.learnOutcome(first.method)
		return l.rejectsFirstEntry()
	}
	origins, isRejected := possibleOrigins(appends), true
	for i := 0; i < len(origins) && isRejected; i++ {
		isRejected = try(origins[i])
	}
	if isRejected {
		try(origins[0])
	}
	if heartbeat := l.methods.handlerFor("heartbeat"); heartbeat != first.method {
		l.learnOutcome(heartbeat)
	}
}

// possibleOrigins returns the lowest origin of the appends, followed by its index with the other usual terms.
func possibleOrigins(appends []request) []position {
	lowest, _ := appends[0].origin()
	for _, r := range appends {
		if at, isFound := r.origin(); isFound && (at.Index < lowest.Index || at.Index == lowest.Index && at.Term < lowest.Term) {
			lowest = at
		}
	}
	origins, isListed := []position{}, map[int64]bool{}
	terms := []int64{lowest.Term, traits.Vote.Term, 0, -1, 1}
	// The leader's own term is the usual guess, and depends on how many elections it has needed.
	if lowest.Term == appends[0].inArgs.get(appends[0].args, "term") {
		terms = terms[1:]
	}
	for _, term := range terms {
		if !isListed[term] {
			origins, isListed[term] = append(origins, position{lowest.Index, term}), true
		}
	}
	return origins
}

// rejectsFirstEntry returns false for a model that hangs or panics, which other terms would not change.
func (l *learner) rejectsFirstEntry() bool {
	d := l.newModel()
	defer d.stop()
	e := d.append(0, 0, 1, laterTerm)
	if !e.response.IsValid() {
		return false
	}
	isAccepted, _ := e.outcomeOf(e.response)
	return !isAccepted
}

// commitOffset returns Traits.CommitOffset, given an append that was sent before anything was committed. Where
// the first entry has index 1, a commit index of -1 means the same as 0.
func (r request) commitOffset(origin position) int64 {
	if r.inArgs.get(r.args, "leaderCommit") == 0 {
		return -origin.Index
	}
	return 0
}
