//go:build wasip1
// +build wasip1

// Package host exchanges frames with the simulator (lab/teach/sim/go/go-instance.ts). The clock, random numbers
// and files come through WASI instead.
//
// The module has one thread and no preemption, so code that runs only in the simulator needs no locks.
package host

import (
	"os"
	"runtime"
	"unsafe"
)

// The kinds of frames. lab/teach/sim/go/frames.ts describes them, and has the same numbers.
const (
	None = iota
	PeerRequest
	PeerResponse
	PeerNotice
	ClientRequest
	ClientResponse
	Ready
	Stack
	Delivery
	HeldLock
	Counters
	SourceMap
	StallStack
	Change
	State
	RecordingFlag
	Writes
	Applied
	Resume
)

// RecordsStacks tells whether the simulator wants the stack of each request, stall and message on applyCh.
var RecordsStacks = os.Getenv("RAFT_LAB_STACKS") == "1"

//go:wasmimport lab emit
func emit(kind, id int32, data unsafe.Pointer, length int32)

//go:wasmimport lab take
func take(into unsafe.Pointer)

// Stall returns the nanoseconds for which the goroutine that has reached this site must wait.
//
//go:wasmimport lab stall
func Stall(site int32) int32

// IsDiskStalled returns 1 while the disk takes no writes.
//
//go:wasmimport lab isDiskStalled
func IsDiskStalled() int32

// Refuel is called by the code that counts the module's work (lab/teach/sim/go/limit-module.ts). The node calls
// it once too, so that the linker keeps the import.
//
//go:wasmimport lab refuel
func Refuel() int32

// Emit sends a frame to the simulator.
func Emit(kind, id int, data []byte) {
	var start unsafe.Pointer
	if len(data) > 0 {
		start = unsafe.Pointer(&data[0])
	}
	emit(int32(kind), int32(id), start, int32(len(data)))
}

// Take returns the data of the frame that began the current step.
func Take(length int) []byte {
	if length == 0 {
		return nil
	}
	data := make([]byte, length)
	take(unsafe.Pointer(&data[0]))
	return data
}

// idle is a file that the simulator makes readable when no goroutine can run. Go's scheduler polls its files
// at that moment, with its next timer as the timeout. The simulator thus learns when to run the next step.
var idle = os.NewFile(4, "idle")
var idleByte [1]byte

// AwaitIdle returns when all other goroutines are blocked.
func AwaitIdle() { idle.Read(idleByte[:]) }

var stackBuffer [16 << 10]byte

// OwnStack returns the current goroutine's stack trace. The result is valid until the next call.
func OwnStack() []byte { return stackBuffer[:runtime.Stack(stackBuffer[:], false)] }
