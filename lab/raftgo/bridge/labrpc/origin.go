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
		// A leader that begins its term with a no-op entry may assume that its followers have that entry.
		if before == (position{traits.Vote.Index + 1, term}) {
			return traits.Vote, true
		}
		return before, true
	}
	return before, false
}

// commitOffset returns Traits.CommitOffset, given an append that was sent before anything was committed. Where
// the first entry has index 1, a commit index of -1 means the same as 0.
func (r request) commitOffset(origin position) int64 {
	if r.inArgs.get(r.args, "leaderCommit") == 0 {
		return -origin.Index
	}
	return 0
}
