//go:build linux || darwin
// +build linux darwin

package seeded

import (
	"fmt"
	"path"
	"runtime"
	"sort"
	"strings"
)

const stackBytesMax = 16 << 20

// What a goroutine may be doing, by a text in its stack. The likeliest causes of a hang come first.
var activities = []struct{ text, name string }{
	{"schedule.Iterate(", "loops without a pause"},
	{"[chan send", "waits to send on a channel"},
	{"Mutex).Lock(", "waits for a lock"},
	{"Mutex).RLock(", "waits for a read lock"},
	{"[chan receive", "waits for a channel or an RPC"},
	{"", "waits"},
}

func stacks(all bool) string {
	size := 1 << 14
	if all {
		size = stackBytesMax
	}
	buffer := make([]byte, size)
	return string(buffer[:runtime.Stack(buffer, all)])
}

// ownPlace returns the innermost of the student's lines in a stack, such as "raft.go:12", or "".
func ownPlace(stack string) string {
	for _, frame := range strings.Split(stack, "\n") {
		place := strings.Split(strings.TrimPrefix(frame, "\t"), " +0x")[0]
		if colon := strings.LastIndex(place, ":"); colon > 0 && ownFiles[place[:colon]] {
			return path.Base(place)
		}
	}
	return ""
}

// describeHang says where the test waits for the student's code, and then what that code's goroutines do.
func describeHang(minutes uint64) string {
	report := fmt.Sprintf("the test did not end in %d minutes: a deadlock or an endless loop?", minutes)
	var lines []string
	ranks, counts := map[string]int{}, map[string]int{}
	for _, stack := range strings.Split(stacks(true), "\n\n") {
		place, rank := ownPlace(stack), 0
		if place == "" {
			continue
		}
		for !strings.Contains(stack, activities[rank].text) {
			rank++
		}
		line := activities[rank].name + " at " + place
		if strings.Contains(stack, "\ntesting.tRunner(") {
			report += " It " + line
		} else if counts[line]++; counts[line] == 1 {
			lines, ranks[line] = append(lines, line), rank
		}
	}
	// Many goroutines queue behind the one that causes a hang.
	sort.Strings(lines)
	sort.SliceStable(lines, func(a, b int) bool { return counts[lines[a]] < counts[lines[b]] })
	sort.SliceStable(lines, func(a, b int) bool { return ranks[lines[a]] < ranks[lines[b]] })
	for _, line := range lines {
		report += "\na goroutine " + line
		if counts[line] > 1 {
			report += fmt.Sprintf(" (%d in all)", counts[line])
		}
	}
	return report
}
