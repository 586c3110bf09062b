//go:build linux || darwin
// +build linux darwin

package seeded

import (
	"fmt"
	"os"
	"runtime"
	"time"

	"bridge/schedule"
)

// A meter counts one kind of work. Nothing that is counted depends on the machine or on its load.
type meter struct {
	used, limit uint64
	problem     string
}

var (
	burst      = meter{limit: number("RAFT_LAB_BURST"), problem: "ran more than %d loop iterations without a pause"}
	iterations = meter{limit: number("RAFT_LAB_ITERATIONS"), problem: "ran more than %d loop iterations"}
	steps      = meter{limit: number("RAFT_LAB_STEPS"), problem: "used locks, channels and goroutines more than %d times"}
	rpcs       = meter{limit: number("RAFT_LAB_RPCS"), problem: "sent more than %d RPCs"}
	goroutines = meter{limit: number("RAFT_LAB_GOROUTINES"), problem: "had more than %d goroutines at once"}
	encoded    = meter{limit: number("RAFT_LAB_ENCODED"), problem: "encoded more than %d bytes for RPCs and the persister"}
	printed    = meter{limit: number("RAFT_LAB_PRINTED"), problem: "printed more than %d bytes"}
)

func (m *meter) add(amount int) {
	if m.used += uint64(amount); m.used > m.limit {
		m.exceeded()
	}
}

// exceeded ends the test as soon as the student's own code adds work, so that the report has its line.
func (m *meter) exceeded() {
	if place := ownPlace(stacks(false)); place != "" {
		fail(fmt.Sprintf("the code "+m.problem+", at %s", m.limit, place))
	}
}

// fail prints a report for lab/teach/raftgo/go-test/test-output.ts. Unlike a panic, the code cannot recover from it.
func fail(report string) {
	println("\nlimit of the test:", report)
	os.Exit(2)
}

// Computing takes no virtual time, so goroutines that keep each other busy would stop the clock. They are made to
// wait, as on a real machine. Code that stays below these rates never waits.
const (
	// A goroutine naps after this many steps in one instant, and sooner while naps keep being needed.
	stepsPerNap     = 200000
	busyStepsPerNap = 50
	nap             = 5 * time.Millisecond

	rpcInterval = 500 * time.Microsecond
	// A burst, such as a search through a long log, gets the speed of a real machine.
	burstRPCs    = 500
	burstLatency = 100 * time.Microsecond
	// After a flood the network stays slow, because a fast one would only carry more of it.
	floodRPCs    = 15000
	floodLatency = 10 * time.Millisecond
	// The network is also slow while the code encodes this much. Otherwise logs would grow faster than on any
	// real machine.
	byteInterval = 200 * time.Nanosecond
	floodBytes   = 20 << 20
)

var (
	lastStepAt, lastNapAt, stepsInInstant int64
	rpcsDue, bytesDue                     int64
	wasFlooded                            bool
)

// ahead adds events to a queue that serves one in each interval, and returns the length of that queue.
func ahead(due *int64, events int, interval time.Duration) int64 {
	now := schedule.Now()
	if *due < now {
		*due = now
	}
	*due += int64(events) * int64(interval)
	return (*due - now) / int64(interval)
}

// step is called wherever a goroutine can stall, and returns how long it must wait.
func step() time.Duration {
	steps.add(1)
	goroutines.used = 0
	goroutines.add(runtime.NumGoroutine())
	now := schedule.Now()
	if now-lastStepAt > int64(time.Microsecond) {
		stepsInInstant = 0
	}
	lastStepAt = now
	stepsInInstant++
	if stepsInInstant > stepsPerNap || stepsInInstant > busyStepsPerNap && now-lastNapAt < int64(2*nap) {
		stepsInInstant, lastNapAt = 0, now
		return nap
	}
	return 0
}

func iterate() {
	burst.add(1)
	iterations.add(1)
}

func encode(bytes int) {
	encoded.add(bytes)
	ahead(&bytesDue, bytes, byteInterval)
}

// BeforeCall is called at the start of each RPC in the tests of Raft.
func BeforeCall() {
	rpcs.add(1)
	queued := ahead(&rpcsDue, 1, rpcInterval)
	wasFlooded = wasFlooded || queued > floodRPCs
	if wasFlooded || ahead(&bytesDue, 0, byteInterval) > floodBytes {
		time.Sleep(floodLatency)
	} else if queued > burstRPCs {
		time.Sleep(burstLatency)
	}
}
