package main

import (
	"math/rand"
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

func TestTheDefaultSeedOfOlderGoIsReplaced(t *testing.T) {
	rand.Seed(1)
	seedRandom()
	if rand.Int63() == rand.New(rand.NewSource(1)).Int63() {
		t.Error("the generator still has the seed 1")
	}
}

func TestDrainingEndsWhenAModelClosesItsChannel(t *testing.T) {
	messages := make(chan int, 1)
	messages <- 1
	close(messages)
	if drain(reflect.ValueOf(messages)); len(messages) > 0 {
		t.Error("a message is left")
	}
}

func TestARenamedCommandIndexIsRead(t *testing.T) {
	renamed := struct {
		Command   interface{}
		CommandId uint64
	}{"put", 7}
	if index, text := (message{reflect.ValueOf(renamed)}).command(); index != 7 || text != "put" {
		t.Errorf("got %d and %q", index, text)
	}
}
