package main

import (
	"fmt"
	"reflect"
)

// What the course's tests demand of Start and of an ApplyMsg, apart from the order (apply_order.go).

// isSnapshot reports whether the service should install the message. Before 2021, ApplyMsg had no SnapshotValid.
func (m message) isSnapshot() bool { return len(m.snapshot()) > 0 && !m.isFalse("SnapshotValid") }

func (m message) isFalse(name string) bool {
	flag := m.field(name)
	return flag.Kind() == reflect.Bool && !flag.Bool()
}

// snapshotProblem returns why the course's tests would reject the message, or "". Only a snapshot beyond the
// applied index is checked, because one test case relabels a snapshot that the node already has.
func (m message) snapshotProblem(applied int, isStrict bool) string {
	if m.isFalse("SnapshotValid") {
		if index := indexIn(m.snapshot()); index > applied && m.isFalse("CommandValid") {
			return fmt.Sprintf("applyCh delivered the snapshot up to entry %d without SnapshotValid, so the service ignores it", index)
		}
		return ""
	}
	if !isStrict || !m.has("SnapshotIndex") {
		return ""
	}
	const unchecked = -1
	stated, actual := intOf(m.field("SnapshotIndex")), indexIn(m.snapshot())
	if len(m.snapshot()) == 0 && stated > applied {
		return fmt.Sprintf("applyCh delivered SnapshotValid for entry %d, but an empty Snapshot; %s", stated, nilErasesSnapshot)
	}
	if actual > applied && stated != actual && stated != unchecked {
		return fmt.Sprintf("applyCh delivered the snapshot up to entry %d with SnapshotIndex %d", actual, stated)
	}
	return ""
}

// The course's tests look for a command at the index that Start has returned, and try this many times.
const wrongStartsMax = 5

// checkStartIndex is called when a command that this node has started is applied. The caller holds the lock.
func (s *service) checkStartIndex(returned, applied int) {
	if returned == applied || countsFromZero { // TinyKV's Propose returns no index
		s.wrongStarts = 0
	} else if s.wrongStarts++; s.wrongStarts == wrongStartsMax {
		exitWith(fmt.Sprintf("Start returned index %d for the command that applyCh delivered with index %d", returned, applied))
	}
}
