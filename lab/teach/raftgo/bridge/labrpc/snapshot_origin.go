package labrpc

import (
	"reflect"
	"time"
)

// A Compact gives an instance of the student's Raft a snapshot up to an index. It returns false if that Raft
// has no snapshots.
type Compact func(raft reflect.Value, index int) bool

const (
	laggingPeer = 0
	// How long the leader gets to deliver committed entries. A service only takes snapshots of those.
	applyWait = 200 * time.Millisecond
)

// learnSnapshotOrigin finds out how InstallSnapshot numbers a log whose first entry does not have index 1: like
// the appends, or from 1 like applyCh. It leaves a follower behind, compacts the log, and reads the request.
func (l *learner) learnSnapshotOrigin(compact Compact) {
	// A Raft may hide its no-op entries from the service, and then no fixed offset relates the two numberings.
	if traits.Append.Index == 0 || l.methods.handlerFor("InstallSnapshot") == nil || l.hasNoOp() {
		return
	}
	if !l.replicateWithout(laggingPeer, 4) {
		return
	}
	time.Sleep(applyWait)
	index := l.commitIndex() - traits.Append.Index - 1
	go func() {
		if compact(l.leader, int(index)) {
			l.start(1) // some leaders send nothing but heartbeats until the next command
		}
	}()
	isSnapshot := func(r request) bool { return r.call == "InstallSnapshot" && r.inArgs.has("lastIncludedIndex") }
	if !l.waitUntil(appendTimeout, func() bool { return len(l.sent(isSnapshot)) > 0 }) {
		return
	}
	r := l.sent(isSnapshot)[0]
	if origin := r.inArgs.get(r.args, "lastIncludedIndex") - index; origin == 0 || origin == traits.Append.Index {
		l.update(func() {
			traits.Snapshot = &position{origin, traits.Append.Term}
			_, traits.Partial = l.methods.problems()
		})
	}
}
