package main

import (
	"reflect"
	"strings"
	"testing"

	"bridge/contract"
)

func TestApplyOrder(t *testing.T) {
	for _, c := range []struct {
		name      string
		isStrict  bool
		delivered []int // a negative number is a snapshot up to that index
		expected  string
		applied   int
	}{
		{"in order", true, []int{1, 2, -5, 6}, "", 6},
		{"the same snapshot again", true, []int{-5, -5, 6}, "", 6},
		{"again after an older snapshot", true, []int{-2, 3, 4, -2, 3, 4, 5}, "", 5},
		{"not again after an older snapshot", true, []int{-2, 3, 4, -2, 5}, "fail", 5},
		{"not again for a lenient tester", false, []int{-2, 3, 4, -2, 5}, "warn", 5},
		{"covered by a snapshot", true, []int{1, -5, 2, 3, 6}, "warn", 6},
		{"twice before any snapshot", true, []int{1, 1, 2, 2}, "warn", 2},
		{"twice after a snapshot", true, []int{-2, 3, 3}, "fail", 3},
		{"twice for a lenient tester", false, []int{-2, 3, 3, 4}, "warn", 4},
		{"a gap", false, []int{1, 3}, "fail", 1},
	} {
		var events []string
		s := newService("n1", 0)
		s.student = student{raft: reflect.ValueOf(struct{}{}), hasStrictTester: c.isStrict}
		close(s.made)
		s.order.warn = func(string) { events = append(events, "warn") }
		s.order.fail = func(string) { events = append(events, "fail") }
		for _, index := range c.delivered {
			if index > 0 {
				s.applyCommand(index, "{}")
				continue
			}
			registers := contract.NewRegisters()
			registers.Applied = -index
			s.install(message{reflect.ValueOf(struct {
				Snapshot      []byte
				SnapshotIndex int
			}{pack(registers), -index})})
		}
		if got := strings.Join(events, " "); got != c.expected || s.registers.Applied != c.applied {
			t.Errorf("%s: got %q at index %d, expected %q at %d", c.name, got, s.registers.Applied, c.expected, c.applied)
		}
	}
}
