//go:build wasip1
// +build wasip1

package main

import (
	"os"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"bridge/fields"
	"bridge/host"
	"bridge/schedule"
	"bridge/sync"
)

// Comparisons around assignments may visit this many values per step, and save up the rest. Beyond that, the fields
// are compared only at the end of a step, and a write has no line.
const visitsPerStep, visitsSavedMax = 2_000, 500_000

var recording struct {
	// The simulator reads this flag, and does not charge the node for work that is done while it is set.
	isBusy    bool
	watcher   fields.Watcher
	raft      reflect.Value
	visitsMax int
}

func beginRecording() {
	sync.CurrentGoroutine = func() int {
		id, _ := strconv.Atoi(strings.SplitN(string(host.OwnStack()), " ", 3)[1]) // "goroutine 7 [running]:"
		return id
	}
	host.Emit(host.RecordingFlag, int(uintptr(unsafe.Pointer(&recording.isBusy))), nil)
	recording.watcher.Options = fields.Options{
		PackagePath: os.Getenv("RAFT_LAB_PACKAGE"),
		Epoch:       time.Now().Add(-time.Duration(nowNs)),
		ReadsMaps:   hasRuntimeEdits != "",
	}
}

func recordFields(raft reflect.Value) {
	if adapter, isAdapter := raft.Interface().(interface{ RaftLabFields() interface{} }); isAdapter {
		raft = reflect.ValueOf(adapter.RaftLabFields())
	}
	recording.raft, recording.visitsMax = raft, visitsSavedMax
	reportWrites("", false)
	schedule.OnAssignment = func(line string) {
		if recording.watcher.Visits < recording.visitsMax {
			reportWrites(line, true)
		}
	}
}

func recordEndOfStep() {
	if !recording.raft.IsValid() {
		return
	}
	saved := recording.visitsMax - recording.watcher.Visits
	reportWrites("", false)
	if saved < visitsSavedMax {
		saved += visitsPerStep
	}
	recording.visitsMax = recording.watcher.Visits + saved
}

func reportWrites(line string, isQuick bool) {
	recording.isBusy = true
	if writes := recording.watcher.Compare(recording.raft, isQuick); len(writes) > 0 {
		host.Emit(host.Writes, len(writes), append(writes, line...))
	}
	recording.isBusy = false
}
