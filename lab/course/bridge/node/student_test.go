package main

import (
	"reflect"
	"testing"
)

type prescribed struct{}

func (prescribed) Snapshot(int, []byte) {}

type reversed struct{}

func (reversed) Snapshot([]byte, int) {}

func TestOnlyThePrescribedSnapshotAPIIsUsed(t *testing.T) {
	for i, test := range []struct {
		raft               interface{}
		delivers, expected bool
	}{{prescribed{}, true, true}, {prescribed{}, false, false}, {reversed{}, true, false}} {
		if got := (student{raft: reflect.ValueOf(test.raft), deliversSnapshots: test.delivers}).canSnapshot(); got != test.expected {
			t.Errorf("test %d: got %t", i, got)
		}
	}
}
