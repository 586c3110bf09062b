// Package plumbing is everything in a node that is not Raft. README.md describes the names that raft.go uses.
package plumbing

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

const tickInterval = 10 * time.Millisecond

// Handlers has a method for each kind of event.
type Handlers interface {
	Status() Status
	Tick()
	OnRequestVote(request VoteRequest) VoteResponse
	OnAppendEntries(request AppendRequest) AppendResponse
	OnInstallSnapshot(request SnapshotRequest) SnapshotResponse
	OnWrite(command Command, client *Client)
	OnRead(key string, client *Client)
	TakeSnapshot()
	Membership() Configuration
	OnChange(members Members, expectedIndex int, client *Client)
}

var (
	events    = make(chan func())
	startedAt = time.Now()
)

// Run calls Raft for one event at a time, so that raft.go needs no goroutines and no locks.
func Run(raft Handlers, features []string) {
	if simulated != nil {
		simulated.run(api{raft, features})
		return
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go servePeers(listen(listenPeer), raft)
	go serveClients(listen(listenClient), raft, features)
	ticks := time.Tick(tickInterval)
	for {
		select {
		case handler := <-events:
			handler()
		case <-ticks:
			raft.Tick()
		case <-stop:
			return
		}
	}
}

// event passes a handler to Run, and waits until it has returned.
func event(handler func()) {
	if simulated != nil {
		handler()
		return
	}
	done := make(chan struct{})
	events <- func() {
		handler()
		close(done)
	}
	<-done
}

// Now returns milliseconds on a clock that never goes back.
func Now() float64 {
	if simulated != nil {
		simulated.tracer.visit()
		return simulated.now
	}
	return time.Since(startedAt).Seconds() * 1000
}

// Trace prints an optional trace line (docs/reference/trace.md).
func Trace(kind string, fields map[string]any) {
	if isTracing {
		fmt.Println(merge(object{"raft": kind}, fields))
	}
}

// must ends the node after an error from which it cannot recover.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
