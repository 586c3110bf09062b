package main

import (
	"fmt"
	"os"
)

// applyOrder checks the order in which applyCh delivers entries. Any order that passes the tests of MIT's
// course also passes this check, except that a restarted Raft must deliver the entries after its snapshot again
// (see resumesAfterRestart).
type applyOrder struct {
	previous     int  // the index of the last entry or snapshot that was delivered
	covered      int  // the highest index of any snapshot that was delivered, or restored at the start
	hasEntry     bool // whether an entry was delivered since the start
	isAtSnapshot bool // whether the last delivery was a snapshot
	hasWarned    bool
	warn, fail   func(problem string)
}

// snapshot records that applyCh delivered a snapshot. If the snapshot is older than entries that were already
// delivered, the course's tests expect those entries to be delivered again.
func (o *applyOrder) snapshot(index int) {
	o.previous, o.isAtSnapshot = index, true
	if index > o.covered {
		o.covered = index
	}
}

// admits reports whether to apply the delivered entry, which is the case only if its index is applied+1. A
// gap in the indexes is a fatal error. A repeated entry causes only a warning, unless isStrict is set and no
// snapshot covers the entry: then it is a fatal error.
func (o *applyOrder) admits(index, applied int, isStrict bool) bool {
	previous := o.previous
	// A service that installs every snapshot, as the course's tester does, has lost the entries in between.
	skips := o.isAtSnapshot && index > previous+1
	o.previous, o.hasEntry, o.isAtSnapshot = index, true, false
	if index == previous+1 {
		return index == applied+1
	}
	problem := fmt.Sprintf("applyCh delivered entry %d after index %d", index, previous)
	if index > applied+1 || isStrict && (skips || index <= applied && index > o.covered) {
		o.fail(problem)
	} else if !o.hasWarned {
		o.hasWarned = true
		o.warn(problem)
	}
	return index == applied+1
}

// resumesAfterRestart reports whether a gap before this entry shows a Raft that persists lastApplied, and so
// does not deliver its log again after a restart. The course's tests accepted that until 2021, because they
// kept the applied entries across a restart. The service has lost them, and cannot go on. A gap that a lost
// snapshot explains is a bug in every year. The caller holds the lock.
func (s *service) resumesAfterRestart(index int) bool {
	return !s.order.hasEntry && index > s.registers.Applied+1 && s.isRestart && isTesterLenient() &&
		s.latestSnapshotIndex() <= s.registers.Applied
}

// exitUnsupported exits with a message in the format that lab/cluster/unsupported-design.ts looks for.
func exitUnsupported(reason, remedy string) {
	fmt.Fprintf(os.Stderr, "\nraft-lab: unsupported design: %s; remedy: %s\n", reason, remedy)
	os.Exit(1)
}

// printWarning prints a warning in the format that lab/check/notes/apply-order.ts looks for in node output.
func printWarning(problem string) { fmt.Printf("warning: apply out of order: %s\n", problem) }

func exitOutOfOrder(problem string) {
	exitWith("apply out of order: " + problem + "; deliver each entry once, in the order of the log")
}

const nilErasesSnapshot = "with the course's own persister.go, Save(state, nil) erases it"

// exitWithoutSnapshot names the usual cause of a gap before the first entry after a restart.
func exitWithoutSnapshot(index int) {
	exitWith(fmt.Sprintf("apply out of order: after a restart, applyCh began with entry %d, but the Persister had "+
		"no snapshot; %s", index, nilErasesSnapshot))
}

// exitWith exits with a message in the format of Go's fatal errors, which the lab quotes in its verdict.
func exitWith(problem string) {
	fmt.Fprintf(os.Stderr, "fatal error: %s\n", problem)
	os.Exit(1)
}
