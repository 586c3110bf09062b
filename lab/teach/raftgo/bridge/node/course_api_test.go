package main

import (
	"reflect"
	"testing"

	"bridge/contract"
	"bridge/raftapi"
)

func TestMessagesThatTheTestsOfTheirYearAccept(t *testing.T) {
	registers := contract.NewRegisters()
	registers.Apply(7, "")
	data := pack(registers)
	for name, test := range map[string]struct {
		value                interface{}
		applied              int
		isStrict, isSnapshot bool
	}{
		"no flag before 2021":      {struct{ Snapshot []byte }{data}, 0, false, true},
		"no index in 2021":         {raftapi.ApplyMsg{SnapshotValid: true, Snapshot: data}, 0, false, true},
		"relabelled by the lab":    {raftapi.ApplyMsg{SnapshotValid: true, Snapshot: data, SnapshotIndex: 5}, 7, true, true},
		"empty at the first start": {raftapi.ApplyMsg{SnapshotValid: true}, 0, true, false},
		"redundant without a flag": {raftapi.ApplyMsg{Snapshot: data}, 7, true, false},
		"attached to a command":    {&raftapi.ApplyMsg{CommandValid: true, Snapshot: data}, 0, true, false},
	} {
		m := message{reflect.ValueOf(test.value)}
		if problem := m.snapshotProblem(test.applied, test.isStrict); problem != "" || m.isSnapshot() != test.isSnapshot {
			t.Errorf("%s: got %q and %t", name, problem, m.isSnapshot())
		}
	}
}
