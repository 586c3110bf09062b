//go:build wasip1
// +build wasip1

package main

import (
	"fmt"
	"math/rand"
	"net/url"
	"os"
	"reflect"
	"runtime"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"bridge/contract"
	"bridge/host"
	"bridge/labrpc"
	"bridge/schedule"
	"bridge/sync"
)

const (
	// Polling takes a step of the simulator, so it is less frequent than in a process.
	pollInterval     = 100 * time.Millisecond
	diskPollInterval = 5 * time.Millisecond
	dumpBytesMax     = 8 << 20
)

var (
	server  *labrpc.Server
	handler contract.Handler
	nowNs   int64
	isBegun bool
	// The stacks of the goroutines that are sending on applyCh, in the order in which they will be received.
	senders []string
)

// The linker sets hasRuntimeEdits to "1" if the build includes lab/raftgo/runtime-edits.ts.
var hasRuntimeEdits string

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
		go server.Handle(int(id), data)
	case host.PeerResponse:
		labrpc.Complete(int(id), data)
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
	if !countsFromZero {
		labrpc.Recall(data)
	}
	persister, applyCh := newPersister(), newApplyCh(0)
	persister.MethodByName("WaitBeforeWrites").Call([]reflect.Value{reflect.ValueOf(awaitDisk)})
	schedule.Draw = drawStall
	if host.RecordsStacks {
		beginRecording()
		recordStacks(applyCh)
	}
	var service *service
	service, server, handler = startNode(data, persister, applyCh)
	if host.RecordsStacks {
		recordFields(service.student.raft)
		schedule.Watch(service.student.raft, os.Getenv("RAFT_LAB_PACKAGE"), func(change string) {
			host.Emit(host.Change, 0, append([]byte(change), host.OwnStack()...))
		})
	}
	host.Emit(host.Ready, 0, nil)
	service.keepPolling(pollInterval)
}

func awaitDisk() {
	for host.IsDiskStalled() == 1 {
		time.Sleep(diskPollInterval)
	}
}

func drawStall(site int) time.Duration {
	stall := host.Stall(int32(site))
	if stall > 0 && host.RecordsStacks {
		host.Emit(host.StallStack, 0, host.OwnStack())
	}
	return time.Duration(stall)
}

func recordStacks(applyCh reflect.Value) {
	sync.CurrentGoroutine = func() int {
		id, _ := strconv.Atoi(strings.SplitN(string(host.OwnStack()), " ", 3)[1]) // "goroutine 7 [running]:"
		return id
	}
	schedule.OnSend = func(channel interface{}) {
		if reflect.ValueOf(channel).Pointer() == applyCh.Pointer() {
			senders = append(senders, string(host.OwnStack()))
		}
	}
}

// noteDelivery is called for each message from applyCh.
func noteDelivery(m message) {
	if !host.RecordsStacks {
		return
	}
	stack := ""
	if len(senders) > 0 {
		stack, senders = senders[0], senders[1:]
	}
	recordApplied(m, stack)
	// A snapshot without its flag or its data counts too, because its rejection needs a line.
	isFlagged := m.has("SnapshotValid") && !m.isFalse("SnapshotValid")
	if m.isSnapshot() || m.isFalse("CommandValid") && (isFlagged || len(m.snapshot()) > 0) {
		host.Emit(host.Delivery, intOf(m.field("SnapshotIndex")), []byte("snapshot\n"+stack))
	} else if index, _ := m.command(); index > 0 {
		host.Emit(host.Delivery, index, []byte("entry\n"+stack))
	}
}

// noteState is called after a command for this key was applied, and without a key after a no-op or a snapshot.
func noteState(registers *contract.Registers, key string) {
	host.Emit(host.State, registers.Applied, []byte(registers.Hash+" "+key))
}

// serveClient handles a request whose lines are the method, the path, the headers, an empty line and the body.
func serveClient(id int, text string) {
	end := strings.Index(text, "\n\n")
	lines, header := strings.Split(text[:end], "\n"), contract.Header{}
	for i := 2; i+1 < len(lines); i += 2 {
		header.Set(lines[i], lines[i+1])
	}
	address := &url.URL{RawPath: lines[1]}
	address.Path, _ = url.PathUnescape(lines[1])
	request := &contract.Request{Method: lines[0], URL: address, Header: header, Body: strings.NewReader(text[end+2:])}
	handler.ServeHTTP(&clientResponse{id: id, header: contract.Header{}}, request)
}

// A clientResponse is sent as three lines: the status, the content type and the body.
type clientResponse struct {
	id, status int
	header     contract.Header
}

func (r *clientResponse) Header() contract.Header { return r.header }

func (r *clientResponse) WriteHeader(status int) { r.status = status }

func (r *clientResponse) Write(body []byte) (int, error) {
	head := strconv.Itoa(r.status) + "\n" + r.header.Get("content-type") + "\n"
	host.Emit(host.ClientResponse, r.id, append([]byte(head), body...))
	return len(body), nil
}
