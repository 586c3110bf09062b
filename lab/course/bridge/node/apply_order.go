package main

import (
	"fmt"
	"os"
)

// applyOrder checks the order in which applyCh delivers entries. It accepts everything that the course's
// tester accepts.
type applyOrder struct {
	previous   int // the index of the last entry or snapshot that was delivered
	covered    int // the highest index of any snapshot that was delivered, or restored at the start
	hasWarned  bool
	warn, fail func(problem string)
}

// snapshot records a delivered snapshot. After an older snapshot, the tester expects the entries that follow
// it to be delivered again.
func (o *applyOrder) snapshot(index int) {
	o.previous = index
	if index > o.covered {
		o.covered = index
	}
}

// admits reports whether an entry is the next one for a state machine whose last applied index is applied. If
// isStrict, a repeated entry is a failure unless a snapshot covers it; otherwise it is a warning.
func (o *applyOrder) admits(index, applied int, isStrict bool) bool {
	previous := o.previous
	o.previous = index
	if index == previous+1 {
		return index == applied+1
	}
	problem := fmt.Sprintf("applyCh delivered entry %d after index %d", index, previous)
	if index > applied+1 || isStrict && index <= applied && index > o.covered {
		o.fail(problem)
	} else if !o.hasWarned {
		o.hasWarned = true
		o.warn(problem)
	}
	return index == applied+1
}

// printWarning prints the line that lab/check/notes/apply-order.ts reads.
func printWarning(problem string) { fmt.Printf("warning: %s\n", problem) }

// exitWith exits with a message in the format of Go's fatal errors, which the lab quotes in its verdict.
func exitWith(problem string) {
	fmt.Fprintf(os.Stderr, "fatal error: apply out of order: %s; deliver each entry once, in the order of the log\n", problem)
	os.Exit(1)
}
