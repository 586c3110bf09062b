//go:build wasip1
// +build wasip1

package main

import (
	"fmt"
	"math/rand"
	"os"
	"runtime"
	"strconv"
	"time"
	"unsafe"

	"bridge/host"
	"bridge/labrpc"
	"bridge/schedule"
	"bridge/sync"
)

const dumpBytesMax = 8 << 20

var (
	nowNs   int64
	isBegun bool
)

// The linker sets hasRuntimeEdits to "1" if the build includes lab/teach/raftgo/runtime-edits.ts.
var hasRuntimeEdits string

// This file has the exports of the module. Either simulated_raft.go or ../_service declares what they call.

// main is not called, because the module is built as a library.
func main() {}

// step handles one frame, and then runs the goroutines until all are blocked. No virtual time passes.
//
//go:wasmexport step
func step(atNs float64, kind, id, length int32) {
	nowNs = int64(atNs)
	if !isBegun {
		isBegun = true
		go begin()
	}
	switch data := host.Take(int(length)); kind {
	case host.PeerRequest:
		go servePeer(int(id), data)
	case host.PeerResponse:
		labrpc.Complete(int(id), data)
	case host.Resume:
		schedule.Resume()
	case host.ClientRequest:
		go serveClient(int(id), string(data))
	}
	host.AwaitIdle()
	if host.RecordsStacks {
		recordEndOfStep()
	}
}

// collect is called between steps, so that the amount of garbage does not affect the order of goroutines.
//
//go:wasmexport collect
func collect() { runtime.GC() }

// reportLocks sends the locks for which goroutines are waiting.
//
//go:wasmexport reportLocks
func reportLocks() {
	for _, hold := range sync.Contended {
		host.Emit(host.HeldLock, hold.Site, []byte(fmt.Sprint(hold.Since, hold.Goroutine)))
	}
}

// reportStacks sends the stacks of all goroutines. The frame's ID is 1 if none is missing.
//
//go:wasmexport reportStacks
func reportStacks() {
	dump := make([]byte, dumpBytesMax)
	length, isComplete := runtime.Stack(dump, true), 0
	if length < len(dump) {
		isComplete = 1
	}
	host.Emit(host.Stack, isComplete, dump[:length])
}

func begin() {
	host.Refuel()
	seed, _ := strconv.ParseInt(os.Getenv("RAFT_LAB_SEED"), 10, 64)
	rand.Seed(seed)
	schedule.Now = func() int64 { return nowNs }
	data := os.Getenv("RAFT_DATA")
	if os.Getenv("RAFT_ID") == "" {
		host.Emit(host.SourceMap, len(hasRuntimeEdits), []byte(sourceMap))
		runTrial(data)
		os.Exit(0)
	}
	host.Emit(host.Counters, int(uintptr(unsafe.Pointer(&schedule.Counters))), nil)
	schedule.Draw = drawStall
	if host.RecordsStacks {
		beginRecording()
	}
	serve(data)
}

func drawStall(site int) time.Duration {
	stall := host.Stall(int32(site))
	if stall > 0 && host.RecordsStacks {
		host.Emit(host.StallStack, 0, host.OwnStack())
	}
	return time.Duration(stall)
}
